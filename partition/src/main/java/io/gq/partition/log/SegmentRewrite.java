package io.gq.partition.log;

import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the segment that replaces consecutive segments of a log. Offsets stay contiguous: a run of removed batches becomes one empty
 * batch. Thinned entries are merged into larger ones, which carry the index and term of their last part. Not thread-safe.
 */
final class SegmentRewrite {

    /** A read walks the batch headers from the start of its entry, so merged entries stay small. */
    private static final int MERGED_BYTES = 64 << 10;

    /** One large sync at the end would stall the other partitions of the disk. */
    private static final int SYNC_BYTES = 8 << 20;

    private final StagedLog output;
    private final List<LogSegment> inputs = new ArrayList<>();
    private final List<ByteBuffer> batches = new ArrayList<>();
    private int batchBytes;
    private long removedFrom;
    private int removedOffsets;
    private int removedEpoch;
    private long lastTerm;
    private long lastIndex;
    private long bytes;
    private long syncedBytes;

    SegmentRewrite(StagedLog output) {
        this.output = output;
    }

    void replaces(LogSegment input) {
        inputs.add(input);
    }

    List<LogSegment> inputs() {
        return inputs;
    }

    /** The size of the output so far. */
    long bytes() {
        return bytes + batchBytes;
    }

    void keep(ByteBuffer batch) {
        closeRemoved();
        add(batch);
    }

    void remove(RecordBatch batch) {
        int offsets = batch.lastOffsetDelta() + 1;
        if (removedOffsets > Integer.MAX_VALUE - offsets) {
            closeRemoved();
        }
        if (removedOffsets == 0) {
            removedFrom = batch.baseOffset();
        }
        removedOffsets += offsets;
        removedEpoch = batch.leaderEpoch();
    }

    /** Every batch of the row has been kept or removed. */
    void endOf(EntryRow row) throws IOException {
        lastTerm = row.term();
        lastIndex = row.index();
        if (batchBytes >= MERGED_BYTES) {
            flush();
        }
    }

    /** Adds an entry unchanged, so that Raft still finds it by its term and index. */
    void copy(EntryRow row, ByteBuffer payload) throws IOException {
        flush();
        write(row.term(), row.index(), payload);
    }

    /** Makes the output durable and returns it. */
    LogSegment finish() throws IOException {
        flush();
        var unused = output.sync();
        output.seal();
        return output.segments().get(0);
    }

    void discard() throws IOException {
        output.discard();
    }

    private void closeRemoved() {
        if (removedOffsets > 0) {
            add(BatchThinning.placeholder(removedFrom, removedOffsets, removedEpoch));
            removedOffsets = 0;
        }
    }

    private void add(ByteBuffer batch) {
        // A slice would keep its whole input entry on the heap until the flush.
        batches.add(
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip());
        batchBytes += batch.remaining();
    }

    private void flush() throws IOException {
        closeRemoved();
        if (!batches.isEmpty()) {
            ByteBuffer payload = ByteBuffer.allocate(batchBytes);
            batches.forEach(payload::put);
            batches.clear();
            batchBytes = 0;
            write(lastTerm, lastIndex, payload.flip());
        }
    }

    private void write(long term, long index, ByteBuffer payload) throws IOException {
        long endOffset = output.endOffset();
        long maxTimestampMs = RecordBatch.NO_TIMESTAMP;
        for (RecordBatch batch : RecordBatches.in(payload)) {
            endOffset = batch.nextOffset();
            maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
        }
        bytes += payload.remaining();
        output.append(
                new StoredEntry(
                        term,
                        index,
                        0,
                        output.endOffset(),
                        endOffset,
                        payload.remaining(),
                        Crc.of(payload),
                        maxTimestampMs),
                payload);
        if (bytes - syncedBytes >= SYNC_BYTES) {
            var unused = output.sync();
            syncedBytes = bytes;
        }
    }
}
