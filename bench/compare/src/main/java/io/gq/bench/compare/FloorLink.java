package io.gq.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** A non-blocking connection of a {@link FloorNode}. A frame is a kind (int8), a length (int32) and a body. */
final class FloorLink {

    interface Receiver {
        /** @param body valid during the call */
        void frame(byte kind, ByteBuffer body);
    }

    static final byte RECORD = 1;
    static final byte COPY = 2;

    /** Acknowledges the oldest record or copy on the connection that is not acknowledged yet. */
    static final byte SYNCED = 3;

    static final int HEADER_BYTES = 1 + Integer.BYTES;
    static final int BUFFER_BYTES = 128 << 10;
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private ByteBuffer out = ByteBuffer.allocateDirect(1 << 10);
    private long synced;

    FloorLink(SocketChannel channel, Selector selector) throws IOException {
        this.channel = channel;
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
    }

    /** How many SYNCED frames have arrived. */
    long synced() {
        return synced;
    }

    void read(Receiver receiver) {
        try {
            if (channel.read(in) < 0) {
                close();
            }
        } catch (IOException reset) {
            close();
        }
        in.flip();
        while (in.remaining() >= HEADER_BYTES && in.remaining() >= HEADER_BYTES + in.getInt(in.position() + 1)) {
            byte kind = in.get();
            int length = in.getInt();
            if (kind == SYNCED) {
                synced++;
            } else {
                receiver.frame(kind, in.slice(in.position(), length));
            }
            in.position(in.position() + length);
        }
        in.compact();
    }

    void write(byte kind, ByteBuffer body) {
        int bytes = HEADER_BYTES + body.remaining();
        if (out.remaining() < bytes) {
            out = ByteBuffer.allocateDirect(2 * (out.position() + bytes)).put(out.flip());
        }
        out.put(kind).putInt(body.remaining()).put(body.duplicate());
    }

    /** Returns whether nothing is left to send. */
    boolean flush() {
        try {
            channel.write(out.flip());
            return out.compact().position() == 0;
        } catch (IOException closed) {
            out.clear();
            return true;
        }
    }

    private void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
