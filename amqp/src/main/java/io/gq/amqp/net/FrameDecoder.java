package io.gq.amqp.net;

import com.rabbitmq.client.AMQP;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Set;

/** Splits a client's bytes into frames. After a violation, it passes on an {@link AmqpException} and discards the rest. */
final class FrameDecoder extends ByteToMessageDecoder {

    static final int HEADER_BYTES = 8;

    /** Leaves room for a JWT, which the login carries. */
    private static final int HANDSHAKE_FRAME_BYTES_MAX = 64 << 10;

    private static final int LENGTH_AT = 3;
    private static final Set<Integer> TYPES =
            Set.of(AMQP.FRAME_METHOD, AMQP.FRAME_HEADER, AMQP.FRAME_BODY, AMQP.FRAME_HEARTBEAT);

    private volatile int frameBytesMax = HANDSHAKE_FRAME_BYTES_MAX;
    private boolean started;
    private boolean broken;

    void limit(int bytes) {
        frameBytesMax = bytes;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
        } else if (in.readableBytes() >= HEADER_BYTES) {
            if (started) {
                decodeFrame(in, out);
            } else {
                started = true;
                out.add(new Frame(Frame.PROTOCOL_HEADER, 0, read(in, HEADER_BYTES)));
            }
        }
    }

    private void decodeFrame(ByteBuf in, List<Object> out) {
        long length = in.getUnsignedInt(in.readerIndex() + LENGTH_AT);
        // Like RabbitMQ, this tolerates the clients that leave the overhead out of their limit.
        if (length > frameBytesMax) {
            fail(in, out, "frame_too_large: " + length + " bytes (expected: <= " + frameBytesMax + ")");
        } else if (!TYPES.contains((int) in.getUnsignedByte(in.readerIndex()))) {
            fail(in, out, "unknown frame type " + in.getUnsignedByte(in.readerIndex()));
        } else if (in.readableBytes() >= length + Frame.OVERHEAD_BYTES) {
            Frame frame = new Frame(in.readUnsignedByte(), in.readUnsignedShort(), read(in, in.readInt()));
            if (in.readUnsignedByte() == AMQP.FRAME_END) {
                out.add(frame);
            } else {
                fail(in, out, "invalid_frame_end_marker");
            }
        }
    }

    private void fail(ByteBuf in, List<Object> out, String text) {
        broken = true;
        in.skipBytes(in.readableBytes());
        out.add(ReplyCode.FRAME_ERROR.because(text));
    }

    private static byte[] read(ByteBuf in, int length) {
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }
}
