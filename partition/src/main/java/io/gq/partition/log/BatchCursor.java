package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import io.gq.core.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * Walks the batches of a segment from the start of an entry. A batch's checksum does not cover its base offset, so each must continue the
 * offsets of the entry's index row, which has a checksum of its own. Not thread-safe.
 */
final class BatchCursor {

    private static final int WINDOW_BYTES = 16 << 10;

    private final LogSegment segment;
    private final StorageFile file;
    private final long end;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long position;
    private long offset;

    /** @param end the position at which the last batch ends */
    BatchCursor(LogSegment segment, EntryRow first, long end) throws IOException {
        this.segment = segment;
        this.file = segment.file();
        this.position = first.position();
        this.offset = first.baseOffset();
        this.end = end;
        windowStart = position;
    }

    boolean atEnd() {
        return position >= end;
    }

    long position() {
        return position;
    }

    /** The base offset of the batch at the position. */
    long offset() {
        return offset;
    }

    /** The header of the batch at the position; its records may lie outside the view. */
    RecordBatch header() throws IOException {
        long at = position - windowStart;
        if (at + RecordBatch.HEADER_BYTES > window.limit()) {
            growWindow();
            file.read(window.clear(), position);
            window.flip();
            windowStart = position;
            at = 0;
            if (window.limit() < RecordBatch.HEADER_BYTES) {
                throw new DamagedLogException("segment " + segment + ": batch header at " + position + " is cut off");
            }
        }
        RecordBatch header = RecordBatch.at(window, (int) at);
        checkFrame(header);
        return header;
    }

    /** Most reads start at an entry's first batch and need only that header. A window pays off only while the batches are small. */
    private void growWindow() {
        boolean small = window.hasRemaining() && position - windowStart < WINDOW_BYTES / 4;
        int bytes = (int) Math.max(RecordBatch.HEADER_BYTES, small ? Math.min(WINDOW_BYTES, end - position) : 0);
        if (bytes > window.capacity()) {
            window = ByteBuffer.allocate(bytes);
        }
    }

    void advance() throws IOException {
        pass(header());
    }

    /** Advances to the batch that contains the offset. */
    void seek(long wanted) throws IOException {
        while (header().nextOffset() <= wanted) {
            advance();
        }
    }

    private void pass(RecordBatch batch) {
        position += batch.sizeInBytes();
        offset = batch.nextOffset();
    }

    /**
     * Reads the whole batches that start below an offset, and advances past them.
     *
     * @param bytesMax does not limit the first batch
     */
    ByteBuffer read(long toOffset, int bytesMax, boolean checkCrc, IntFunction<ByteBuffer> buffers) throws IOException {
        ByteBuffer bytes = buffers.apply((int) Math.min(end - position, Math.max(bytesMax, header().sizeInBytes())));
        file.read(bytes, position);
        bytes.flip();
        int at = 0;
        while (offset < toOffset && bytes.limit() - at >= RecordBatch.HEADER_BYTES) {
            RecordBatch batch = RecordBatch.at(bytes, at);
            checkFrame(batch);
            if (batch.sizeInBytes() > bytes.limit() - at) {
                break;
            }
            if (checkCrc && batch.computeCrc() != batch.crc()) {
                throw damaged(segment, position, "checksum is wrong");
            }
            at += batch.sizeInBytes();
            pass(batch);
        }
        if (at == 0 && offset < toOffset) {
            throw damaged(segment, position, "the file is truncated");
        }
        return bytes.limit(at);
    }

    /** The whole batch at the position, its CRC checked. */
    ByteBuffer bytes() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(header().sizeInBytes());
        file.read(bytes, position);
        bytes.flip();
        RecordBatch batch = RecordBatch.at(bytes, 0);
        if (bytes.limit() < bytes.capacity() || batch.computeCrc() != batch.crc()) {
            throw damaged(segment, position, "checksum is wrong");
        }
        return bytes;
    }

    private void checkFrame(RecordBatch header) throws DamagedLogException {
        int bytes = header.sizeInBytes();
        if (header.magic() != RecordBatch.MAGIC || bytes < RecordBatch.HEADER_BYTES || position + bytes > end) {
            throw damaged(
                    segment,
                    position,
                    "magic " + header.magic() + ", bytes " + bytes + " (expected: 2, within " + (end - position) + ")");
        }
        if (header.baseOffset() != offset) {
            throw damaged(segment, position, "base offset " + header.baseOffset() + " (expected: " + offset + ")");
        }
    }

    static DamagedLogException damaged(LogSegment segment, long position, String what) {
        return new DamagedLogException("segment " + segment + ": batch at " + position + ": " + what);
    }
}
