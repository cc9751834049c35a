package io.gq.raft.disk;

import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** What one does to whole directories, durably. */
public final class Directories {

    private Directories() {}

    /** Deletes a directory with all that is in it; nothing happens where it is not there. */
    public static void delete(StorageFiles files, Path directory) throws IOException {
        if (files.exists(directory)) {
            deleteTree(files, directory);
            files.syncDirectory(parent(directory));
        }
    }

    /** Tries the deletion first, so that it never follows a symbolic link. */
    private static void deleteTree(StorageFiles files, Path path) throws IOException {
        try {
            files.delete(path);
        } catch (DirectoryNotEmptyException e) {
            for (Path name : files.list(path)) {
                deleteTree(files, path.resolve(name));
            }
            files.delete(path);
        }
    }

    /** Whether it is a file, or anything but directories is stored below it. */
    public static boolean holdsFiles(StorageFiles files, Path path) throws IOException {
        if (!files.isDirectory(path)) {
            return files.exists(path);
        }
        for (Path name : files.list(path)) {
            if (holdsFiles(files, path.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the sorted paths in a directory, which must exist. */
    public static List<Path> list(StorageFiles files, Path directory) {
        try {
            List<Path> names = files.list(directory);
            if (names.isEmpty() && !files.exists(directory)) {
                throw new NoSuchFileException(directory.toString());
            }
            return names.stream().map(directory::resolve).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Path parent(Path file) {
        Path parent = file.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("path: " + file + " (expected: inside a directory)");
        }
        return parent;
    }
}
