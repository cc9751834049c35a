package io.gq.broker.backup;

import io.gq.broker.grpc.CancellableAnswers;
import io.gq.broker.grpc.Connection;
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
public final class BackupsEndpoint extends BackupsGrpc.BackupsImplBase {

    private final BackupService service;

    public BackupsEndpoint(BackupService service) {
        this.service = service;
    }

    @Override
    public void begin(BeginBackupRequest request, StreamObserver<BeginBackupResponse> out) {
        respond(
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
        respond(out, caller -> service.resume(caller, request.getSession()));
    }

    @Override
    public void readMetadata(BackupPageRequest request, StreamObserver<BackupBytes> out) {
        respond(out, caller -> service.metadata(caller, request));
    }

    @Override
    public void readOffsets(BackupPageRequest request, StreamObserver<BackupOffsets> out) {
        respond(out, caller -> service.offsets(caller, request));
    }

    @Override
    public void readRows(BackupRowsRequest request, StreamObserver<BackupRows> out) {
        respond(out, caller -> service.rows(caller, request));
    }

    @Override
    public void readRecords(BackupRecordsRequest request, StreamObserver<BackupBytes> out) {
        respond(out, caller -> service.records(caller, request));
    }

    @Override
    public void release(ReleaseBackupRequest request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.release(caller, request));
    }

    @Override
    public void complete(CompleteBackupRequest request, StreamObserver<BackupDone> out) {
        confirm(out, caller -> service.complete(caller, request.getTimeMs()));
    }

    private static <T> void respond(StreamObserver<T> out, Function<Principal, CompletableFuture<T>> call) {
        CancellableAnswers.answer(out, () -> call.apply(Connection.currentPrincipal()), Function.identity());
    }

    private static void confirm(StreamObserver<BackupDone> out, Function<Principal, CompletableFuture<?>> call) {
        respond(out, caller -> call.apply(caller).thenApply(done -> BackupDone.getDefaultInstance()));
    }
}
