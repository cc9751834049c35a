package io.gq.partition.tier;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A chunk in the {@link CacheFile}, with a sparse index of its batches. Thread-safe. */
final class CachedChunk {

    private static final int MARK_DISTANCE_BYTES = 16 << 10;

    private final CacheFile file;
    private final long start;
    private final long[] offsets;

    /** Those of the batches in {@link #offsets}, and then the end of the chunk. */
    private final int[] positions;

    private final AtomicInteger readAhead;

    private CachedChunk(CacheFile file, long start, long[] offsets, int[] positions, int readAhead) {
        this.file = file;
        this.start = start;
        this.offsets = offsets;
        this.positions = positions;
        this.readAhead = new AtomicInteger(readAhead);
    }

    /** @param readAhead how many chunks to load once a reader has reached this one */
    static CachedChunk store(CacheFile file, ByteBuffer batches, int readAhead) throws IOException {
        LongStream.Builder offsets = LongStream.builder();
        IntStream.Builder positions = IntStream.builder();
        int position = 0;
        int nextMark = 0;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            if (position >= nextMark) {
                offsets.add(batch.baseOffset());
                positions.add(position);
                nextMark = position + MARK_DISTANCE_BYTES;
            }
            position += batch.sizeInBytes();
        }
        return new CachedChunk(
                file,
                file.append(batches),
                offsets.build().toArray(),
                positions.add(position).build().toArray(),
                readAhead);
    }

    boolean isPresent() {
        return file.holds(start);
    }

    /** Returns 0 to all but the first caller. */
    int claimReadAhead() {
        return readAhead.getAndSet(0);
    }

    /**
     * Reads whole batches, starting with the one that contains the offset.
     *
     * @param bytesMax does not limit the first batch, and neither does {@code toOffset}
     * @return null if the copy was overwritten or is corrupt
     */
    @Nullable
    ByteBuffer read(long offset, long toOffset, int bytesMax) throws IOException {
        int found = Arrays.binarySearch(offsets, offset);
        int mark = found >= 0 ? found : -found - 2;
        int end = (int) Math.min(positions[offsets.length], (long) positions[mark + 1] + bytesMax);
        ByteBuffer bytes = file.read(start + positions[mark], end - positions[mark]);
        if (bytes == null) {
            return null;
        }
        int from = 0;
        int to = 0;
        for (long next = offsets[mark]; bytes.limit() - to >= RecordBatch.HEADER_BYTES; ) {
            RecordBatch batch = RecordBatch.at(bytes, to);
            int size = batch.sizeInBytes();
            if (size > bytes.limit() - to || (to > from && (to - from + size > bytesMax || next >= toOffset))) {
                break;
            }
            if (size < RecordBatch.HEADER_BYTES || batch.baseOffset() != next || batch.computeCrc() != batch.crc()) {
                return null;
            }
            next = batch.nextOffset();
            to += size;
            from = next <= offset ? to : from;
        }
        return to > from ? bytes.slice(from, to - from) : null;
    }
}
