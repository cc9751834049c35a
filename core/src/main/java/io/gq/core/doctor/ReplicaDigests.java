package io.gq.core.doctor;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What a verification computed from one replica of a partition.
 *
 * @param intact whether it was read completely and has no corruption
 * @param tables empty if the replica reported none
 * @param tableIndex the log index of {@code tables}
 */
public record ReplicaDigests(boolean intact, String records, String tables, long tableIndex) {

    /** Ignores replicas that are not intact, whose digests differ for that reason. */
    public static boolean recordsEqual(List<ReplicaDigests> replicas) {
        return replicas.stream()
                        .filter(ReplicaDigests::intact)
                        .map(ReplicaDigests::records)
                        .distinct()
                        .count()
                <= 1;
    }

    /** Only digests of the same log index are comparable. */
    public static boolean tablesEqual(List<ReplicaDigests> replicas) {
        return replicas.stream()
                .filter(replica -> !replica.tables().isEmpty())
                .collect(Collectors.groupingBy(
                        ReplicaDigests::tableIndex, Collectors.mapping(ReplicaDigests::tables, Collectors.toSet())))
                .values()
                .stream()
                .allMatch(atIndex -> atIndex.size() == 1);
    }
}
