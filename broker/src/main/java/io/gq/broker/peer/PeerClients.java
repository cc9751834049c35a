package io.gq.broker.peer;

import io.gq.broker.metadata.PeerTable;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.DryRun;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.PeerGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** One connection to each other broker, made when it is first needed and again when its address changes. Thread-safe. */
public final class PeerClients implements AutoCloseable {

    /** So many beats go to a dead broker in a failover that each of them trying to connect would cost more than the rest of it. */
    private static final long TRY_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerTable peers;
    private final LongSupplier nanoClock;
    private final Connector connector;
    private final PeerRejections rejections;
    private final ConcurrentHashMap<Endpoint, ManagedChannel> channels;
    private final boolean readOnly;
    private final ConcurrentHashMap<Endpoint, Long> triedAtNanos = new ConcurrentHashMap<>();
    private final List<PeerClients> siblings = new CopyOnWriteArrayList<>();

    public PeerClients(PeerTable peers, LongSupplier nanoClock, Connector connector) {
        this(peers, nanoClock, connector, new ConcurrentHashMap<>(), false);
    }

    private PeerClients(
            PeerTable peers,
            LongSupplier nanoClock,
            Connector connector,
            ConcurrentHashMap<Endpoint, ManagedChannel> channels,
            boolean readOnly) {
        this.channels = channels;
        this.readOnly = readOnly;
        this.peers = peers;
        this.nanoClock = nanoClock;
        this.connector = connector;
        this.rejections = new PeerRejections(nanoClock);
    }

    /** Returns a view of the same connections that sends only {@link PeerReads}. Any other call fails with DRY_RUN_PASSED. */
    public PeerClients readOnly() {
        return new PeerClients(peers, nanoClock, connector, channels, true);
    }

    /** @throws BrokerException DRY_RUN_PASSED if this is a {@linkplain #readOnly view} */
    void requireWritable() {
        if (readOnly) {
            throw DryRun.passed();
        }
    }

    public PeerRejections rejections() {
        return rejections;
    }

    /** Returns clients with connections of their own, for calls so numerous that they could delay heartbeats. They close with these. */
    public PeerClients separate() {
        return separate(connector);
    }

    /** As {@link #separate()}, through another connector, which they do not close. */
    public PeerClients separate(Connector other) {
        if (readOnly) {
            return this;
        }
        PeerClients sibling = new PeerClients(peers, nanoClock, other);
        siblings.add(sibling);
        return sibling;
    }

    /** Makes one unary call to a broker. It fails with UNKNOWN_BROKER if the broker's address is not known yet. */
    public <Q, R> CompletableFuture<R> call(NodeId node, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        return call(node, method, request, within(timeoutMs));
    }

    <Q, R> CompletableFuture<R> call(NodeId node, MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        try {
            return send(endpoint(node), method, request, options);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Makes one unary call to a broker of which only the address is known. */
    <Q, R> CompletableFuture<R> call(Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        return send(endpoint, method, request, within(timeoutMs));
    }

    private <Q, R> CompletableFuture<R> send(
            Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return readOnly && !PeerReads.includes(method, request)
                ? CompletableFuture.failedFuture(DryRun.passed())
                : UnaryAnswer.of(channel(endpoint).newCall(method, options), request);
    }

    /** @throws BrokerException UNKNOWN_BROKER */
    public <Q, R> ClientCall<Q, R> stream(NodeId node, MethodDescriptor<Q, R> method, CallOptions options) {
        requireWritable();
        return channel(endpoint(node)).newCall(method, options);
    }

    CallOptions within(long timeoutMs) {
        return CallOptions.DEFAULT.withDeadline(connector.deadline(timeoutMs));
    }

    public PeerGrpc.PeerBlockingStub blocking(NodeId node, long timeoutMs) {
        requireWritable();
        return PeerGrpc.newBlockingStub(channel(endpoint(node))).withDeadline(connector.deadline(timeoutMs));
    }

    /** What is asked of the broker from now on goes over a new connection. */
    public void reconnect(NodeId node) {
        peers.endpoint(node, "grpc").map(channels::get).ifPresent(ManagedChannel::enterIdle);
        siblings.forEach(sibling -> sibling.reconnect(node));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
        siblings.forEach(PeerClients::close);
    }

    private Endpoint endpoint(NodeId node) {
        return peers.endpoint(node, "grpc")
                .orElseThrow(() ->
                        new BrokerException(ErrorCode.UNKNOWN_BROKER, "the address of node " + node + " is not known"));
    }

    /** A broker that was away is tried anew soon: a growing pause between tries would hide from it for seconds that it is back. */
    private ManagedChannel channel(Endpoint endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(endpoint, connector::connect);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE && mayTry(endpoint)) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    private boolean mayTry(Endpoint endpoint) {
        long now = nanoClock.getAsLong();
        Long before = triedAtNanos.get(endpoint);
        if (before != null && now - before < TRY_AGAIN_NANOS) {
            return false;
        }
        triedAtNanos.put(endpoint, now);
        return true;
    }
}
