package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.Message;
import io.gq.amqp.service.Strand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes a connection's frames, with one write for all that its strand produces in a turn. Used in that strand. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the socket
final class FrameWriter {

    /** With more unwritten, the connection is sent no further messages. */
    private static final int DELIVERY_BYTES_MAX = 256 << 10;

    /** With more unwritten, the connection's commands wait. Deliveries alone stay below it, so acknowledgements are still read. */
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    private static final int CONTENT_HEADER_BYTES = 12;

    private final Channel socket;
    private final Strand strand;
    private final Runnable onDrained;
    private final Runnable flushSoon;
    private final long fullBytes;
    private int frameBytesMax = AMQP.FRAME_MIN_SIZE;
    private @Nullable ByteBuf buffer;
    private CompletableFuture<Boolean> written = new CompletableFuture<>();
    private long unwrittenBytes;
    private boolean wrote;
    private boolean muted;

    /** @param onDrained runs when {@link #acceptsDeliveries} or {@link #isFull} may have changed */
    FrameWriter(Channel socket, Strand strand, int messageBytesMax, Runnable onDrained) {
        this.socket = socket;
        this.strand = strand;
        this.onDrained = onDrained;
        this.flushSoon = strand.coalescing(this::flush);
        this.fullBytes = (long) RESPONSE_BYTES_MAX + messageBytesMax;
    }

    void limit(int bytes) {
        frameBytesMax = bytes;
    }

    boolean acceptsDeliveries() {
        return !muted && pendingBytes() < DELIVERY_BYTES_MAX;
    }

    boolean isFull() {
        return !muted && pendingBytes() > fullBytes;
    }

    private long pendingBytes() {
        return unwrittenBytes + (buffer == null ? 0 : buffer.readableBytes());
    }

    /** From now on, drops the frames of all channels but 0. */
    void mute() {
        muted = true;
    }

    void send(int channel, Method method) {
        if (muted && channel != 0) {
            return;
        }
        try {
            byte[] payload = method.toFrame(channel).getPayload();
            begin(AMQP.FRAME_METHOD, channel, payload.length)
                    .writeBytes(payload)
                    .writeByte(AMQP.FRAME_END);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The result completes in the strand, with whether the socket took the message. */
    CompletableFuture<Boolean> send(int channel, Method method, Message message) {
        if (muted) {
            return completedFuture(false);
        }
        send(channel, method);
        ByteBuffer properties = message.properties().bytes();
        ByteBuffer body = message.body();
        begin(AMQP.FRAME_HEADER, channel, CONTENT_HEADER_BYTES + properties.remaining())
                .writeShort(AMQImpl.Basic.INDEX)
                .writeShort(0)
                .writeLong(body.remaining())
                .writeBytes(properties)
                .writeByte(AMQP.FRAME_END);
        for (int from = body.position(); from < body.limit(); ) {
            int length = Math.min(body.limit() - from, frameBytesMax - Frame.OVERHEAD_BYTES);
            begin(AMQP.FRAME_BODY, channel, length)
                    .writeBytes(body.slice(from, length))
                    .writeByte(AMQP.FRAME_END);
            from += length;
        }
        return written;
    }

    void sendRaw(byte[] bytes) {
        buffer().writeBytes(bytes);
    }

    /** Sends a heartbeat unless something was sent since the last call. */
    void keepAlive() {
        if (!wrote && pendingBytes() == 0) {
            begin(AMQP.FRAME_HEARTBEAT, 0, 0).writeByte(AMQP.FRAME_END);
        }
        wrote = false;
    }

    void flushAndClose() {
        flush();
        socket.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private ByteBuf begin(int type, int channel, int length) {
        wrote = true;
        return buffer().writeByte(type).writeShort(channel).writeInt(length);
    }

    private ByteBuf buffer() {
        if (buffer == null) {
            buffer = socket.alloc().ioBuffer();
            flushSoon.run();
        }
        return buffer;
    }

    private void flush() {
        ByteBuf frames = buffer;
        if (frames == null) {
            return;
        }
        CompletableFuture<Boolean> done = written;
        int bytes = frames.readableBytes();
        buffer = null;
        written = new CompletableFuture<>();
        unwrittenBytes += bytes;
        socket.writeAndFlush(frames)
                .addListener(write -> strand.execute(() -> {
                    boolean wasBacklogged = pendingBytes() >= DELIVERY_BYTES_MAX;
                    unwrittenBytes -= bytes;
                    done.complete(write.isSuccess());
                    if (wasBacklogged) {
                        onDrained.run();
                    }
                }));
    }
}
