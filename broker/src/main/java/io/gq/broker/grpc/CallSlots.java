package io.gq.broker.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps fetch streams from using up a connection's calls, because further calls wait in the client until one ends. While more than half are
 * taken, a fetch stream finishes at its next request, and its consumer makes separate calls, which take turns with the others.
 */
final class CallSlots extends ServerTransportFilter implements ServerInterceptor {

    private static final Logger log = LoggerFactory.getLogger(CallSlots.class);
    private static final Attributes.Key<Usage> USAGE = Attributes.Key.create("gq-call-slots");

    private record Usage(AtomicInteger calls, AtomicBoolean warned) {}

    private final int callsMax;

    CallSlots(int callsMax) {
        this.callsMax = callsMax;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder()
                .set(USAGE, new Usage(new AtomicInteger(), new AtomicBoolean()))
                .build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Usage usage = Objects.requireNonNull(call.getAttributes().get(USAGE));
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        ServerCall.Listener<Q> listener = new CountedCall<>(next.startCall(call, headers), usage.calls());
        if (method.getFullMethodName().equals(BrokerEndpoint.FETCH_STREAM)) {
            return new FinishingStream<>(listener, () -> usage.calls().get() > callsMax / 2);
        }
        if (method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING
                && usage.calls().get() >= callsMax
                && !usage.warned().getAndSet(true)) {
            log.warn(
                    "a connection has reached server.calls_per_connection_max, and its further calls wait; raise the limit or"
                            + " spread the producers and workers over more clients remote={} callsMax={}",
                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                    callsMax);
        }
        return listener;
    }
}
