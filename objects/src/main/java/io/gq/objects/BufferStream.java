package io.gq.objects;

import java.io.InputStream;
import java.nio.ByteBuffer;

/** Consumes a buffer. The SDK's own request bodies would copy it first. */
final class BufferStream extends InputStream {

    private final ByteBuffer buffer;

    BufferStream(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    @Override
    public int read() {
        return buffer.hasRemaining() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count == 0 && length > 0 ? -1 : count;
    }
}
