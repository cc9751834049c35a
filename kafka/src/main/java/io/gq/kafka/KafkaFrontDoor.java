package io.gq.kafka;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.RateLimiter;
import io.gq.core.quota.ThrottledException;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.FrontDoor;
import io.gq.core.service.Origin;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.net.ConnectionEnvironment;
import io.gq.kafka.net.ConnectionLimits;
import io.gq.kafka.net.FileSender;
import io.gq.kafka.net.KafkaConnection;
import io.gq.kafka.net.KafkaListener;
import io.gq.kafka.security.PendingLogins;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Kafka listeners of a broker, which share their handlers. */
@SuppressWarnings("FutureReturnValueIgnored") // stop waits for the channels as a whole
public final class KafkaFrontDoor implements FrontDoor {
    private static final Logger log = LoggerFactory.getLogger(KafkaFrontDoor.class);

    /** Separate from the produce budget, so that clients that stall in mid-request cannot block small requests or other listeners. */
    private static final long LARGE_FRAME_BYTES_MAX = 64 << 20;

    private static final int READ_BYTES_MIN = 512;
    private static final int READ_BYTES_MAX = 256 << 10;

    private final KafkaEnvironment env;
    private final List<KafkaListener> listeners;
    private final BooleanSupplier metadataCurrent;
    private final ServerBootstrap sockets;
    private final ChannelGroup servers;
    private final ChannelGroup connections;
    private final ConnectionEnvironment shared;
    private final Map<String, Address> advertised = new ConcurrentHashMap<>();

    /**
     * @param sockets has the kind of socket, and event loops that outlive this door
     * @param rounds runs short handlers on the calling loop's thread
     * @param metadataCurrent whether the broker's metadata has caught up since it started
     */
    public KafkaFrontDoor(
            KafkaEnvironment env,
            ServerBootstrap sockets,
            Executor rounds,
            List<KafkaListener> listeners,
            BooleanSupplier metadataCurrent) {
        this.env = env;
        this.listeners = List.copyOf(listeners);
        this.metadataCurrent = metadataCurrent;
        shared = new ConnectionEnvironment(
                env.nanoTime(),
                env.clock(),
                rounds,
                env.workers(),
                env.services().budgets(),
                new ByteBudget(LARGE_FRAME_BYTES_MAX),
                () -> env.config().produceConnectionBytesMax(),
                env.security().authentication(),
                new PendingLogins(),
                env.connections(),
                env.quotas(),
                new FileSender(env.nanoTime(), env.metrics()),
                env.metrics());
        this.sockets = sockets;
        EventLoopGroup loops = sockets.config().group();
        servers = new DefaultChannelGroup(loops.next());
        connections = new DefaultChannelGroup(loops.next());
    }

    @Override
    public void start() {
        // Loading Kafka's several hundred message classes would otherwise delay the broker's start.
        CompletableFuture<ApiRegistry> apis = CompletableFuture.supplyAsync(() -> KafkaApis.create(env), env.workers());
        try {
            listeners.forEach(listener -> bind(listener, apis));
        } catch (BrokerException e) {
            servers.close().awaitUninterruptibly();
            throw e;
        }
    }

    private void bind(KafkaListener listener, CompletableFuture<ApiRegistry> apis) {
        ChannelFuture bound = sockets.clone()
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX))
                .childHandler(new Acceptor(listener, apis))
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
        log.info(
                "listening listener={} address={} protocol={} api=kafka",
                listener.name(),
                new Address(listener.bind().host(), port),
                listener.tls().isPresent() ? "TLS" : "PLAINTEXT");
    }

    /** Kafka's protocol has no health check; a replica that is not ready causes retriable errors. */
    @Override
    public void serving(boolean serving) {}

    @Override
    public void drain() {
        servers.close().awaitUninterruptibly();
        connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(KafkaConnection.DRAIN));
    }

    @Override
    public void stop(Duration timeout) throws InterruptedException {
        drain();
        connections.newCloseFuture().await(Math.max(0, timeout.toMillis()));
        int cutOff = connections.size();
        connections.close().await(1, TimeUnit.SECONDS);
        log.info("stopped listening listeners={} connectionsCutOff={}", advertised.keySet(), cutOff);
    }

    @Override
    public Map<String, Address> advertised() {
        return Map.copyOf(advertised);
    }

    /** Sets up the connections of one listener, up to its limit. */
    private final class Acceptor extends ChannelInitializer<Channel> {
        private final KafkaListener listener;
        private final CompletableFuture<ApiRegistry> apis;
        private final Optional<Supplier<SslContext>> tls;
        private final AtomicInteger open = new AtomicInteger();

        Acceptor(KafkaListener listener, CompletableFuture<ApiRegistry> apis) {
            this.listener = listener;
            this.apis = apis;
            this.tls = listener.tls().map(KafkaListener.Tls::contexts);
        }

        private boolean withinAddressQuota(Channel channel) {
            RateLimiter limiter = env.quotas().connections(Origin.of(listener.name(), channel.remoteAddress(), false));
            try {
                limiter.check(Duration.ZERO);
            } catch (ThrottledException e) {
                return false;
            }
            limiter.charge(1);
            return true;
        }

        @Override
        protected void initChannel(Channel channel) {
            if (!metadataCurrent.getAsBoolean()) {
                // librdkafka fails its buffered records if stale metadata lacks their topic.
                channel.close();
                return;
            }
            ConnectionLimits limits = listener.limits();
            if (open.incrementAndGet() > limits.connectionsMax() || !withinAddressQuota(channel)) {
                open.decrementAndGet();
                env.metrics().connectionRefused();
                channel.close();
                return;
            }
            connections.add(channel);
            env.metrics().connectionOpened();
            channel.closeFuture().addListener(closed -> {
                open.decrementAndGet();
                env.metrics().connectionClosed();
            });
            if (apis.isDone()) {
                addHandlers(channel, limits);
            } else { // the loop is shared with Raft, and must not wait for the classes to load
                channel.config().setAutoRead(false);
                apis.whenCompleteAsync(
                        (loaded, failure) -> {
                            if (failure == null && channel.isActive()) {
                                addHandlers(channel, limits);
                                channel.config().setAutoRead(true);
                            } else {
                                channel.close();
                            }
                        },
                        channel.eventLoop());
            }
        }

        private void addHandlers(Channel channel, ConnectionLimits limits) {
            KafkaConnection connection = new KafkaConnection(shared, apis.join(), listener, channel);
            tls.ifPresent(context -> {
                SslHandler handler = context.get().newHandler(channel.alloc(), env.workers());
                handler.setHandshakeTimeoutMillis(limits.handshakeTimeout().toMillis());
                channel.pipeline().addLast(handler);
            });
            channel.pipeline()
                    .addLast(
                            new IdleStateHandler(0, 0, limits.idleTimeout().toMillis(), TimeUnit.MILLISECONDS),
                            connection);
        }
    }
}
