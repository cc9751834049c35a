package io.gq.client.admin;

import io.gq.client.BrokerAddress;
import io.gq.client.internal.Calls;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.core.doctor.Inspection;
import io.gq.proto.v1.DiagnosticsGrpc;
import io.gq.proto.v1.InspectBrokerRequest;
import io.gq.proto.v1.InspectBrokerResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A broker's report on its machine.
 *
 * @param filesMax its limit on open files, or 0 if unknown
 * @param unreachable the listeners of other brokers to which it could not connect
 * @param corruptReplicas the partitions whose replica on it was found corrupt, and is not being rebuilt yet
 * @param tiering null if none of the partitions that it leads fails to use the object store
 * @param cpuWaitPercent the share of the last minute in which its event loops waited for a processor, or 0 if unknown
 */
public record BrokerInspection(
        int node,
        ClockOffset clock,
        Disk disk,
        long filesOpen,
        long filesMax,
        int replicasRebuilding,
        int replicasDistrusted,
        List<FailedConnection> unreachable,
        List<String> corruptReplicas,
        @Nullable TieringFailure tiering,
        int cpuWaitPercent) {

    public BrokerInspection {
        unreachable = List.copyOf(unreachable);
        corruptReplicas = List.copyOf(corruptReplicas);
    }

    /** Creates a report without a wait for processors. */
    public BrokerInspection(
            int node,
            ClockOffset clock,
            Disk disk,
            long filesOpen,
            long filesMax,
            int replicasRebuilding,
            int replicasDistrusted,
            List<FailedConnection> unreachable,
            List<String> corruptReplicas,
            @Nullable TieringFailure tiering) {
        this(
                node,
                clock,
                disk,
                filesOpen,
                filesMax,
                replicasRebuilding,
                replicasDistrusted,
                unreachable,
                corruptReplicas,
                tiering,
                0);
    }

    /** Creates a report without a failure of tiered storage. */
    public BrokerInspection(
            int node,
            ClockOffset clock,
            Disk disk,
            long filesOpen,
            long filesMax,
            int replicasRebuilding,
            int replicasDistrusted,
            List<FailedConnection> unreachable,
            List<String> corruptReplicas) {
        this(
                node,
                clock,
                disk,
                filesOpen,
                filesMax,
                replicasRebuilding,
                replicasDistrusted,
                unreachable,
                corruptReplicas,
                null);
    }

    /** Creates a report without corrupt replicas. */
    public BrokerInspection(
            int node,
            ClockOffset clock,
            Disk disk,
            long filesOpen,
            long filesMax,
            int replicasRebuilding,
            int replicasDistrusted,
            List<FailedConnection> unreachable) {
        this(node, clock, disk, filesOpen, filesMax, replicasRebuilding, replicasDistrusted, unreachable, List.of());
    }

    /** How far the broker's wall clock is ahead of the client's, give or take {@code uncertaintyMs} of network delay. */
    public record ClockOffset(long aheadMs, long uncertaintyMs) {}

    /**
     * The volume of the data directory, with sizes limited by the broker's quota.
     *
     * @param state OK, FULL or UNWRITABLE
     * @param fileSystem such as {@code ext4}, or empty if unknown
     */
    public record Disk(String state, long freeBytes, long totalBytes, long reserveBytes, String fileSystem) {}

    /** A failed attempt to connect to a listener of the broker {@code node}. */
    public record FailedConnection(int node, String listener, String address, String cause) {}

    /**
     * Partitions that cannot upload to or delete from the object store.
     *
     * @param cause that of the first one
     */
    public record TieringFailure(List<String> partitions, String cause) {}

    static CompletableFuture<BrokerInspection> request(ClientRuntime runtime, BrokerAddress address, Duration timeout) {
        InstantSource time = runtime.outside().clock();
        return runtime.connections()
                .to(address)
                .thenCompose(connection -> {
                    long sentMs = time.millis();
                    return Calls.unary(
                                    connection.channel(),
                                    DiagnosticsGrpc.getInspectMethod(),
                                    InspectBrokerRequest.getDefaultInstance(),
                                    timeout)
                            .thenApply(response -> of(response, sentMs, time.millis()));
                })
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(Errors.fromCall("Inspect at " + address, failure)));
    }

    private static BrokerInspection of(InspectBrokerResponse response, long sentMs, long receivedMs) {
        Inspection.ClockOffset clock = Inspection.ClockOffset.measured(
                sentMs, response.getReceivedMs(), response.getRespondedMs(), receivedMs);
        return new BrokerInspection(
                response.getNodeId(),
                new ClockOffset(clock.aheadMs(), clock.uncertaintyMs()),
                new Disk(
                        response.getDiskState(),
                        response.getDiskFreeBytes(),
                        response.getDiskTotalBytes(),
                        response.getDiskReserveBytes(),
                        response.getFileSystem()),
                response.getFilesOpen(),
                response.getFilesMax(),
                response.getReplicasRebuilding(),
                response.getReplicasDistrusted(),
                response.getUnreachableList().stream()
                        .map(u -> new FailedConnection(u.getNodeId(), u.getListener(), u.getAddress(), u.getCause()))
                        .toList(),
                response.getCorruptReplicasList(),
                response.getTieringFailedCount() == 0
                        ? null
                        : new TieringFailure(
                                List.copyOf(response.getTieringFailedList()), response.getTieringFailure()),
                response.getCpuWaitPercent());
    }
}
