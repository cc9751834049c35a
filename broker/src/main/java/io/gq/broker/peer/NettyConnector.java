package io.gq.broker.peer;

import io.gq.core.record.BatchLimit;
import io.gq.proto.v1.Endpoint;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects to other brokers over TCP. */
public final class NettyConnector implements Connector {

    /** A page of dead letters may end with the largest batch. */
    private static final int FRAME_BYTES_MAX = BatchLimit.LARGE.storedBytesMax() + (4 << 20);

    /** The system sends its first packet again only after a second. */
    private static final int MESH_CONNECT_TIMEOUT_MS = 500;

    private final Executor executor;
    private final Optional<SslContext> tls;
    private final @Nullable Loops loops;
    private final boolean mesh;

    /** Event loops, and the kind of socket that works with them. */
    public record Loops(EventLoopGroup group, Class<? extends SocketChannel> sockets) {}

    private NettyConnector(Executor executor, Optional<SslContext> tls, @Nullable Loops loops, boolean mesh) {
        this.executor = executor;
        this.tls = tls;
        this.loops = loops;
        this.mesh = mesh;
    }

    /**
     * Uses gRPC's own event loops.
     *
     * @param executor runs the callbacks of calls
     * @param tls presents this broker's certificate; empty for plaintext
     */
    public static Connector forCalls(Executor executor, Optional<SslContext> tls) {
        return new NettyConnector(executor, tls, null, false);
    }

    /** @param loops must outlive the connections */
    public static Connector forCalls(Executor executor, Optional<SslContext> tls, Loops loops) {
        return new NettyConnector(executor, tls, loops, false);
    }

    /** As {@link #forCalls}, with an event loop of its own: a beacon must wait neither behind a snapshot nor behind clients' requests. */
    public static Connector forMesh(Executor executor, Optional<SslContext> tls, ThreadFactory threads) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
        return new NettyConnector(executor, tls, new Loops(loop, NioSocketChannel.class), true);
    }

    @Override
    public ManagedChannel connect(Endpoint endpoint) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
                .executor(executor)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS);
        if (loops != null) {
            builder.eventLoopGroup(loops.group()).channelType(loops.sockets());
        }
        if (mesh) {
            builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, MESH_CONNECT_TIMEOUT_MS);
        } else {
            builder.maxInboundMessageSize(FRAME_BYTES_MAX);
        }
        tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
        return builder.build();
    }

    @Override
    public Deadline deadline(long timeoutMs) {
        return Deadline.after(timeoutMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        if (mesh && loops != null) {
            var unused = loops.group().shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
