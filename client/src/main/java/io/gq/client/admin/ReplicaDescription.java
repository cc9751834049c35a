package io.gq.client.admin;

import io.gq.core.service.TierState;
import org.jspecify.annotations.Nullable;

/**
 * The status reported by one replica of a partition.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, LEARNER, CLOSED, DAMAGED or REBUILDING; DISTRUSTED if it is corrupt or may
 *     have lost unsynced records and is waiting to rejoin; UNREACHABLE if its broker did not respond
 * @param logStartOffset the first retained offset
 * @param highWatermark the end of the committed records, exclusive; -1 if the replica did not respond, and until it
 *     has caught up after a restart
 * @param logEndOffset the end of the written records, exclusive
 * @param bytes the size of the payload on its disk
 * @param digest a digest of the committed records if one was requested, otherwise empty
 * @param error why the replica is not serving, or empty
 * @param follows the node it considers the leader, or 0 for none
 * @param votedFor the node it voted for in its current term, or 0 if none or unknown
 * @param diskFull whether its broker is rejecting appends for lack of disk space
 * @param lastTerm the term of its last entry, or 0 if unknown
 * @param tier null unless the topic is tiered or the partition has records in the object store
 */
public record ReplicaDescription(
        int node,
        int partition,
        String role,
        long term,
        long lastIndex,
        long commitIndex,
        long logStartOffset,
        long highWatermark,
        long logEndOffset,
        long bytes,
        String digest,
        String error,
        String peerId,
        int follows,
        int votedFor,
        boolean diskFull,
        long diskFreeBytes,
        long lastTerm,
        @Nullable TierState tier) {

    /** Creates the status of a replica that is not tiered. */
    public ReplicaDescription(
            int node,
            int partition,
            String role,
            long term,
            long lastIndex,
            long commitIndex,
            long logStartOffset,
            long highWatermark,
            long logEndOffset,
            long bytes,
            String digest,
            String error,
            String peerId,
            int follows,
            int votedFor,
            boolean diskFull,
            long diskFreeBytes,
            long lastTerm) {
        this(
                node,
                partition,
                role,
                term,
                lastIndex,
                commitIndex,
                logStartOffset,
                highWatermark,
                logEndOffset,
                bytes,
                digest,
                error,
                peerId,
                follows,
                votedFor,
                diskFull,
                diskFreeBytes,
                lastTerm,
                null);
    }

    /** Returns the size of the partition, including the records that are only in the object store. */
    public long totalBytes() {
        return tier == null ? bytes : tier.totalBytes();
    }

    /** Returns true if the replica's broker responded. */
    public boolean reachable() {
        return !role.equals("UNREACHABLE");
    }
}
