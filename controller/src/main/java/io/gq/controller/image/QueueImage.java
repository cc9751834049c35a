package io.gq.controller.image;

import io.gq.core.QueueId;
import io.gq.core.queue.QueuePolicy;

/**
 * A queue over the records of a topic.
 *
 * @param firstPartitions the topic's partition count when the queue was created; later partitions are read from their first record
 * @param fromStart whether the original partitions are also read from their first record
 */
public record QueueImage(QueueId id, String name, int firstPartitions, boolean fromStart, QueuePolicy policy) {

    public QueueImage withPolicy(QueuePolicy changed) {
        return new QueueImage(id, name, firstPartitions, fromStart, changed);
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
