package io.gq.controller.image;

import io.gq.core.QueueId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Identity;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A queue over the records of a topic.
 *
 * @param firstPartitions the topic's partition count when the queue was created; later partitions are read from their first record
 * @param fromStart whether the original partitions are also read from their first record
 * @param shareGroup the Kafka share group that consumes the queue, or empty
 * @param startOffsets the partitions that are read from an explicit offset instead
 * @param formerNames the names that the queue had in the backups it was restored from, which its earlier dead letters still carry
 */
public record QueueImage(
        QueueId id,
        String name,
        int firstPartitions,
        boolean fromStart,
        QueuePolicy policy,
        String shareGroup,
        Map<Integer, Long> startOffsets,
        List<String> formerNames) {

    private static final int FORMER_NAMES_MAX = 16;

    public QueueImage {
        startOffsets = Map.copyOf(startOffsets);
        formerNames = List.copyOf(formerNames);
    }

    public QueueImage(
            QueueId id,
            String name,
            int firstPartitions,
            boolean fromStart,
            QueuePolicy policy,
            String shareGroup,
            Map<Integer, Long> startOffsets) {
        this(id, name, firstPartitions, fromStart, policy, shareGroup, startOffsets, List.of());
    }

    public QueueImage(QueueId id, String name, int firstPartitions, boolean fromStart, QueuePolicy policy) {
        this(id, name, firstPartitions, fromStart, policy, "", Map.of());
    }

    /** Returns the offset at which the queue opens in a partition whose log has these bounds. */
    public long startOffset(int partition, long logStart, long logEnd) {
        long wanted =
                startOffsets.getOrDefault(partition, fromStart || partition >= firstPartitions ? logStart : logEnd);
        return Math.max(logStart, Math.min(logEnd, wanted));
    }

    public Identity identity() {
        return Identity.Kind.QUEUE.of(name, id);
    }

    public QueueImage withPolicy(QueuePolicy changed) {
        return new QueueImage(id, name, firstPartitions, fromStart, changed, shareGroup, startOffsets, formerNames);
    }

    /** Returns the former names for a restored copy of this queue, the most recent first. */
    public List<String> namesSoFar() {
        return Stream.concat(Stream.of(name), formerNames.stream())
                .distinct()
                .limit(FORMER_NAMES_MAX)
                .toList();
    }

    /** The reason why partitions cannot be added to the topic, or empty if they can. */
    public String keepsPartitions() {
        if (policy.byKey()) {
            return "keeps the order of keys";
        }
        if (policy.jobs()) {
            return "knows its jobs by their ids";
        }
        return policy.limits().any() ? "has limits" : "";
    }
}
