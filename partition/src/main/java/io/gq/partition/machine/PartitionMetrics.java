package io.gq.partition.machine;

import io.gq.core.ErrorCode;
import io.gq.partition.state.half.HalfEvent;

/** What a partition counts. Called from many threads; must be quick. */
public interface PartitionMetrics {

    PartitionMetrics NONE = new PartitionMetrics() {};

    /** Batches were committed: counted on every replica. */
    default void committed(int batches, long records, long bytes) {}

    /** A producer repeated a batch that was appended before. */
    default void duplicate() {}

    /** A batch was refused before it was proposed. */
    default void refused(ErrorCode code) {}

    /** An entry was proposed; without batches if it is not an append. */
    default void proposed(int batches, int bytes) {}

    /**
     * Delayed records were given to readers.
     *
     * @param lateMs after the first of them was due
     */
    default void delivered(int records, long lateMs) {}

    /** Something happened to half messages of a partition that this broker leads. */
    default void halfMessages(HalfEvent event, int count) {}

    /** A checkpoint became durable. */
    default void checkpointed() {}

    /** An entry waited for a checkpoint because the tables were at their memory limit. */
    default void waitedForCheckpoint() {}
}
