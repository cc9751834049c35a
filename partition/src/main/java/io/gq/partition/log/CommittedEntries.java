package io.gq.partition.log;

import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The committed entries of a log from an offset on, oldest first, each payload checked as it is read. Pauses the cleaner until it is closed. One thread. */
public final class CommittedEntries implements AutoCloseable {

    private final SegmentedLog log;
    private final LogCompaction.Pin pin;
    private final List<LogSegment> segments;
    private final long heldOffset;
    private final long fromOffset;
    private final long endOffset;
    private int segment;
    private int row = -1;

    /** @param endOffset a high watermark: entries from it on are left out */
    public CommittedEntries(SegmentedLog log, long fromOffset, long endOffset) {
        this.log = log;
        this.pin = log.compaction().pin();
        this.segments = log.segments();
        this.heldOffset = fromOffset;
        this.fromOffset = Math.max(fromOffset, log.startOffset());
        this.endOffset = endOffset;
    }

    /** An entry and its payload. */
    public record Stored(StoredEntry entry, ByteBuffer payload) {}

    /** The next entry; null at the end. */
    public @Nullable Stored next() throws IOException {
        for (; segment < segments.size(); segment++, row = -1) {
            LogSegment from = segments.get(segment);
            int rows = from.rows();
            if (row < 0) {
                row = rows == 0 ? 0 : from.index().firstEndingAfter(fromOffset, rows);
            }
            if (row < rows) {
                EntryRow found = row(from, row++);
                return found.baseOffset() >= endOffset
                        ? null
                        : stored(found, fromHeldOffset(log.reader().payload(from, found)));
            }
        }
        return null;
    }

    /** The reader's log ends between two batches, but compaction may have merged those into one entry, or into one empty batch. */
    private ByteBuffer fromHeldOffset(ByteBuffer payload) {
        if (RecordBatch.at(payload, 0).baseOffset() >= heldOffset) {
            return payload;
        }
        ByteBuffer rest = ByteBuffer.allocate(payload.remaining());
        for (RecordBatch batch : RecordBatches.in(payload)) {
            if (batch.baseOffset() >= heldOffset) {
                rest.put(batch.bytes());
            } else if (batch.nextOffset() > heldOffset) {
                rest.put(
                        batch.recordsCount() > 0
                                ? batch.bytes()
                                : BatchThinning.placeholder(
                                        heldOffset, (int) (batch.nextOffset() - heldOffset), batch.leaderEpoch()));
            }
        }
        return rest.flip();
    }

    @Override
    public void close() {
        pin.close();
    }

    private EntryRow row(LogSegment segment, int number) throws IOException {
        try {
            return segment.index().row(number);
        } catch (DamagedLogException e) {
            log.damaged(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private static Stored stored(EntryRow row, ByteBuffer payload) {
        long maxTimestampMs = Long.MIN_VALUE;
        for (RecordBatch batch : RecordBatches.in(payload)) {
            maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
        }
        StoredEntry entry = new StoredEntry(
                row.term(),
                row.index(),
                maxTimestampMs,
                RecordBatch.at(payload, 0).baseOffset(),
                row.endOffset(),
                payload.remaining(),
                Crc.of(payload),
                maxTimestampMs);
        return new Stored(entry, payload);
    }
}
