package io.gq.partition.log;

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
                            new BatchCursor(segment, segment.index().row(first), end);
                    cursor.seek(from);
                    return cursor.read(to, bytesMax, true, ByteBuffer::allocate);
                }
            }
        } catch (DamagedLogException e) {
            log.damaged(String.valueOf(e.getMessage()));
            throw e;
        }
        throw new IOException("No segment holds offset " + from + ".");
    }

    @Override
    public void close() {
        if (held.getAndSet(false)) {
            log.disposal().release();
        }
    }
}
