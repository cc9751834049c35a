package io.gq.raft;

import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Real files, and beside each what a disk would have of it: only what was written here and then forced. A force that fails drops what it
 * should have brought there, and the next one succeeds, as on Linux.
 */
final class SyncedFiles implements StorageFiles {

    private final StorageFiles files = new NioStorageFiles();
    private final Map<Path, byte[]> disk = new ConcurrentHashMap<>();
    final AtomicBoolean failNextForce = new AtomicBoolean();
    volatile Predicate<Path> undeletable = path -> false;

    /** The disk has the file as it is now. */
    void synced(Path path) throws IOException {
        disk.put(path, Files.readAllBytes(path));
    }

    /** The machine goes down and comes back: the file is what the disk has of it. */
    void losePower(Path path) throws IOException {
        Files.write(path, disk.get(path));
    }

    @Override
    public StorageFile open(Path path) throws IOException {
        return new SyncedFile(path, files.open(path));
    }

    @Override
    public boolean exists(Path path) {
        return files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return files.isDirectory(path);
    }

    @Override
    public long modifiedMs(Path path) throws IOException {
        return files.modifiedMs(path);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        files.createDirectories(directory);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        files.createDirectory(directory);
    }

    @Override
    public void link(Path file, Path name) throws IOException {
        files.link(file, name);
    }

    @Override
    public void delete(Path path) throws IOException {
        if (undeletable.test(path)) {
            throw new IOException(path + ": delete: Input/output error");
        }
        files.delete(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        files.syncDirectory(directory);
    }

    private final class SyncedFile implements StorageFile {

        private final Path path;
        private final StorageFile file;
        private byte[] written;

        SyncedFile(Path path, StorageFile file) {
            this.path = path;
            this.file = file;
            this.written = disk.getOrDefault(path, new byte[0]);
        }

        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            return file.read(dst, position);
        }

        @Override
        public void write(ByteBuffer src, long position) throws IOException {
            int end = Math.toIntExact(position) + src.remaining();
            written = Arrays.copyOf(written, Math.max(written.length, end));
            src.duplicate().get(written, Math.toIntExact(position), src.remaining());
            file.write(src, position);
        }

        @Override
        public void force() throws IOException {
            if (failNextForce.compareAndSet(true, false)) {
                written = disk.getOrDefault(path, new byte[0]);
                throw new IOException(path + ": force: Input/output error");
            }
            file.force();
            disk.put(path, written.clone());
        }

        @Override
        public void truncate(long size) throws IOException {
            written = Arrays.copyOf(written, Math.toIntExact(size));
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
