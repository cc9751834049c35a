package io.gq.core.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** A file system. Safe for use by many threads. */
public interface StorageFiles {

    /** Opens a file for reading and writing, creating it empty where it does not exist. */
    StorageFile open(Path path) throws IOException;

    /**
     * Opens a file that exists, only to read it, as it lies on the disk: past the page cache, where the file system lets one, so that
     * nothing readers need is pushed out and rot under cached pages is seen. Made for large reads by one thread.
     */
    default StorageFile openUncached(Path path) throws IOException {
        if (!exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return open(path);
    }

    /** Opens an existing file whose size will not change. Where the file system allows it, writing to it takes no system call. */
    default StorageFile openMapped(Path path) throws IOException {
        return open(path);
    }

    /**
     * Reads a small file.
     *
     * @throws NoSuchFileException if it does not exist
     */
    default byte[] readAll(Path path) throws IOException {
        try (StorageFile file = openUncached(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            return bytes.array();
        }
    }

    boolean exists(Path path);

    default boolean isDirectory(Path path) {
        try {
            list(path);
            return exists(path);
        } catch (IOException e) {
            return false;
        }
    }

    /** When the file was last written, by the wall clock of this machine as it was then, or as whoever copied the file says. */
    long modifiedMs(Path path) throws IOException;

    /** File names (last parts, not whole paths) in a directory, sorted; empty where it does not exist. */
    List<Path> list(Path directory) throws IOException;

    /** Makes a directory and those above it, durably; does nothing where it exists. */
    void createDirectories(Path directory) throws IOException;

    /** Makes a directory unless it exists. Its parent must exist. Durable after {@link #syncDirectory} of the parent. */
    default void createDirectory(Path directory) throws IOException {
        createDirectories(directory);
    }

    /**
     * Gives a file a second name, which must not exist. Durable after {@link #syncDirectory}.
     *
     * @throws UnsupportedOperationException if the file system has no hard links
     */
    default void link(Path file, Path name) throws IOException {
        throw new UnsupportedOperationException("hard links");
    }

    /** Deletes a file or an empty directory; does nothing where it does not exist. */
    void delete(Path path) throws IOException;

    /** Replaces {@code to} by {@code from} atomically. Durable after {@link #syncDirectory}. */
    void rename(Path from, Path to) throws IOException;

    /** Makes creations, deletions and renames in the directory durable. */
    void syncDirectory(Path directory) throws IOException;
}
