package io.gq.core.doctor;

import java.util.List;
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
public record Inspection(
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

    /** Creates a report without a wait for processors. */
    public Inspection(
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

    /** How far the broker's wall clock is ahead of the observer's, give or take {@code uncertaintyMs}. */
    public record ClockOffset(long aheadMs, long uncertaintyMs) {

        /** Takes the times of one call in their order: the first and the last on the observer's clock, the others on the broker's. */
        public static ClockOffset measured(long sentMs, long receivedMs, long respondedMs, long returnedMs) {
            long aheadAtMostMs = receivedMs - sentMs;
            long aheadAtLeastMs = respondedMs - returnedMs;
            return new ClockOffset((aheadAtMostMs + aheadAtLeastMs) / 2, Math.abs(aheadAtMostMs - aheadAtLeastMs) / 2);
        }
    }

    /** @param state OK, FULL or UNWRITABLE */
    public record Disk(String state, long freeBytes, long totalBytes, long reserveBytes, String fileSystem) {}

    public record FailedConnection(int node, String listener, String address, String cause) {}

    /**
     * Partitions that cannot upload to or delete from the object store.
     *
     * @param cause that of the first one
     */
    public record TieringFailure(List<String> partitions, String cause) {}

    public Inspection withClock(ClockOffset offset) {
        return new Inspection(
                node,
                offset,
                disk,
                filesOpen,
                filesMax,
                replicasRebuilding,
                replicasDistrusted,
                unreachable,
                corruptReplicas,
                tiering,
                cpuWaitPercent);
    }
}
