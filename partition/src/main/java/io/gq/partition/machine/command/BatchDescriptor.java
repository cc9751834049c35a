package io.gq.partition.machine.command;

import io.gq.core.record.RecordBatch;
import io.gq.partition.state.transaction.TransactionTag;
import org.jspecify.annotations.Nullable;

/**
 * What replicas must know of a batch without reading it.
 *
 * @param bytes of the whole batch
 * @param offsets how many offsets it takes
 * @param producerId {@link RecordBatch#NO_PRODUCER_ID} where the producer is not idempotent; then epoch and sequence mean nothing
 * @param transaction null unless the batch has records of a transaction or is a marker
 */
public record BatchDescriptor(
        int bytes,
        int offsets,
        long maxTimestampMs,
        long producerId,
        short producerEpoch,
        int baseSequence,
        @Nullable TransactionTag transaction) {

    public BatchDescriptor(
            int bytes, int offsets, long maxTimestampMs, long producerId, short producerEpoch, int baseSequence) {
        this(bytes, offsets, maxTimestampMs, producerId, producerEpoch, baseSequence, null);
    }

    public BatchDescriptor in(@Nullable TransactionTag tag) {
        return new BatchDescriptor(bytes, offsets, maxTimestampMs, producerId, producerEpoch, baseSequence, tag);
    }

    public boolean idempotent() {
        return producerId != RecordBatch.NO_PRODUCER_ID;
    }
}
