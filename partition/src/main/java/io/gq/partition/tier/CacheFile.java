package io.gq.partition.tier;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file of bounded size that is overwritten in a circle, so that the oldest content is evicted without any file being created or deleted.
 * Positions grow forever. Its content does not outlive the process. Thread-safe.
 */
final class CacheFile implements Closeable {

    /** The kernel would otherwise write the file back in one burst, and every sync on that disk would wait for it. */
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    private final StorageFiles files;
    private final Path path;
    private final long capacity;

    private volatile @Nullable StorageFile file;
    private volatile long end;
    private long syncedEnd; // guarded by this
    private boolean closed; // guarded by this

    /** Deletes what an earlier process has left. The file is created by the first append. */
    CacheFile(StorageFiles files, Path path, long capacity) throws IOException {
        this.files = files;
        this.path = path;
        this.capacity = capacity;
        files.delete(path);
    }

    long capacity() {
        return capacity;
    }

    /** Returns the position of the bytes. */
    synchronized long append(ByteBuffer bytes) throws IOException {
        if (closed || bytes.remaining() > capacity) {
            throw new IOException(path + (closed ? " is closed" : " is too small for " + bytes.remaining() + " bytes"));
        }
        StorageFile open = file;
        if (open == null) {
            open = files.open(path);
            file = open;
        }
        long untilWrap = capacity - end % capacity;
        long position = bytes.remaining() <= untilWrap ? end : end + untilWrap;
        end = position + bytes.remaining(); // first, so that a reader notices that it was overwritten
        open.write(bytes.duplicate(), position % capacity);
        if (end - syncedEnd >= UNSYNCED_BYTES_MAX) {
            syncedEnd = Long.MAX_VALUE; // a file is never synced again after a failure
            open.force();
            syncedEnd = end;
        }
        return position;
    }

    boolean holds(long position) {
        return end - position <= capacity;
    }

    /** Returns null if the bytes were overwritten or lost. */
    @Nullable
    ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        Objects.requireNonNull(file).read(bytes, position % capacity);
        return !bytes.hasRemaining() && holds(position) ? bytes.flip() : null;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        StorageFile open = file;
        if (open != null) {
            open.close();
            files.delete(path);
        }
    }
}
