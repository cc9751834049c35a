package io.gq.simulation.sockets;

import io.gq.raft.transport.IoThreads;
import io.gq.simulation.world.SimulatedProcess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** A client's blocking socket, for frames that state their size. It serves one actor at a time. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write ends in channelInactive
public final class FramedSocket implements AutoCloseable {

    private final SimulatedProcess process;
    private final Channel channel;
    private final Deque<ByteBuffer> frames = new ArrayDeque<>();
    private CompletableFuture<Void> news = new CompletableFuture<>();

    /** How a protocol delimits its frames. */
    public enum Framing {
        /** A frame follows its size, which the socket adds and removes. */
        KAFKA,
        /** A frame contains its size, and is sent and received whole. */
        AMQP;

        private ChannelHandler[] handlers() {
            return this == KAFKA
                    ? new ChannelHandler[] {
                        new LengthFieldPrepender(Integer.BYTES),
                        new LengthFieldBasedFrameDecoder(Integer.MAX_VALUE, 0, Integer.BYTES, 0, Integer.BYTES)
                    }
                    : new ChannelHandler[] {
                        new LengthFieldBasedFrameDecoder(
                                Integer.MAX_VALUE, Byte.BYTES + Short.BYTES, Integer.BYTES, Byte.BYTES, 0)
                    };
        }
    }

    private FramedSocket(
            SimulatedProcess process, IoThreads io, InetSocketAddress address, Framing framing, Duration timeout) {
        this.process = process;
        ChannelFuture connecting = io.connector()
                .group(io.loop(0))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel created) {
                        created.pipeline().addLast(framing.handlers()).addLast(new Receiver());
                    }
                })
                .connect(address);
        this.channel = connecting.channel();
        connecting.addListener(done -> news.complete(null));
    }

    public static FramedSocket connect(
            SimulatedProcess process, IoThreads io, InetSocketAddress address, Framing framing, Duration timeout)
            throws IOException {
        FramedSocket socket = new FramedSocket(process, io, address, framing, timeout);
        process.join(socket.news);
        if (!socket.isOpen()) {
            throw new IOException("cannot connect to " + address.getHostString());
        }
        return socket;
    }

    public boolean isOpen() {
        return channel.isActive();
    }

    public void send(ByteBuffer frame) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(frame));
    }

    /** @throws IOException after the timeout, or once the connection is closed and all frames were taken */
    public ByteBuffer receive(Duration timeout) throws IOException {
        if (frames.isEmpty() && isOpen()) {
            news = new CompletableFuture<>();
            process.await(news, timeout);
        }
        if (frames.isEmpty()) {
            throw isOpen() ? new SocketTimeoutException("no response") : new EOFException("the connection is closed");
        }
        return frames.remove();
    }

    @Override
    public void close() {
        channel.close();
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            frames.add(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
            news.complete(null);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            news.complete(null);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            process.world().fail(new AssertionError("A broker sent a malformed frame.", cause));
        }
    }
}
