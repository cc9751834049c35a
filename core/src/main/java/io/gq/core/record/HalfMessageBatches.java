package io.gq.core.record;

import java.nio.ByteBuffer;

/**
 * The batches that half messages leave in the log. Each takes one offset and has the header of a
 * {@linkplain DelayedRecords#container container}, so every reader skips it.
 */
public final class HalfMessageBatches {

    /** The position of the producer's batch inside {@link #prepared}. */
    public static final int PAYLOAD_POSITION = RecordBatch.HEADER_BYTES;

    private HalfMessageBatches() {}

    /** Wraps the producer's batch, byte for byte. */
    public static ByteBuffer prepared(ByteBuffer batch) {
        int bytes = PAYLOAD_POSITION + batch.remaining();
        ByteBuffer wrapper = ByteBuffer.allocate(bytes)
                .putInt(RecordBatch.BATCH_LENGTH_AT, bytes - RecordBatch.LENGTH_PREFIX_BYTES)
                .putInt(RecordBatch.LEADER_EPOCH_AT, RecordBatch.NO_LEADER_EPOCH)
                .put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC)
                .putShort(RecordBatch.ATTRIBUTES_AT, (short) (RecordBatch.CONTROL_BIT | RecordBatch.ASKS_BIT))
                .putLong(RecordBatch.BASE_TIMESTAMP_AT, RecordBatch.NO_TIMESTAMP)
                .putLong(RecordBatch.MAX_TIMESTAMP_AT, RecordBatch.NO_TIMESTAMP)
                .put(PAYLOAD_POSITION, batch, batch.position(), batch.remaining());
        RecordBatches.stampProducer(
                wrapper, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return wrapper;
    }

    /** Returns the empty batch that gives a rollback its place among the appends. */
    public static ByteBuffer rollback() {
        return prepared(ByteBuffer.allocate(0));
    }
}
