package io.gq.client.admin;

import io.gq.core.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of verifying all replicas of a partition.
 *
 * @param fromOffset the start of the range covered by the digests, inclusive
 * @param toOffset the end of that range, exclusive
 */
public record PartitionVerification(
        TopicPartition partition, long fromOffset, long toOffset, List<ReplicaVerification> replicas) {

    public PartitionVerification {
        replicas = List.copyOf(replicas);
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
        Map<Long, String> digests = new HashMap<>();
        for (ReplicaVerification replica : replicas) {
            String digest = replica.tableDigest();
            if (!digest.isEmpty() && !digest.equals(digests.computeIfAbsent(replica.tableIndex(), index -> digest))) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if all intact replicas have the same digest, and no tables differ. */
    public boolean equal() {
        return tablesEqual()
                && replicas.stream()
                                .filter(ReplicaVerification::clean)
                                .map(ReplicaVerification::digest)
                                .distinct()
                                .count()
                        <= 1;
    }

    /** Returns true if every replica was verified, is intact and has the same digest. */
    public boolean clean() {
        return equal() && replicas.stream().allMatch(ReplicaVerification::clean);
    }
}
