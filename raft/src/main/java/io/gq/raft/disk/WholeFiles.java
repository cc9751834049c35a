package io.gq.raft.disk;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Reads and replaces files that fit in memory. */
public final class WholeFiles {
    private WholeFiles() {}

    public static ByteBuffer read(StorageFiles files, Path path) throws IOException {
        try (StorageFile file = files.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            return bytes.flip();
        }
    }

    /** Durable when it returns. After a failure or a crash, the file has either its old or its new content. */
    public static void replace(StorageFiles files, Path path, ByteBuffer content) throws IOException {
        rewrite(files, path, content);
        files.syncDirectory(Directories.parent(path));
    }

    /** As {@link #replace}, but after a crash the old content may still be there until the directory is synced. */
    public static void rewrite(StorageFiles files, Path path, ByteBuffer content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        write(files, temporary, content);
        files.rename(temporary, path);
    }

    /** Writes and syncs a file in place; a crash may leave part of it. */
    public static void write(StorageFiles files, Path path, ByteBuffer content) throws IOException {
        try (StorageFile file = files.open(path)) {
            file.truncate(0);
            file.write(content.duplicate(), 0);
            file.force();
        }
    }
}
