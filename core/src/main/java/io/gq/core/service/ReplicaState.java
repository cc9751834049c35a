package io.gq.core.service;

import org.jspecify.annotations.Nullable;

/**
 * The status that one replica of a partition reports.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, LEARNER, CLOSED, DAMAGED, REBUILDING, DISTRUSTED or UNREACHABLE
 * @param follows the node that it considers the leader, or 0
 * @param highWatermark -1 until the replica has caught up after a restart
 * @param error why the replica is not serving, or empty
 * @param tier null unless the topic is tiered or the partition has records in the object store
 */
public record ReplicaState(
        int node,
        String role,
        int follows,
        long term,
        long lastIndex,
        long logStartOffset,
        long highWatermark,
        long bytes,
        boolean diskFull,
        String error,
        @Nullable TierState tier) {

    /** Describes a replica that is not tiered. */
    public ReplicaState(
            int node,
            String role,
            int follows,
            long term,
            long lastIndex,
            long logStartOffset,
            long highWatermark,
            long bytes,
            boolean diskFull,
            String error) {
        this(node, role, follows, term, lastIndex, logStartOffset, highWatermark, bytes, diskFull, error, null);
    }

    /** The size of the partition, including the records that are only in the object store. */
    public long totalBytes() {
        return tier == null ? bytes : tier.totalBytes();
    }

    public boolean reachable() {
        return !role.equals("UNREACHABLE");
    }
}
