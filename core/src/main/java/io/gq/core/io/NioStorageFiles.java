package io.gq.core.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file system of this machine. Reading threads may be interrupted, and stay so; threads that write, force or truncate must not be:
 * an interrupt would close the file for all writers.
 */
public final class NioStorageFiles implements StorageFiles {

    /**
     * Of an array that is read at a time: the JDK copies it by way of memory outside the heap, and the thread keeps as much as it
     * ever needed.
     */
    private static final int READ_SLICE_BYTES = 64 << 10;

    /** Few threads write, and the page cache takes larger writes with a fifth less CPU time. */
    private static final int WRITE_SLICE_BYTES = 256 << 10;

    @Override
    public StorageFile open(Path path) throws IOException {
        return new NioStorageFile(
                path,
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
    }

    @Override
    public StorageFile openUncached(Path path) throws IOException {
        return UncachedFile.open(path);
    }

    @Override
    public StorageFile openMapped(Path path) throws IOException {
        return MappedFile.open(path);
    }

    @Override
    public byte[] readAll(Path path) throws IOException {
        return Files.readAllBytes(path);
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public long modifiedMs(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toMillis();
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(Path::getFileName).sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null) {
            throw new NotDirectoryException(directory.toString());
        }
        createDirectories(parent);
        Files.createDirectories(directory);
        syncDirectory(parent);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
    }

    @Override
    public void link(Path file, Path name) throws IOException {
        Files.createLink(name, file);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @FunctionalInterface
    private interface Reading {
        long on(FileChannel from) throws IOException;
    }

    @FunctionalInterface
    private interface Transfer {
        long run() throws IOException;
    }

    /** Runs with a buffer whose limit lets no more than a slice through. */
    private static long sliced(ByteBuffer buffer, int sliceBytes, Transfer transfer) throws IOException {
        int limit = buffer.limit();
        if (!buffer.isDirect()) {
            buffer.limit(Math.min(limit, buffer.position() + sliceBytes));
        }
        try {
            return transfer.run();
        } finally {
            buffer.limit(limit);
        }
    }

    /** Channels used by position only: one for all writers, one for all readers. */
    private static final class NioStorageFile implements StorageFile {

        private final Path path;
        private final FileChannel channel;
        private final FileChanges changes;
        private volatile FileChannel reads;
        private boolean closed;

        NioStorageFile(Path path, FileChannel channel) throws IOException {
            this.path = path;
            this.channel = channel;
            this.changes = new FileChanges(path);
            this.reads = FileChannel.open(path, StandardOpenOption.READ);
        }

        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            int start = dst.position();
            try {
                while (dst.hasRemaining()
                        && sliced(
                                        dst,
                                        READ_SLICE_BYTES,
                                        () -> reading(from -> from.read(dst, position + dst.position() - start)))
                                >= 0) {
                    // until it is full or the file ends
                }
            } catch (IOException e) {
                String place = path + ": read at " + (position + dst.position() - start);
                throw new UnreadableFileException(place + ": " + e, e);
            }
            return dst.position() - start;
        }

        /** An interrupt of this thread, or of another one that reads, closes a channel for everyone: then it is opened again. */
        private long reading(Reading action) throws IOException {
            boolean interrupted = false;
            try {
                while (true) {
                    FileChannel from = reads;
                    try {
                        return action.on(from);
                    } catch (ClosedChannelException e) {
                        interrupted |= Thread.interrupted();
                        openAgain(from);
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private synchronized void openAgain(FileChannel broken) throws IOException {
            if (closed) {
                throw new ClosedChannelException();
            }
            if (reads == broken) {
                reads = FileChannel.open(path, StandardOpenOption.READ);
            }
        }

        @Override
        public void write(ByteBuffer src, long position) throws IOException {
            long at = position;
            changes.begin();
            try {
                while (src.hasRemaining()) {
                    long from = at;
                    at += sliced(src, WRITE_SLICE_BYTES, () -> channel.write(src, from));
                }
            } catch (IOException e) {
                throw failed("write at " + at, e);
            } finally {
                changes.end();
            }
        }

        @Override
        public void force() throws IOException {
            try {
                channel.force(false);
            } catch (IOException e) {
                throw failed("force", e);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            changes.begin();
            try {
                long present = channel.size();
                if (size < present) {
                    channel.truncate(size);
                } else if (size > present) {
                    channel.write(ByteBuffer.wrap(new byte[1]), size - 1);
                }
            } catch (IOException e) {
                throw failed("truncate to " + size, e);
            } finally {
                changes.end();
            }
        }

        @Override
        public @Nullable FileChannel openForSending(long unchangedSinceMs) throws IOException {
            if (changes.foreignChangeMs() >= unchangedSinceMs) {
                return null;
            }
            FileChannel opened = FileChannel.open(path, StandardOpenOption.READ);
            if (!channel.isOpen()) { // the name may lead to another file by now
                opened.close();
                throw new ClosedChannelException();
            }
            return opened;
        }

        @Override
        public long size() throws IOException {
            try {
                return reading(FileChannel::size);
            } catch (IOException e) {
                throw failed("size", e);
            }
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            reads.close();
            channel.close();
        }

        @Override
        public String toString() {
            return path.toString();
        }

        private IOException failed(String what, IOException cause) {
            return new IOException(path + ": " + what + ": " + cause, cause);
        }
    }
}
