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
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        try (StorageFile file = files.open(temporary)) {
            file.truncate(0);
            file.write(content.duplicate(), 0);
            file.force();
        }
        files.rename(temporary, path);
        files.syncDirectory(Directories.parent(path));
    }
}
