package io.gq.broker.admin;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.TopicPartition;
import io.gq.core.doctor.Inspection;
import io.gq.core.doctor.ReplicaDigests;
import io.gq.core.security.Authorizer;
import io.gq.core.service.MaintenanceService;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AdoptStoreRequest;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.InspectBrokerResponse;
import io.gq.proto.v1.ObjectCheck;
import io.gq.proto.v1.RecoverPartitionRequest;
import io.gq.proto.v1.RecoverPartitionResponse;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.TrustedReplica;
import io.gq.proto.v1.VerifyPartitionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link MaintenanceService} with the operations that the gRPC service {@code Admin} also uses.
 *
 * @param executor may block on the disk
 */
public record BrokerMaintenance(
        Authorizer authorizer, SelfInspection inspection, Operators operators, Executor executor)
        implements MaintenanceService {

    private static final int LEADER_WAIT_MS = 30_000;
    private static final int READ_OBJECTS_TIMEOUT_MS = 12 * 3_600_000;

    @Override
    public CompletableFuture<Inspected> inspect(Principal principal) {
        new OperatorAccess(authorizer).read(principal);
        return inspection
                .inspect()
                .thenApply(
                        report -> new Inspected(inspection(report), report.getReceivedMs(), report.getRespondedMs()));
    }

    private static Inspection inspection(InspectBrokerResponse report) {
        return new Inspection(
                report.getNodeId(),
                new Inspection.ClockOffset(0, 0),
                new Inspection.Disk(
                        report.getDiskState(),
                        report.getDiskFreeBytes(),
                        report.getDiskTotalBytes(),
                        report.getDiskReserveBytes(),
                        report.getFileSystem()),
                report.getFilesOpen(),
                report.getFilesMax(),
                report.getReplicasRebuilding(),
                report.getReplicasDistrusted(),
                report.getUnreachableList().stream()
                        .map(failed -> new Inspection.FailedConnection(
                                failed.getNodeId(), failed.getListener(), failed.getAddress(), failed.getCause()))
                        .toList(),
                report.getCorruptReplicasList(),
                report.getTieringFailedCount() == 0
                        ? null
                        : new Inspection.TieringFailure(report.getTieringFailedList(), report.getTieringFailure()),
                report.getCpuWaitPercent());
    }

    @Override
    public CompletableFuture<List<String>> verify(
            Principal principal, String topic, int partition, boolean readObjects) {
        new OperatorAccess(authorizer).read(principal);
        VerifyPartitionRequest request = VerifyPartitionRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setReadObjects(readObjects)
                .setTimeoutMs(readObjects ? READ_OBJECTS_TIMEOUT_MS : 0)
                .build();
        return run(() -> operators.verification().verify(request))
                .thenApply(response -> Stream.concat(
                                problems(response.getReplicasList()).stream(), problems(response.getObjects()).stream())
                        .toList());
    }

    private static List<String> problems(ObjectCheck objects) {
        List<String> problems = new ArrayList<>(objects.getDamageList());
        if (!objects.getError().isEmpty()) {
            problems.add("Not all objects were verified: " + objects.getError());
        }
        return problems;
    }

    static List<String> problems(List<ReplicaVerification> replicas) {
        List<String> problems = new ArrayList<>();
        List<ReplicaDigests> digests = new ArrayList<>();
        for (ReplicaVerification replica : replicas) {
            String subject = "The replica on broker " + replica.getNodeId();
            replica.getDamageList().forEach(damage -> problems.add(subject + " is corrupt: " + damage));
            if (!replica.getError().isEmpty()) {
                problems.add(subject + " was not verified: " + replica.getError());
            }
            digests.add(new ReplicaDigests(
                    replica.getError().isEmpty() && replica.getDamageCount() == 0,
                    replica.getDigest(),
                    replica.getTableDigest(),
                    replica.getTableIndex()));
        }
        if (!ReplicaDigests.recordsEqual(digests)) {
            problems.add("The replicas have different records.");
        }
        if (!ReplicaDigests.tablesEqual(digests)) {
            problems.add("The replicas have different tables.");
        }
        return problems;
    }

    @Override
    public CompletableFuture<Recovery> recover(
            Principal principal,
            TopicPartition partition,
            boolean allowMissing,
            int survivor,
            @Nullable List<Trusted> approved) {
        new OperatorAccess(authorizer).change(approved == null ? principal.inDryRun() : principal);
        RecoverPartitionRequest.Builder request = RecoverPartitionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setAllowMissing(allowMissing)
                .setSurvivor(survivor)
                .setValidateOnly(approved == null)
                .setWaitMs(LEADER_WAIT_MS);
        Objects.requireNonNullElse(approved, List.<Trusted>of())
                .forEach(replica -> request.addApproved(TrustedReplica.newBuilder()
                        .setNodeId(replica.broker())
                        .setLastTerm(replica.lastTerm())
                        .setLastIndex(replica.lastIndex())
                        .setAlone(replica.alone())));
        return run(() -> operators.recovery().recover(request.build())).thenApply(BrokerMaintenance::recovery);
    }

    private static Recovery recovery(RecoverPartitionResponse response) {
        if (response.hasError()) {
            throw ErrorMapping.fromProto(response.getError());
        }
        return new Recovery(
                response.getTrustedList().stream()
                        .map(replica -> new Trusted(
                                replica.getNodeId(), replica.getLastTerm(), replica.getLastIndex(), replica.getAlone()))
                        .toList(),
                response.getReplicasList().stream()
                        .filter(replica -> replica.getNodeId() == response.getMostComplete())
                        .mapToLong(ReplicaStatus::getLogEndOffset)
                        .sum(),
                response.getReportedEndOffset(),
                response.getLeader());
    }

    @Override
    public CompletableFuture<Upgrade> finalizeUpgrade(Principal principal, boolean dryRun) {
        new OperatorAccess(authorizer).change(dryRun ? principal.inDryRun() : principal);
        return run(() -> operators
                        .upgrade()
                        .run(FinalizeUpgradeRequest.newBuilder()
                                .setValidateOnly(dryRun)
                                .build()))
                .thenApply(response -> {
                    if (response.hasError()) {
                        throw ErrorMapping.fromProto(response.getError());
                    }
                    return new Upgrade(response.getFeatureLevel(), response.getKnownLevel());
                });
    }

    @Override
    public CompletableFuture<Store> adoptStore(Principal principal, boolean dryRun, @Nullable Store approved) {
        new OperatorAccess(authorizer).change(dryRun ? principal.inDryRun() : principal);
        AdoptStoreRequest.Builder request = AdoptStoreRequest.newBuilder().setValidateOnly(dryRun);
        if (approved != null) {
            request.getApprovedBuilder().setLocation(approved.location()).setState(approved.state());
        }
        return run(() -> operators.store().run(request.build()))
                .thenApply(response -> new Store(
                        response.getStore().getLocation(), response.getStore().getState()));
    }

    private <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(Supplier::get, executor)
                .exceptionally(failure -> {
                    throw ErrorMapping.toBrokerException(failure);
                });
    }
}
