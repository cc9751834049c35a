package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.Version;
import io.gq.core.service.FetchService;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.gq.proto.v1.HelloResponse;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of one client: one a broker, shared by all that use it, greeted with Hello before anything else is sent. An
 * address that just failed is not tried again before a short wait. Safe for use by many threads.
 */
public final class Connections implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final int API_VERSION = 1;
    /** Before an address where nobody answers is tried again: a process that died is not back sooner, and each try costs. */
    private static final Duration ABSENT = Duration.ofMillis(200);
    /** Of any answer: that of a fetch, with a batch above its limit and what is around the batches. */
    private static final int ANSWER_BYTES_MAX = FetchService.ANSWER_BYTES_MAX + (4 << 20);

    private final ClientConfig config;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final HostNames names;
    private final ColdStart coldStart;
    private final List<ClientInterceptor> interceptors;
    private final @Nullable ClientLogin login;
    private final Optional<SslContext> tls;
    private final Map<BrokerAddress, Slot> slots = new HashMap<>();
    private Optional<String> clusterId;
    /** A broker has answered. */
    private boolean reached;

    private boolean closed;
    private volatile boolean confidential = true;

    /** @throws GqException INVALID_CONFIG where the certificates are of no use */
    Connections(ClientConfig config, LongSupplier nanoTime, RandomGenerator random, HostNames names) {
        this(config, nanoTime, random, names, null, ColdStart.OVER, List.of());
    }

    /** @param login null if the client has no password or token */
    Connections(
            ClientConfig config,
            LongSupplier nanoTime,
            RandomGenerator random,
            HostNames names,
            @Nullable ClientLogin login,
            ColdStart coldStart,
            List<ClientInterceptor> interceptors) {
        this.interceptors = interceptors;
        this.coldStart = coldStart;
        this.login = login;
        this.names = names;
        this.config = config;
        this.nanoTime = nanoTime;
        this.random = random;
        this.tls = config.tls().map(TlsContext::of);
        this.clusterId = config.clusterId();
    }

    /**
     * A greeted connection to the broker at this address: the one there is, or a new one.
     *
     * @return fails with {@link GqException}: BROKER_UNAVAILABLE where nobody answers (at once, where the last try was a moment
     *     ago), CLUSTER_MISMATCH where another cluster does. Completes on a thread of the transport: do little there.
     */
    public CompletableFuture<BrokerConnection> to(BrokerAddress address) {
        BrokerConnection connection;
        CompletableFuture<List<InetAddress>> addresses;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new GqException(ErrorCode.SHUTTING_DOWN, "the client is closed"));
            }
            Slot slot = slots.computeIfAbsent(address, a -> new Slot());
            BrokerConnection present = slot.connection;
            if (present != null && present.usable()) {
                return present.greeted();
            }
            GqException failure = slot.failure;
            if (failure != null && nanoTime.getAsLong() - slot.notBefore < 0) {
                return CompletableFuture.failedFuture(failure);
            }
            addresses = names.lookUp(address.host());
            try {
                connection = new BrokerConnection(address, channel(address, addresses));
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(new GqException(
                        ErrorCode.INVALID_REQUEST, "cannot connect to broker address " + address + ": " + e, e));
            }
            slot.connection = connection;
        }
        Futures.whenDone(addresses, (found, failure) -> {
            if (failure == null) {
                connection.watch(() -> lost(connection));
                logIn(connection, tls.isPresent() || found.stream().allMatch(InetAddress::isLoopbackAddress));
            } else {
                failed(connection, Unreachable.reason(address, tls.isPresent(), failure), true);
            }
        });
        return connection.greeted();
    }

    /** Why no broker has answered yet, address by address; empty once one has, and during the first attempt at any address. */
    public synchronized Optional<GqException> unreachable() {
        List<GqException> failures = new ArrayList<>();
        slots.values().forEach(slot -> Optional.ofNullable(slot.failure).ifPresent(failures::add));
        boolean connecting = slots.values().stream().anyMatch(slot -> slot.connection != null && slot.failure == null);
        if (reached || connecting || failures.isEmpty()) {
            return Optional.empty();
        }
        GqException first = failures.get(0);
        String all = failures.stream().map(GqException::getMessage).distinct().collect(Collectors.joining("; "));
        return Optional.of(new GqException(first.code(), all, first));
    }

    /** Whether any broker has ever responded. */
    synchronized boolean hasReached() {
        return reached;
    }

    /** True where a connection to the address stands or nothing is known against it. */
    public synchronized boolean promising(BrokerAddress address) {
        Slot slot = slots.get(address);
        return slot == null || slot.failure == null;
    }

    /** The cluster this client talks to, once a broker answered. */
    public synchronized Optional<String> clusterId() {
        return clusterId;
    }

    /** Gives a connection up that answers nothing any more; the next use makes a new one. */
    public void abandon(BrokerConnection connection, GqException reason) {
        failed(connection, reason, true);
    }

    @SuppressWarnings("deprecation") // the one way to give a channel several addresses that belong to no other channel
    private ManagedChannel channel(BrokerAddress address, CompletableFuture<List<InetAddress>> addresses) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.host(), address.port())
                .nameResolverFactory(new FoundAddresses(address, addresses))
                .directExecutor()
                .disableRetry()
                .intercept(interceptors)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.max(1, Math.min(config.connectTimeout().toMillis(), Integer.MAX_VALUE)))
                .keepAliveTime(config.keepAlive().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(config.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .flowControlWindow(4 << 20);
        tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
        return builder.build();
    }

    /** Whether every connection so far has used TLS or loopback. */
    public boolean confidential() {
        return confidential;
    }

    private void logIn(BrokerConnection connection, boolean secret) {
        if (!secret) {
            confidential = false;
        }
        Duration limit = coldStart.limit(
                config.connectTimeout(),
                connection.greeted(),
                () -> failed(
                        connection,
                        Unreachable.reason(
                                connection.address(), tls.isPresent(), Status.DEADLINE_EXCEEDED.asRuntimeException()),
                        true));
        if (login == null) {
            greet(connection, limit);
            return;
        }
        Futures.whenDone(
                login.logIn(connection, secret, limit, expired -> failed(connection, expired, false)),
                (bearer, failure) -> {
                    if (failure == null) {
                        connection.authenticate(bearer);
                        greet(connection, limit);
                    } else {
                        failed(connection, Unreachable.reason(connection.address(), tls.isPresent(), failure), true);
                    }
                });
    }

    private void greet(BrokerConnection connection, Duration limit) {
        HelloRequest hello = HelloRequest.newBuilder()
                .setClientName(config.clientName())
                .setClientVersion(Version.NUMBER)
                .setExpectedClusterId(clusterId().orElse(""))
                .build();
        Futures.whenDone(
                Calls.unary(connection.channel(), BrokerGrpc.getHelloMethod(), hello, limit), (answer, failure) -> {
                    if (failure != null) {
                        failed(connection, Unreachable.reason(connection.address(), tls.isPresent(), failure), true);
                        return;
                    }
                    GqException refusal = refusal(connection.address(), answer);
                    if (refusal != null) {
                        failed(connection, refusal, true);
                    } else {
                        succeeded(connection, answer);
                    }
                });
    }

    private @Nullable GqException refusal(BrokerAddress address, HelloResponse answer) {
        if (answer.hasError()) {
            return Errors.fromWire(answer.getError());
        }
        if (answer.getApiVersionMin() > API_VERSION || answer.getApiVersionMax() < API_VERSION) {
            return new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the broker at " + address + " supports API versions " + answer.getApiVersionMin() + " to "
                            + answer.getApiVersionMax() + ", but this client needs version " + API_VERSION);
        }
        synchronized (this) {
            if (clusterId.isEmpty()) {
                clusterId = Optional.of(answer.getClusterId());
            }
            String expected = clusterId.get();
            return expected.equals(answer.getClusterId())
                    ? null
                    : new GqException(
                            ErrorCode.CLUSTER_MISMATCH,
                            "the broker at " + address + " belongs to cluster " + answer.getClusterId()
                                    + ", not to cluster " + expected);
        }
    }

    private void succeeded(BrokerConnection connection, HelloResponse answer) {
        synchronized (this) {
            reached = true;
            Slot slot = slots.get(connection.address());
            if (slot != null && slot.connection == connection) {
                slot.failure = null;
                slot.backoff.reset();
            }
        }
        coldStart.end();
        LOG.debug("connected broker={} address={}", answer.getNodeId(), connection.address());
        connection.becomeUsable(answer.getNodeId(), answer.getMessageBytesMax());
    }

    private void lost(BrokerConnection connection) {
        if (connection.greeted().isDone()) {
            failed(
                    connection,
                    new GqException(
                            ErrorCode.BROKER_UNAVAILABLE, "the connection to " + connection.address() + " was lost"),
                    false);
        } // else the greeting fails and says why
    }

    private void failed(BrokerConnection connection, GqException reason, boolean now) {
        synchronized (this) {
            Slot slot = slots.get(connection.address());
            if (slot != null && slot.connection == connection && connection.usable()) {
                slot.failure = reason;
                slot.notBefore = nanoTime.getAsLong() + Math.max(slot.backoff.nextNanos(), now ? absentNanos() : 0);
            }
        }
        if (connection.close(now, reason)) {
            LOG.debug("connection gone address={} reason={}", connection.address(), reason.getMessage());
        }
    }

    private long absentNanos() {
        return Math.min(ABSENT.toNanos(), config.retryBackoffMax().toNanos());
    }

    @Override
    public void close() {
        List<BrokerConnection> open = new ArrayList<>();
        synchronized (this) {
            closed = true;
            for (Slot slot : slots.values()) {
                if (slot.connection != null) {
                    open.add(slot.connection);
                }
            }
            slots.clear();
        }
        GqException reason = new GqException(ErrorCode.SHUTTING_DOWN, "the client is closed");
        open.forEach(connection -> connection.close(true, reason));
    }

    /** What is known of one address. */
    private final class Slot {
        final Backoff backoff = new Backoff(random, config.retryBackoff(), config.retryBackoffMax());

        @Nullable
        BrokerConnection connection;

        @Nullable
        GqException failure;

        long notBefore;
    }
}
