package io.gq.core.record;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Turns batches from another log into batches of this one, at the same offsets. */
public final class LoadedBatches {

    /** Reaching this offset takes 32 MB of empty batches, because each covers fewer than 2^31 offsets. */
    public static final long OFFSET_MAX = 1L << 50;

    /** The most offsets in one request, which bounds its empty batches. */
    public static final long SPAN_MAX = 1L << 42;

    private static final int DELETE_HORIZON_BIT = 1 << 6;
    private static final int FOREIGN_BITS = RecordBatch.TRANSACTIONAL_BIT | DELETE_HORIZON_BIT;
    private static final int KNOWN_BITS = Compression.ATTRIBUTE_MASK
            | RecordBatch.LOG_APPEND_TIME_BIT
            | RecordBatch.CONTROL_BIT
            | RecordBatch.ASKS_BIT
            | FOREIGN_BITS;

    private LoadedBatches() {}

    /**
     * Validates batches, and returns batches that cover exactly the offsets from {@code fromOffset} to {@code toOffset}. They belong to no
     * producer or transaction. Empty batches take the place of gaps and of Kafka's transaction markers.
     *
     * @param batches end to end and writable; changed in place, and returned themselves if they leave no gap
     * @throws BrokerException INVALID_REQUEST if the offsets do not fit, or a {@link CorruptBatchException}
     */
    public static ByteBuffer contiguous(ByteBuffer batches, long fromOffset, long toOffset, int batchBytesMax) {
        checkRange(fromOffset, toOffset);
        List<ByteBuffer> parts = new ArrayList<>();
        long previousEnd = fromOffset;
        long coveredTo = fromOffset;
        int bytes = 0;
        boolean rearranged = false;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            batch.validate(batchBytesMax);
            checkPlace(batch, previousEnd, toOffset);
            previousEnd = batch.nextOffset();
            bytes += batch.sizeInBytes();
            if (batch.control() && !batch.delayed()) {
                rearranged = true;
                continue;
            }
            rearranged |= fill(coveredTo, batch.baseOffset(), parts);
            parts.add(withoutProducer(batch));
            coveredTo = batch.nextOffset();
        }
        if (bytes != batches.remaining()) {
            throw new CorruptBatchException("The last batch is truncated.");
        }
        rearranged |= fill(coveredTo, toOffset, parts);
        return rearranged ? join(parts) : batches;
    }

    /**
     * Returns the records of a batch from an offset on, in batches that start at or after it.
     *
     * @throws BrokerException INVALID_REQUEST for delayed records, which are addressed by their position in the batch
     */
    public static ByteBuffer from(RecordBatch batch, long offset) {
        if (batch.delayed()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "The log ends at offset " + offset + ", inside a batch of delayed records that starts at offset "
                            + batch.baseOffset() + ".");
        }
        List<ByteBuffer> parts = new ArrayList<>();
        List<Record> run = new ArrayList<>();
        for (Record record : batch.control() ? List.<Record>of() : batch.records()) {
            if (!run.isEmpty() && record.offset() != run.get(run.size() - 1).offset() + 1) {
                parts.add(rebuild(batch, run));
                run.clear();
            }
            if (record.offset() >= offset) {
                run.add(record);
            }
        }
        if (!run.isEmpty()) {
            parts.add(rebuild(batch, run));
        }
        return join(parts);
    }

    private static ByteBuffer rebuild(RecordBatch original, List<Record> run) {
        RecordBatchBuilder builder = new RecordBatchBuilder(original.compression(), 1 << 10);
        run.forEach(record ->
                builder.append(Math.max(0, record.timestampMs()), record.key(), record.value(), record.headers()));
        ByteBuffer bytes = builder.build();
        RecordBatch batch = RecordBatch.at(bytes, 0);
        batch.assign(run.get(0).offset(), RecordBatch.NO_LEADER_EPOCH);
        if (original.logAppendTime()) {
            batch.withLogAppendTime(original.maxTimestamp());
        }
        return bytes;
    }

    private static void checkRange(long fromOffset, long toOffset) {
        if (fromOffset < 0 || fromOffset >= OFFSET_MAX) {
            throw invalid("expected_end", fromOffset, "0 to " + (OFFSET_MAX - 1));
        }
        long max = Math.min(OFFSET_MAX, fromOffset + SPAN_MAX);
        if (toOffset <= fromOffset || toOffset > max) {
            throw invalid("end_offset", toOffset, (fromOffset + 1) + " to " + max);
        }
    }

    private static void checkPlace(RecordBatch batch, long fromOffset, long toOffset) {
        if (batch.lastOffsetDelta() == Integer.MAX_VALUE) {
            throw invalid("lastOffsetDelta", batch.lastOffsetDelta(), "< " + Integer.MAX_VALUE);
        }
        if (batch.baseOffset() < fromOffset || batch.baseOffset() >= toOffset - batch.lastOffsetDelta()) {
            throw invalid(
                    "baseOffset",
                    batch.baseOffset(),
                    "a batch within the offsets " + fromOffset + " to " + (toOffset - 1));
        }
    }

    /** Foreign producer ids collide with this cluster's, so new batches could pass for duplicates or for aborted ones. */
    private static ByteBuffer withoutProducer(RecordBatch batch) {
        if ((batch.attributes() & ~KNOWN_BITS) != 0) {
            throw new CorruptBatchException("attributes: 0x" + Integer.toHexString(batch.attributes() & 0xffff)
                    + " (expected: no unknown bits)");
        }
        ByteBuffer bytes = batch.bytes();
        if (batch.hasProducerId()
                || batch.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH
                || batch.baseSequence() != RecordBatch.NO_SEQUENCE
                || (batch.attributes() & FOREIGN_BITS) != 0) {
            bytes.putShort(RecordBatch.ATTRIBUTES_AT, (short) (batch.attributes() & ~FOREIGN_BITS));
            RecordBatches.stampProducer(
                    bytes, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        }
        return bytes;
    }

    /** Returns whether there was a gap. */
    private static boolean fill(long fromOffset, long toOffset, List<ByteBuffer> parts) {
        for (long at = fromOffset; at < toOffset; at += Integer.MAX_VALUE) {
            int offsets = (int) Math.min(Integer.MAX_VALUE, toOffset - at);
            parts.add(BatchThinning.placeholder(at, offsets, RecordBatch.NO_LEADER_EPOCH));
        }
        return fromOffset < toOffset;
    }

    private static ByteBuffer join(List<ByteBuffer> parts) {
        ByteBuffer joined = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(joined::put);
        return joined.flip();
    }

    private static BrokerException invalid(String name, long value, String expected) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, name + ": " + value + " (expected: " + expected + ")");
    }
}
