package io.gq.client.admin;

import io.gq.core.TopicPartition;
import java.util.List;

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

    /** Returns true if all intact replicas have the same digest. */
    public boolean equal() {
        return replicas.stream()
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
