package io.gq.broker.backup;

import io.gq.broker.grpc.Answers;
import io.gq.core.NameGlobs;
import io.gq.core.service.Principal;
import io.gq.proto.v1.BackupBytes;
import io.gq.proto.v1.BackupDone;
import io.gq.proto.v1.BackupOffsets;
import io.gq.proto.v1.BackupPageRequest;
import io.gq.proto.v1.BackupRecordsRequest;
import io.gq.proto.v1.BackupRows;
import io.gq.proto.v1.BackupRowsRequest;
import io.gq.proto.v1.BackupSessionId;
import io.gq.proto.v1.BackupsGrpc;
import io.gq.proto.v1.BeginBackupRequest;
import io.gq.proto.v1.BeginBackupResponse;
import io.gq.proto.v1.CompleteBackupRequest;
import io.gq.proto.v1.ReleaseBackupRequest;
import io.gq.proto.v1.ResumeBackupResponse;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves the gRPC service {@code Backups}. */
final class BackupsEndpoint extends BackupsGrpc.BackupsImplBase {

    private final BackupService service;

    BackupsEndpoint(BackupService service) {
        this.service = service;
    }

    @Override
    public void begin(BeginBackupRequest request, StreamObserver<BeginBackupResponse> out) {
        Answers.respond(
                out,
                caller -> service.begin(
                        caller, request.getWithMetadata(), new NameGlobs(request.getExcludedTopicsList())));
    }

    @Override
    public void pause(BackupSessionId request, StreamObserver<BackupDone> out) {
        confirm(
                out,
                caller -> service.pause(caller, request.getSession(), Set.copyOf(request.getOmittedTopicIdsList())));
    }

    @Override
    public void captureOffsets(BackupSessionId request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.captureOffsets(caller, request.getSession()));
    }

    @Override
    public void capturePartitions(BackupSessionId request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.capturePartitions(caller, request.getSession()));
    }

    @Override
    public void resume(BackupSessionId request, StreamObserver<ResumeBackupResponse> out) {
        Answers.respond(out, caller -> service.resume(caller, request.getSession()));
    }

    @Override
    public void readMetadata(BackupPageRequest request, StreamObserver<BackupBytes> out) {
        Answers.respond(out, caller -> service.metadata(caller, request));
    }

    @Override
    public void readOffsets(BackupPageRequest request, StreamObserver<BackupOffsets> out) {
        Answers.respond(out, caller -> service.offsets(caller, request));
    }

    @Override
    public void readRows(BackupRowsRequest request, StreamObserver<BackupRows> out) {
        Answers.respond(out, caller -> service.rows(caller, request));
    }

    @Override
    public void readRecords(BackupRecordsRequest request, StreamObserver<BackupBytes> out) {
        Answers.respond(out, caller -> service.records(caller, request));
    }

    @Override
    public void release(ReleaseBackupRequest request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.release(caller, request));
    }

    @Override
    public void complete(CompleteBackupRequest request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.complete(caller, request.getTimeMs()));
    }

    private static void confirm(StreamObserver<BackupDone> out, Function<Principal, CompletableFuture<?>> call) {
        Answers.respond(out, caller -> call.apply(caller).thenApply(done -> BackupDone.getDefaultInstance()));
    }
}
