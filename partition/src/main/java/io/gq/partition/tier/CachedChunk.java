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

/** A chunk on the heap and later in the {@link CacheFile}, with a sparse index of its batches. Thread-safe. */
final class CachedChunk {

    private static final int MARK_DISTANCE_BYTES = 16 << 10;

    private final CacheFile file;
    private final long[] offsets;

    /** Those of the batches in {@link #offsets}, and then the end of the chunk. */
    private final int[] positions;

    private final boolean prefetched;
    private final AtomicInteger readAhead;

    /** How far the chunk has been read without a gap. */
    private final AtomicInteger readBytes = new AtomicInteger();

    private volatile @Nullable ByteBuffer onHeap;
    private volatile long filePosition = -1;

    /**
     * @param prefetched whether it was loaded ahead of a sequential reader
     * @param readAhead how many chunks to load once a reader has reached this one
     */
    CachedChunk(CacheFile file, ByteBuffer batches, boolean prefetched, int readAhead) {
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
        this.file = file;
        this.offsets = offsets.build().toArray();
        this.positions = positions.add(position).build().toArray();
        this.prefetched = prefetched;
        this.readAhead = new AtomicInteger(readAhead);
        this.onHeap = batches;
    }

    int bytes() {
        return positions[offsets.length];
    }

    boolean isPresent() {
        return onHeap != null || (filePosition >= 0 && file.holds(filePosition));
    }

    /** Whether the sequential reader for which it was loaded has passed it. */
    boolean isReplayed() {
        return prefetched && readBytes.get() == bytes();
    }

    /** Copies the chunk to the file, unless it is replayed. */
    void spill() throws IOException {
        ByteBuffer batches = onHeap;
        if (batches != null && !isReplayed()) {
            filePosition = file.append(batches);
            // It was loaded earlier than the heap allows, so its reader has to share the heap with others.
            readAhead.updateAndGet(chunks -> (chunks + 1) / 2);
        }
    }

    void leaveHeap() {
        onHeap = null;
    }

    /** Returns 0 to all but the first caller. */
    int claimReadAhead() {
        return readAhead.getAndSet(0);
    }

    /**
     * Reads whole batches, starting with the one that contains the offset.
     *
     * @param bytesMax does not limit the first batch, and neither does {@code toOffset}
     * @return null if the copy was evicted or is corrupt
     */
    @Nullable
    ByteBuffer read(long offset, long toOffset, int bytesMax) throws IOException {
        int found = Arrays.binarySearch(offsets, offset);
        int mark = found >= 0 ? found : -found - 2;
        int end = (int) Math.min(bytes(), (long) positions[mark + 1] + bytesMax);
        int start = positions[mark];
        ByteBuffer shared = onHeap;
        ByteBuffer bytes = shared != null
                ? shared.slice(start, end - start)
                : filePosition < 0 ? null : file.read(filePosition + start, end - start);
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
            if (size < RecordBatch.HEADER_BYTES
                    || batch.baseOffset() != next
                    || (shared == null && batch.computeCrc() != batch.crc())) {
                return null;
            }
            next = batch.nextOffset();
            to += size;
            from = next <= offset ? to : from;
        }
        if (to <= from) {
            return null;
        }
        countRead(start + from, start + to);
        ByteBuffer batches = bytes.slice(from, to - from);
        // The caller may change the result, and may hold it for longer than the request's array is accounted for.
        return shared == null
                ? batches
                : ByteBuffer.allocate(to - from).put(batches).flip();
    }

    private void countRead(int from, int to) {
        readBytes.updateAndGet(read -> from <= read ? Math.max(read, to) : read);
    }
}
