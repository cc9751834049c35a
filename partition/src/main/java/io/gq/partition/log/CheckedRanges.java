package io.gq.partition.log;

import io.gq.core.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of a log's segments that can be sent without being read. Their checksums were right a short time ago, so they are very likely
 * in the page cache too. They have no control batch and no empty one, which some readers must not receive. Thread-safe.
 */
final class CheckedRanges {

    /** Copying fewer bytes costs less than opening a file. */
    static final int BYTES_MIN = 64 << 10;

    static final long VALID_MS = 60_000;
    static final int RANGES_MAX = 64;

    /** A range has the time of its oldest check, so it grows for only this long. */
    private static final long GROWTH_MS = 5_000;

    /** Starts and ends at the boundaries of batches. */
    record Range(LogSegment segment, long start, long end, long checkedMs) {

        private long bytes() {
            return end - start;
        }

        /** A time far in the future comes from a wrong clock. */
        private boolean isValidAt(long nowMs) {
            return checkedMs > nowMs - VALID_MS && checkedMs < nowMs + GROWTH_MS;
        }

        private boolean continuesWith(Range next) {
            return segment == next.segment && end == next.start && Math.abs(next.checkedMs - checkedMs) < GROWTH_MS;
        }
    }

    private final List<Range> ranges = new ArrayList<>(1);

    /** Notes whole batches that passed their check at the given time. */
    void add(LogSegment segment, long position, ByteBuffer batches, long checkedMs) {
        long start = position;
        long end = position;
        for (int at = batches.position(); batches.limit() - at >= RecordBatch.HEADER_BYTES; ) {
            RecordBatch batch = RecordBatch.at(batches, at);
            int bytes = batch.sizeInBytes();
            if (bytes < RecordBatch.HEADER_BYTES || bytes > batches.limit() - at) {
                break;
            }
            if (batch.control() || batch.recordsCount() == 0) {
                add(new Range(segment, start, end, checkedMs));
                start = end + bytes;
            }
            at += bytes;
            end += bytes;
        }
        add(new Range(segment, start, end, checkedMs));
    }

    private synchronized void add(Range next) {
        if (next.bytes() == 0) {
            return;
        }
        for (int i = ranges.size() - 1; i >= 0; i--) {
            Range earlier = ranges.get(i);
            if (earlier.continuesWith(next)) {
                long checkedMs = Math.min(earlier.checkedMs, next.checkedMs);
                ranges.set(i, new Range(next.segment, earlier.start, next.end, checkedMs));
                return;
            }
        }
        ranges.removeIf(range -> range.bytes() < BYTES_MIN || range.checkedMs <= next.checkedMs - VALID_MS);
        if (ranges.size() == RANGES_MAX) {
            ranges.remove(0);
        }
        ranges.add(next);
    }

    /** Returns the valid range that reaches furthest from the position. */
    synchronized @Nullable Range find(LogSegment segment, long position, long nowMs) {
        return ranges.stream()
                .filter(range -> range.segment == segment && range.start <= position && position < range.end)
                .filter(range -> range.isValidAt(nowMs))
                .max(Comparator.comparingLong(Range::end))
                .orElse(null);
    }
}
