package io.gq.testing;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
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
