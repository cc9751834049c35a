package io.gq.broker.grpc;

import io.gq.broker.config.Listener;
import io.gq.broker.config.ServerConfig;
import io.gq.broker.tls.Certificates;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.raft.transport.SystemIoThreads;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;

/**
 * Configures the transport of gRPC listeners.
 *
 * @param io has the event loops of the connections, and outlives the servers
 */
public record NettyServers(ServerConfig limits, Certificates certificates, SystemIoThreads io) {

    /** With Netty's default of 64 KB, a fetch response takes a system call and a round of flow control for each 64 KB. */
    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;
    /** Streams a client may reset in so many seconds; more is an attack. */
    private static final int RESETS_MAX = 1000;

    private static final int RESETS_SECONDS = 10;

    /** @throws BrokerException INVALID_CONFIG if the listener's host does not resolve, or its certificate cannot be used */
    public ServerBuilder<?> builder(Listener listener) {
        InetSocketAddress address =
                new InetSocketAddress(listener.bind().host(), listener.bind().port());
        if (address.isUnresolved()) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "listeners." + listener.name() + ".bind: " + listener.bind() + " (expected: a host that resolves)",
                    new UnknownHostException(listener.bind().host()));
        }
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .bossEventLoopGroup(io.loops())
                .workerEventLoopGroup(io.loops())
                .channelType(io.serverChannelType())
                .executor(io::inRound) // only looks up the method, and so its executor
                .maxInboundMessageSize(RequestSizes.BYTES_MAX)
                .maxInboundMetadataSize(limits.headerBytesMax().toIntExact())
                .maxConcurrentCallsPerConnection(limits.callsPerConnectionMax())
                .maxConnectionIdle(limits.connectionIdleTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(limits.keepaliveInterval().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(limits.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(limits.keepaliveMin().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .handshakeTimeout(limits.handshakeTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .initialFlowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .withChildOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                // gRPC's own allocator frees a chunk after each large response, and clears a new one for the next.
                .withChildOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT);
        certificates
                .of(listener)
                .ifPresent(files -> builder.sslContext(
                        TlsContexts.server(files, listener.tls().orElseThrow().clientAuth())));
        return builder;
    }
}
