package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A new file that is created when it is first changed, and whose name becomes durable with its first sync. It is empty until then. Thread-safe. */
final class LateFile implements StorageFile {
    private final StorageFiles files;
    private final Path directory;
    private final Path path;
    private volatile @Nullable StorageFile file;
    private volatile boolean named;
    private boolean closed;

    LateFile(StorageFiles files, Path directory, Path path) {
        this.files = files;
        this.directory = directory;
        this.path = path;
    }

    private synchronized StorageFile created() throws IOException {
        StorageFile present = file;
        if (present == null) {
            if (closed) {
                throw new ClosedChannelException();
            }
            present = files.open(path);
            file = present;
        }
        return present;
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
        StorageFile present = file;
        return present == null ? 0 : present.read(dst, position);
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
        created().write(src, position);
    }

    @Override
    public void force() throws IOException {
        created().force();
        if (!named) {
            files.syncDirectory(directory);
            named = true;
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        created().truncate(size);
    }

    @Override
    public @Nullable FileChannel openForSending(long unchangedSinceMs) throws IOException {
        StorageFile present = file;
        return present == null ? null : present.openForSending(unchangedSinceMs);
    }

    @Override
    public long size() throws IOException {
        StorageFile present = file;
        return present == null ? 0 : present.size();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        StorageFile present = file;
        if (present != null) {
            present.close();
        }
    }
}
