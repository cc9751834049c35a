package io.gq.client.admin;

import io.gq.core.TopicPartition;
import io.gq.core.doctor.ReplicaDigests;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying all replicas of a partition.
 *
 * @param fromOffset the start of the range covered by the digests, inclusive
 * @param toOffset the end of that range, exclusive
 * @param objects null if the partition has no records in the object store, or the replica that checks them was not verified
 */
public record PartitionVerification(
        TopicPartition partition,
        long fromOffset,
        long toOffset,
        List<ReplicaVerification> replicas,
        @Nullable ObjectVerification objects) {

    public PartitionVerification {
        replicas = List.copyOf(replicas);
    }

    /** Creates the result for a partition without objects. */
    public PartitionVerification(
            TopicPartition partition, long fromOffset, long toOffset, List<ReplicaVerification> replicas) {
        this(partition, fromOffset, toOffset, replicas, null);
    }

    /** Returns true if every replica reported a table digest, all at the same log index. */
    public boolean tablesCompared() {
        return replicas.stream()
                .allMatch(replica -> !replica.tableDigest().isEmpty()
                        && replica.tableIndex() == replicas.get(0).tableIndex());
    }

    /** Returns false if the digests omit the oldest records, because a replica was still compacting them. */
    public boolean recordsCompared() {
        return replicas.stream().noneMatch(replica -> replica.error().isEmpty())
                || replicas.stream().anyMatch(replica -> replica.startOffset() >= fromOffset);
    }

    /** Returns false if two replicas reported different table digests at the same log index. */
    public boolean tablesEqual() {
        return ReplicaDigests.tablesEqual(digests());
    }

    /** Returns true if all intact replicas have the same digest, and no tables differ. */
    public boolean equal() {
        return tablesEqual() && ReplicaDigests.recordsEqual(digests());
    }

    private List<ReplicaDigests> digests() {
        return replicas.stream()
                .map(replica -> new ReplicaDigests(
                        replica.clean(), replica.digest(), replica.tableDigest(), replica.tableIndex()))
                .toList();
    }

    /** Returns true if every replica was verified, is intact and has the same digest, and all objects are intact. */
    public boolean clean() {
        return equal()
                && replicas.stream().allMatch(ReplicaVerification::clean)
                && (objects == null || objects.clean());
    }
}
