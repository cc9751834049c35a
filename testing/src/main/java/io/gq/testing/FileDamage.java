package io.gq.testing;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ways in which a disk damages a file at rest. */
public enum FileDamage {
    /** One bit at the position is flipped. */
    FLIP,
    /** The file reads as zeros from the position on. */
    ZERO_END,
    /** The file ends at the position. */
    CUT,
    /** The file is missing. */
    DELETE;

    /** Flips a bit in the last byte that is not zero. In a Raft log, that byte belongs to the checksum of the last entry. */
    public static void flipLastByte(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int last = bytes.length - 1;
            while (bytes[last] == 0) {
                last--;
            }
            bytes[last] ^= (byte) (bytes[last] == 1 ? 2 : 1);
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param position below the file's size */
    public void apply(StorageFiles files, Path path, int position) throws IOException {
        try (StorageFile file = files.open(path)) {
            switch (this) {
                case FLIP -> {
                    ByteBuffer one = ByteBuffer.allocate(1);
                    file.read(one, position);
                    file.write(
                            one.put(0, (byte) (one.get(0) ^ (1 << (position % 8))))
                                    .rewind(),
                            position);
                }
                case ZERO_END -> file.write(ByteBuffer.allocate(Math.toIntExact(file.size()) - position), position);
                case CUT -> file.truncate(position);
                case DELETE -> files.delete(path);
            }
        }
    }
}
