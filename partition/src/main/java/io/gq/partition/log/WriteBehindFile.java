package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A file that collects small appends in memory and writes them together. Reads through this object see them at once; other handles and
 * later processes only after {@link #flush} or {@link #force}. Closing discards them. One thread writes, and any thread may do the rest.
 */
final class WriteBehindFile implements StorageFile {

    private static final byte[] EMPTY = new byte[0];

    private final StorageFile file;
    private final int bufferBytesMax;

    private byte[] buffer = EMPTY;
    private int bufferedBytes;
    private long bufferPosition;

    WriteBehindFile(StorageFile file, int bufferBytesMax) {
        this.file = file;
        this.bufferBytesMax = bufferBytesMax;
    }

    /** As {@link #write}, at or beyond the end of what has been written. */
    synchronized void append(ByteBuffer src, long position) throws IOException {
        int length = src.remaining();
        if (position != bufferPosition + bufferedBytes || length > bufferBytesMax - bufferedBytes) {
            writeBuffer();
            bufferPosition = position;
        }
        if (length > bufferBytesMax / 2 && bufferedBytes == 0) {
            file.write(src, position);
            return;
        }
        if (bufferedBytes + length > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(bufferBytesMax, 2 * (bufferedBytes + length)));
        }
        src.get(buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    /** Hands the collected bytes to the operating system and frees their memory. After a failure they remain readable. */
    synchronized void flush() throws IOException {
        writeBuffer();
        buffer = EMPTY;
    }

    private void writeBuffer() throws IOException {
        if (bufferedBytes > 0) {
            file.write(ByteBuffer.wrap(buffer, 0, bufferedBytes), bufferPosition);
            bufferPosition += bufferedBytes;
            bufferedBytes = 0;
        }
    }

    /** Reads the disk without holding the monitor, so that a slow read does not delay the writer. */
    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
        int start = dst.position();
        int stored = dst.remaining();
        int buffered = 0;
        synchronized (this) {
            if (bufferedBytes > 0 && position + stored > bufferPosition) {
                stored = (int) Math.max(0, bufferPosition - position);
                int skipped = (int) Math.min(bufferedBytes, position + stored - bufferPosition);
                buffered = Math.min(bufferedBytes - skipped, dst.remaining() - stored);
                dst.put(start + stored, buffer, skipped, buffered);
            }
        }
        int read = stored == 0 ? 0 : file.read(dst.slice(start, stored), position);
        int total = read < stored ? read : stored + buffered;
        dst.position(start + total);
        return total;
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
        flush();
        file.write(src, position);
    }

    @Override
    public void force() throws IOException {
        flush();
        file.force();
    }

    @Override
    public void truncate(long size) throws IOException {
        flush();
        file.truncate(size);
    }

    @Override
    public long size() throws IOException {
        long bufferEnd;
        synchronized (this) {
            bufferEnd = bufferedBytes == 0 ? 0 : bufferPosition + bufferedBytes;
        }
        return Math.max(bufferEnd, file.size());
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            buffer = EMPTY;
            bufferedBytes = 0;
        }
        file.close();
    }
}
