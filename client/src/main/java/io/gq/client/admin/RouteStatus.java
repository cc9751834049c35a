package io.gq.client.admin;

import java.util.List;
import java.util.OptionalLong;

/**
 * A route and its progress.
 *
 * @param state RUNNING, PAUSED, STALLED (a target does not accept writes) or UNAVAILABLE (a source partition has no leader)
 * @param partitions the source partitions in order, without those whose leader did not report
 */
public record RouteStatus(RouteDescription route, String state, int sourcePartitions, List<Partition> partitions) {
    /**
     * @param offset every record below it has been routed
     * @param endOffset the high watermark
     * @param error why the partition is stalled; empty if it is not
     */
    public record Partition(int partition, long offset, long endOffset, String error) {
        /** Returns the number of offsets that have not been routed yet. */
        public long lag() {
            return Math.max(0, endOffset - offset);
        }
    }

    public RouteStatus {
        partitions = List.copyOf(partitions);
    }

    /** Returns the total lag, or empty if a partition did not report. */
    public OptionalLong lag() {
        return partitions.size() < sourcePartitions
                ? OptionalLong.empty()
                : OptionalLong.of(partitions.stream().mapToLong(Partition::lag).sum());
    }
}
