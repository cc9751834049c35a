package io.gq.testing.history;

import io.gq.core.TopicPartition;

/**
 * Something that happened to a consumer group in a partition, in the order in which it became known.
 *
 * @param who the member, or who looked
 * @param offset of a record that was delivered; or, committed, of the next one to read
 */
public record GroupStep(String group, String who, TopicPartition partition, Kind kind, long offset) {

    /** Of a step. */
    public enum Kind {
        /** A member was given the record, and may finish it from now on. */
        DELIVERED,
        /** The group had committed the offset. */
        COMMITTED
    }
}
