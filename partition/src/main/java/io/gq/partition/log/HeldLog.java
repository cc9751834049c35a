package io.gq.partition.log;

import io.gq.core.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A log's segments as they were at one moment. Retention and compaction continue, but no file of the log is deleted until this is closed.
 * Thread-safe.
 */
public final class HeldLog implements AutoCloseable {

    private final SegmentedLog log;
    private final List<LogSegment> segments;
    private final CleaningProgress cleaning;
    private final AtomicBoolean held = new AtomicBoolean(true);

    HeldLog(SegmentedLog log, List<LogSegment> segments, CleaningProgress cleaning) {
        this.log = log;
        this.segments = segments;
        this.cleaning = cleaning;
    }

    /** How far the held segments were compacted. */
    public CleaningProgress cleaning() {
        return cleaning;
    }

    /**
     * Reads at least one whole batch, starting with the one that contains {@code from}, and checks each CRC.
     *
     * @param to exclusive; above {@code from}, and at most the high watermark when the log was held
     */
    public ByteBuffer read(long from, long to, int bytesMax) throws IOException {
        try {
            for (LogSegment segment : segments.subList(LogReader.floor(segments, from), segments.size())) {
                int rows = segment.rows();
                int first = rows == 0 ? 0 : segment.index().firstEndingAfter(from, rows);
                if (first < rows) {
                    int last = Math.min(rows - 1, segment.index().firstEndingAfter(to - 1, rows));
                    long end = segment.index().row(last).endPosition();
                    BatchCursor cursor =
                            new BatchCursor(segment, segment.index().row(first).position(), end);
                    while (cursor.header().nextOffset() <= from) {
                        cursor.advance();
                    }
                    int bytes = (int) Math.min(
                            end - cursor.position(),
                            Math.max(bytesMax, cursor.header().sizeInBytes()));
                    return batches(segment, cursor.position(), bytes, end, to);
                }
            }
        } catch (DamagedLogException e) {
            log.damaged(String.valueOf(e.getMessage()));
            throw e;
        }
        throw new IOException("No segment holds offset " + from + ".");
    }

    private static ByteBuffer batches(LogSegment segment, long position, int length, long end, long to)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        segment.file().read(bytes, position);
        if (bytes.hasRemaining()) {
            throw BatchCursor.damaged(segment, position, "the file is truncated");
        }
        bytes.flip();
        int at = 0;
        while (length - at >= RecordBatch.HEADER_BYTES) {
            RecordBatch batch = RecordBatch.at(bytes, at);
            BatchCursor.checkFrame(segment, batch, position + at, end);
            if (batch.baseOffset() >= to || batch.sizeInBytes() > length - at) {
                break;
            }
            if (batch.computeCrc() != batch.crc()) {
                throw BatchCursor.damaged(segment, position + at, "checksum is wrong");
            }
            at += batch.sizeInBytes();
        }
        return bytes.limit(at);
    }

    @Override
    public void close() {
        if (held.getAndSet(false)) {
            log.disposal().release();
        }
    }
}
