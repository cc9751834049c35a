package io.gq.broker.amqp;

import io.gq.broker.peer.PeerClients;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpPeerGrpc;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;

/** Carries a {@link Link} to another broker. */
final class PeerTransport extends ClientCall.Listener<AmqpResponse> implements Link.Transport {

    /** A record of 64 MB after decompression, beside an ordinary delivery. */
    private static final int RESPONSE_BYTES_MAX = 96 << 20;

    private final Link link;
    private final NodeId node;
    private final ClientCall<AmqpRequest, AmqpResponse> call;
    private final AmqpRequest.Hello hello;

    // Guarded by this.
    private boolean started;
    private boolean closed;

    PeerTransport(Link link, PeerClients clients, NodeId node, AmqpRequest.Hello hello) {
        this.link = link;
        this.node = node;
        this.hello = hello;
        this.call = clients.stream(
                node, AmqpPeerGrpc.getLinkMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(RESPONSE_BYTES_MAX));
    }

    /** Needs no flow control of its own: the writers' budget bounds the requests, and credit the responses. */
    @Override
    public synchronized void send(AmqpRequest request) {
        if (closed) {
            return;
        }
        if (!started) {
            started = true;
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
            send(AmqpRequest.newBuilder().setHello(hello).build());
        }
        if (!closed) {
            call.sendMessage(request);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        call.cancel("the link has failed", null);
    }

    @Override
    public void onMessage(AmqpResponse response) {
        link.receive(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        BrokerException cause = ErrorMapping.fromStatus(status.isOk() ? Status.UNAVAILABLE : status, trailers);
        link.fail(new BrokerException(
                ErrorCode.OUTCOME_UNKNOWN, "The stream to broker " + node + " ended: " + cause.getMessage(), cause));
    }
}
