package io.gq.amqp;

import io.gq.amqp.net.AmqpConnection;
import io.gq.amqp.net.AmqpEnvironment;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.RateLimiter;
import io.gq.core.service.Address;
import io.gq.core.service.FrontDoor;
import io.gq.core.service.Origin;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The AMQP listeners of a broker. */
@SuppressWarnings("FutureReturnValueIgnored") // stop waits for the channels as a whole
public final class AmqpFrontDoor implements FrontDoor {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpFrontDoor.class);
    private static final int READ_BYTES_MIN = 512;
    private static final int READ_BYTES_MAX = 128 << 10;

    private final AmqpEnvironment env;
    private final ServerBootstrap sockets;
    private final List<AmqpListener> listeners;
    private final BooleanSupplier registered;
    private final ChannelGroup servers;
    private final Set<AmqpConnection> connections = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Map<String, Address> advertised = new ConcurrentHashMap<>();

    /**
     * @param sockets has the kind of socket, and event loops that outlive this door
     * @param registered whether the broker has registered with the controller
     */
    public AmqpFrontDoor(
            AmqpEnvironment env, ServerBootstrap sockets, List<AmqpListener> listeners, BooleanSupplier registered) {
        this.env = env;
        this.sockets = sockets;
        this.listeners = List.copyOf(listeners);
        this.registered = registered;
        this.servers = new DefaultChannelGroup(sockets.config().group().next());
    }

    @Override
    public void start() {
        try {
            listeners.forEach(this::bind);
        } catch (BrokerException e) {
            servers.close().awaitUninterruptibly();
            throw e;
        }
    }

    private void bind(AmqpListener listener) {
        ChannelFuture bound = sockets.clone()
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX))
                .childHandler(new Acceptor(listener))
                .bind(listener.bind().host(), listener.bind().port())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BrokerException(
                    bound.cause().toString().contains("in use") ? ErrorCode.ADDRESS_IN_USE : ErrorCode.INVALID_CONFIG,
                    "cannot listen on " + listener.bind() + " (listeners." + listener.name() + ".bind): "
                            + bound.cause(),
                    bound.cause());
        }
        servers.add(bound.channel());
        int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        Address address = listener.advertised();
        advertised.put(listener.name(), address.port() == 0 ? new Address(address.host(), port) : address);
        LOG.info(
                "listening listener={} address={} protocol={} api=amqp",
                listener.name(),
                new Address(listener.bind().host(), port),
                listener.tls().isPresent() ? "TLS" : "PLAINTEXT");
    }

    /** The protocol has no health check. */
    @Override
    public void serving(boolean serving) {}

    @Override
    public void drain() {
        servers.close().awaitUninterruptibly();
        List.copyOf(connections).forEach(AmqpConnection::shutDown);
    }

    @Override
    public void stop(Duration timeout) throws InterruptedException {
        drain();
        CompletableFuture<?>[] ends =
                List.copyOf(connections).stream().map(AmqpConnection::ended).toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(ends).get(Math.max(0, timeout.toNanos()), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("cutting off AMQP connections count={}", connections.size());
            List.copyOf(connections).forEach(AmqpConnection::cutOff);
        }
    }

    @Override
    public Map<String, Address> advertised() {
        return Map.copyOf(advertised);
    }

    /** Sets up the connections of one listener, up to its limit. */
    private final class Acceptor extends ChannelInitializer<Channel> {
        private final AmqpListener listener;
        private final AtomicInteger open = new AtomicInteger();

        Acceptor(AmqpListener listener) {
            this.listener = listener;
        }

        @Override
        protected void initChannel(Channel socket) {
            Origin origin = Origin.of(
                    listener.name(), socket.remoteAddress(), listener.tls().isPresent());
            RateLimiter rate = env.quotas().connections(origin);
            if (open.incrementAndGet() > listener.connectionsMax()
                    || rate.debtNanos() > 0
                    || !registered.getAsBoolean()) {
                open.decrementAndGet();
                env.metrics().connectionRefused();
                socket.close();
                return;
            }
            rate.charge(1);
            listener.tls().ifPresent(context -> {
                SslHandler handler = context.get().newHandler(socket.alloc(), env.workers());
                handler.setHandshakeTimeoutMillis(env.handshakeTimeout().toMillis());
                socket.pipeline().addLast(handler);
            });
            AmqpConnection connection = new AmqpConnection(env, socket, origin);
            connections.add(connection);
            env.metrics().connectionOpened();
            connection.ended().thenRun(() -> {
                connections.remove(connection);
                open.decrementAndGet();
                env.metrics().connectionClosed();
            });
            connection.start();
        }
    }
}
