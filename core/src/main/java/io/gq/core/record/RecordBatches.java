package io.gq.core.record;

import io.gq.core.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Record batches end to end in a buffer. Positions and limits of the buffers given here never move. */
public final class RecordBatches {

    private RecordBatches() {}

    /**
     * The batches from position to limit, in order, ending before one that is cut off. They are found by their lengths alone:
     * validate each before any byte of it is believed.
     *
     * @return its iterator throws {@link CorruptBatchException} at a length no batch can have
     */
    public static Iterable<RecordBatch> in(ByteBuffer buffer) {
        return () -> new BatchIterator(buffer);
    }

    /**
     * Returns the size of the consecutive valid batches from the buffer's position on. Any bytes after them are truncated, corrupt or
     * were never written.
     *
     * @param sizeMax a larger batch counts as corrupt
     */
    public static int validBytes(ByteBuffer buffer, int sizeMax) {
        int at = buffer.position();
        while (at < buffer.limit()) {
            RecordBatch batch = RecordBatch.at(buffer, at);
            try {
                batch.validate(sizeMax);
            } catch (CorruptBatchException e) {
                break;
            }
            at += batch.sizeInBytes();
        }
        return at - buffer.position();
    }

    /**
     * Checks what a client sent: exactly one valid batch, position to limit, with at least one record, of an idempotent producer or
     * of none.
     *
     * @throws CorruptBatchException where it is not
     */
    public static RecordBatch checkProduced(ByteBuffer buffer, int sizeMax) {
        return check(buffer, sizeMax, false);
    }

    /** Like {@link #checkProduced}, for a batch that must have the transactional attribute and a producer id. */
    public static RecordBatch checkTransactional(ByteBuffer buffer, int sizeMax) {
        RecordBatch batch = check(buffer, sizeMax, true);
        if (!batch.transactional() || !batch.hasProducerId()) {
            throw new CorruptBatchException(
                    "A batch in a transaction must have the transactional attribute and a producer id.");
        }
        return batch;
    }

    private static RecordBatch check(ByteBuffer buffer, int sizeMax, boolean transactional) {
        RecordBatch batch = RecordBatch.at(buffer, buffer.position());
        batch.validate(sizeMax);
        if (batch.sizeInBytes() != buffer.remaining()) {
            throw new CorruptBatchException(
                    "batchBytes: " + batch.sizeInBytes() + " (expected: one batch of " + buffer.remaining() + ")");
        }
        if (batch.recordsCount() != batch.lastOffsetDelta() + 1L) {
            throw new CorruptBatchException(
                    "recordsCount: " + batch.recordsCount() + " (expected: " + (batch.lastOffsetDelta() + 1L) + ")");
        }
        int unknown = batch.attributes()
                & ~(Compression.ATTRIBUTE_MASK
                        | RecordBatch.LOG_APPEND_TIME_BIT
                        | RecordBatch.ASKS_BIT
                        | (transactional ? RecordBatch.TRANSACTIONAL_BIT : 0));
        if (unknown != 0) {
            throw new CorruptBatchException("attributes: 0x" + Integer.toHexString(batch.attributes() & 0xffff)
                    + " (expected: codec and timestamp type only)");
        }
        if (batch.hasProducerId() && (batch.producerEpoch() < 0 || batch.baseSequence() < 0)) {
            throw new CorruptBatchException("producerEpoch: " + batch.producerEpoch() + ", baseSequence: "
                    + batch.baseSequence() + " (expected: >= 0 with a producer id)");
        }
        checkCount(batch);
        return batch;
    }

    /** Keeps the offsets that a producer can take in proportion to its bytes, without decompressing an ordinary batch. */
    private static void checkCount(RecordBatch batch) {
        int bytes = batch.compressed()
                ? RecordLimits.DEFAULT.decompressedBytesMax()
                : batch.sizeInBytes() - RecordBatch.HEADER_BYTES;
        int countMax = bytes / RecordIterator.RECORD_BYTES_MIN;
        if (batch.recordsCount() > countMax) {
            throw new CorruptBatchException("recordsCount: " + batch.recordsCount() + " (expected: <= " + countMax
                    + ", as many as fit into " + bytes + " bytes)");
        }
        if (batch.dense()) {
            batch.checkRecords();
        }
    }

    /** Sets the transactional attribute of the batch at the buffer's position. {@link #stampProducer} must follow, to set the CRC. */
    public static void markTransactional(ByteBuffer buffer) {
        int at = buffer.position() + RecordBatch.ATTRIBUTES_AT;
        buffer.putShort(at, (short) (buffer.getShort(at) | RecordBatch.TRANSACTIONAL_BIT));
    }

    /**
     * Writes the producer's fields into the batch at the buffer's position and sets its CRC. For a batch of one's own making: it is
     * not validated.
     */
    public static void stampProducer(ByteBuffer buffer, long producerId, short producerEpoch, int baseSequence) {
        int start = buffer.position();
        buffer.putLong(start + RecordBatch.PRODUCER_ID_AT, producerId);
        buffer.putShort(start + RecordBatch.PRODUCER_EPOCH_AT, producerEpoch);
        buffer.putInt(start + RecordBatch.BASE_SEQUENCE_AT, baseSequence);
        RecordBatch.at(buffer, start).writeCrc();
    }

    /** Returns a batch that takes one offset and has no record, producer or timestamp, so that lookups by time pass it. */
    public static ByteBuffer placeholder() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 2 * RecordBatch.HEADER_BYTES);
        builder.append(0, null, null, List.of());
        ByteBuffer empty = emptied(builder.build());
        RecordBatch.at(empty, 0).summarize(RecordBatch.NO_TIMESTAMP, false);
        return empty;
    }

    /** The batch at the buffer's position without its records: it keeps their places, and the producer's numbers. */
    public static ByteBuffer emptied(ByteBuffer buffer) {
        return emptied(buffer, RecordBatch.at(buffer, buffer.position()).lastOffsetDelta() + 1);
    }

    /** Like {@link #emptied(ByteBuffer)}, for consecutive batches of one producer that together have this many offsets. */
    public static ByteBuffer emptied(ByteBuffer buffer, int offsets) {
        ByteBuffer empty = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        empty.put(buffer.slice().limit(RecordBatch.HEADER_BYTES)).clear();
        empty.putInt(RecordBatch.BATCH_LENGTH_AT, RecordBatch.HEADER_BYTES - RecordBatch.LENGTH_PREFIX_BYTES);
        empty.putShort(RecordBatch.ATTRIBUTES_AT, (short) 0);
        empty.putInt(RecordBatch.RECORDS_COUNT_AT, 0);
        empty.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, offsets - 1);
        RecordBatch.at(empty, 0).writeCrc();
        return empty;
    }

    private static final class BatchIterator implements Iterator<RecordBatch> {

        private final ByteBuffer buffer;
        private int at;
        private @Nullable RecordBatch next;

        BatchIterator(ByteBuffer buffer) {
            this.buffer = buffer;
            this.at = buffer.position();
        }

        @Override
        public boolean hasNext() {
            if (next == null && buffer.limit() - at >= RecordBatch.HEADER_BYTES) {
                RecordBatch batch = RecordBatch.at(buffer, at);
                long size = batch.declaredBytes();
                if (size < RecordBatch.HEADER_BYTES) {
                    throw new CorruptBatchException(
                            ErrorCode.CORRUPT_BATCH,
                            "batchBytes: " + size + " at position " + at + " (expected: >= " + RecordBatch.HEADER_BYTES
                                    + ")");
                }
                if (size <= buffer.limit() - at) {
                    next = batch;
                }
            }
            return next != null;
        }

        @Override
        public RecordBatch next() {
            if (!hasNext() || next == null) {
                throw new NoSuchElementException();
            }
            RecordBatch batch = next;
            next = null;
            at += batch.sizeInBytes();
            return batch;
        }
    }
}
