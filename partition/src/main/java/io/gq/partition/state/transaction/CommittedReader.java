package io.gq.partition.state.transaction;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reduces what was read from the log to what {@code read_committed} may return. */
public final class CommittedReader {

    private CommittedReader() {}

    /**
     * Cuts the slice at the last stable offset and empties its aborted batches, so that offsets stay contiguous.
     *
     * @param offset from which the slice was read
     * @param lastStableOffset determined before the slice was read
     * @throws BrokerException NOT_READY if the log start passed the offset meanwhile
     */
    public static Slice filter(Slice slice, long offset, long lastStableOffset, TransactionTable table) {
        Slice visible = slice.nextOffset() <= lastStableOffset && offset >= table.abortedEnd()
                ? slice
                : rewrite(slice, offset, lastStableOffset, table);
        if (offset < table.forgottenEnd()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "The record at offset " + offset + " was deleted during the read.");
        }
        return visible;
    }

    private static Slice rewrite(Slice slice, long offset, long lastStableOffset, TransactionTable table) {
        ByteBuffer all = slice.batches();
        List<ByteBuffer> parts = new ArrayList<>();
        boolean emptied = false;
        int end = all.position();
        long nextOffset = offset;
        for (RecordBatch batch : RecordBatches.in(all)) {
            if (batch.nextOffset() > lastStableOffset) {
                break;
            }
            ByteBuffer bytes = all.slice(end, batch.sizeInBytes());
            boolean aborted = table.isAborted(batch);
            parts.add(aborted ? RecordBatches.emptied(bytes) : bytes);
            emptied |= aborted;
            end += batch.sizeInBytes();
            nextOffset = batch.nextOffset();
        }
        ByteBuffer batches = emptied ? join(parts) : all.duplicate().limit(end);
        return new Slice(batches, nextOffset, slice.highWatermark(), slice.logStartOffset());
    }

    private static ByteBuffer join(List<ByteBuffer> parts) {
        ByteBuffer joined = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(joined::put);
        return joined.flip();
    }
}
