package io.gq.partition.log;

import io.gq.core.io.FileRange;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Batches that a read leaves in their file. */
record InPlaceRead(FileRange range, long nextOffset) {

    /**
     * Finds the whole batches from a position on, by their index and the headers of their last entry.
     *
     * @param position of a batch
     * @param toOffset no batch ends above it
     * @return null if too few of them are {@linkplain CheckedRanges checked} and in the file, or if the file is not available
     */
    static @Nullable InPlaceRead of(
            LogSegment segment,
            long position,
            long toOffset,
            int bytesMax,
            CheckedRanges checked,
            ReadSpace.OpenFiles files)
            throws IOException {
        CheckedRanges.Range range = checked.find(segment, position, files.nowMs());
        if (range == null) {
            return null;
        }
        int rows = segment.rows();
        long limit = Math.min(Math.min(range.end(), position + bytesMax), segment.bytesInFile());
        if (limit - position < CheckedRanges.BYTES_MIN) {
            return null;
        }
        BatchCursor end = new BatchCursor(segment, lastEntry(segment.index(), rows, limit, toOffset), segment.bytes());
        while (end.offset() < toOffset // an uncommitted entry can be cut at any time, and would then look corrupt
                && end.position() < limit
                && end.position() + end.header().sizeInBytes() <= limit
                && end.header().nextOffset() <= toOffset) {
            end.advance();
        }
        long bytes = end.position() - position;
        boolean copyHasMore = end.offset() < toOffset && limit < Math.min(position + bytesMax, segment.bytes());
        if (bytes < Math.max(CheckedRanges.BYTES_MIN, copyHasMore ? files.bytesMin() : 0)) {
            return null;
        }
        FileChannel file = files.open(segment.file(), range.checkedMs());
        return file == null ? null : new InPlaceRead(new FileRange(file, position, (int) bytes), end.offset());
    }

    /** Returns the first entry that passes either limit, or else the last of all. */
    private static EntryRow lastEntry(EntryIndex index, int rows, long position, long offset) throws IOException {
        EntryRow row = index.row(Math.min(rows - 1, index.firstEndingAfterPosition(position, rows)));
        return row.baseOffset() <= offset ? row : index.row(index.firstEndingAfter(offset, rows));
    }
}
