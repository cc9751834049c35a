package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Provides what a read needs to return its batches. The provider releases it, also if the read fails or does not use it. */
@FunctionalInterface
public interface ReadSpace {

    /** Returns an empty buffer with exactly that many bytes remaining. */
    ByteBuffer buffer(int bytes);

    /** Returns null unless the reader accepts batches that stay in their file. */
    default @Nullable OpenFiles files() {
        return null;
    }

    /** Keeps files open for the reader. */
    interface OpenFiles {

        long nowMs();

        /** The reader prefers a copy to a range that is shorter than both this and that copy. */
        int bytesMin();

        /** As {@link StorageFile#openForSending}, but also returns null instead of failing. */
        @Nullable
        FileChannel open(StorageFile file, long unchangedSinceMs);
    }
}
