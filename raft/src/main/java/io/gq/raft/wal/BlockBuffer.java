package io.gq.raft.wal;

import java.nio.ByteBuffer;

/** Reuses one buffer outside the heap, which a file can write without another copy. Not thread-safe. */
final class BlockBuffer {

    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** Returns a buffer with that many bytes of any content remaining. It is valid until the next call. */
    ByteBuffer take(int bytes) {
        if (bytes > buffer.capacity()) {
            buffer = ByteBuffer.allocateDirect(2 * Integer.highestOneBit(bytes));
        }
        return buffer.clear().limit(bytes);
    }
}
