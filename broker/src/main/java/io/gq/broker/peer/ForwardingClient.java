package io.gq.broker.peer;

import com.google.protobuf.ByteString;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.BrokerImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Peers;
import io.gq.proto.v1.ForwardRequest;
import io.gq.proto.v1.ForwardResponse;
import io.gq.proto.v1.ForwardingGrpc;
import io.grpc.CallOptions;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Forwards the REST API's calls. It opens connections of its own, and more of them as they fill up, so that thousands of long
 * polls delay neither heartbeats nor each other. Thread-safe.
 */
public final class ForwardingClient implements Peers, AutoCloseable {

    /** A record of 64 MB after decompression, in Base64. */
    private static final int RESPONSE_BYTES_MAX = 96 << 20;

    private record Connections(PeerClients clients, Semaphore calls) {}

    private final NodeId self;
    private final ImageHolder images;
    private final Predicate<NodeId> reachable;
    private final Supplier<PeerClients> connect;
    private final int callsPerConnection;
    private final List<Connections> pool = new ArrayList<>();
    private boolean closed;

    public ForwardingClient(
            NodeId self,
            ImageHolder images,
            Predicate<NodeId> reachable,
            Supplier<PeerClients> connect,
            int callsPerConnection) {
        this.self = self;
        this.images = images;
        this.reachable = reachable;
        this.connect = connect;
        this.callsPerConnection = callsPerConnection;
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public List<NodeId> brokers() {
        return images.ready().brokers().stream().map(BrokerImage::node).toList();
    }

    @Override
    public boolean reachable(NodeId node) {
        return reachable.test(node);
    }

    @Override
    public CompletableFuture<byte[]> forward(
            NodeId node, Principal principal, String call, byte[] argument, Duration timeout) {
        ForwardRequest request = ForwardRequest.newBuilder()
                .setClusterId(images.ready().clusterId())
                .setPrincipalType(principal.type())
                .setPrincipalName(principal.name())
                .setLoginMethod(principal.method().name())
                .setTokenId(principal.tokenId())
                .addAllRoles(principal.roles())
                .setListener(principal.origin().listener())
                .setAddress(principal.origin().address())
                .setEncrypted(principal.origin().encrypted())
                .addAllExpected(principal.origin().expected().stream()
                        .map(Identity::encode)
                        .toList())
                .setDryRun(principal.origin().dryRun())
                .setCall(call)
                .setArgument(ByteString.copyFrom(argument))
                .build();
        Connections connections = acquire();
        CallOptions options =
                connections.clients().within(timeout.toMillis()).withMaxInboundMessageSize(RESPONSE_BYTES_MAX);
        CompletableFuture<ForwardResponse> sent =
                connections.clients().call(node, ForwardingGrpc.getForwardMethod(), request, options);
        return sent.handle((response, failure) -> {
            connections.calls().release();
            if (failure != null) {
                throw explain(node, ErrorMapping.toBrokerException(failure));
            }
            if (response.hasError()) {
                throw ErrorMapping.fromProto(response.getError());
            }
            return response.getResult().toByteArray();
        });
    }

    /** Only a failure to connect proves that the call did not arrive. */
    private static BrokerException explain(NodeId node, BrokerException failure) {
        return switch (failure.code()) {
            case UNSUPPORTED_VERSION ->
                new BrokerException(
                        failure.code(), "Broker " + node + " must be upgraded to 0.3.0 to serve the REST API.");
            case UNAUTHORIZED, UNAUTHENTICATED -> failure;
            case THROTTLED ->
                new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "The data is too large to pass to or from broker " + node + ".",
                        failure);
            default ->
                new BrokerException(
                        failure.getCause() instanceof ConnectException || failure.code() == ErrorCode.UNKNOWN_BROKER
                                ? ErrorCode.BROKER_UNAVAILABLE
                                : ErrorCode.OUTCOME_UNKNOWN,
                        "Broker " + node + " did not respond: " + failure.getMessage(),
                        failure);
        };
    }

    private synchronized Connections acquire() {
        if (closed) {
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is shutting down.");
        }
        for (Connections connections : pool) {
            if (connections.calls().tryAcquire()) {
                return connections;
            }
        }
        Connections added = new Connections(connect.get(), new Semaphore(callsPerConnection - 1));
        pool.add(added);
        return added;
    }

    @Override
    public synchronized void close() {
        closed = true;
        pool.forEach(connections -> connections.clients().close());
    }
}
