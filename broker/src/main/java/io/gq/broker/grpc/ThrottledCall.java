package io.gq.broker.grpc;

import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.RateLimiter;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.function.Function;

/**
 * Charges the records that a call carries, and delays the call by not requesting its next message. HTTP/2 flow control then slows the
 * client down, and the message takes none of the byte budgets that other clients need.
 */
final class ThrottledCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final Metadata.Key<String> THROTTLE_MS =
            Metadata.Key.of("gq-throttle-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final Function<QuotaKey, RateLimiter> limiters;
    private final Scheduler scheduler;
    private volatile Delay delay;
    private volatile boolean ended;
    private boolean headersSent;

    /** @param delay of the first message */
    ThrottledCall(ServerCall<Q, A> call, Function<QuotaKey, RateLimiter> limiters, Scheduler scheduler, Delay delay) {
        super(call);
        this.limiters = limiters;
        this.scheduler = scheduler;
        this.delay = delay;
    }

    ServerCall.Listener<Q> start(ServerCallHandler<Q, A> handler, Metadata headers) {
        int delayMs = delay.remainingMs();
        if (delayMs > 0 && !getMethodDescriptor().getType().clientSendsOneMessage()) {
            // No response can announce this pause, and the client would take the silence for a failure.
            Metadata announcement = new Metadata();
            announcement.put(THROTTLE_MS, Integer.toString(delayMs));
            sendHeaders(announcement);
        }
        return new SimpleForwardingServerCallListener<>(handler.startCall(this, headers)) {
            @Override
            public void onMessage(Q request) {
                super.onMessage(received(request));
            }

            @Override
            public void onCancel() {
                ended = true;
                super.onCancel();
            }

            @Override
            public void onComplete() {
                ended = true;
                super.onComplete();
            }
        };
    }

    @Override
    public void request(int messages) {
        delay.unless(() -> ended).then(scheduler, () -> super.request(messages));
    }

    @Override
    public void sendHeaders(Metadata headers) {
        if (!headersSent) {
            headersSent = true;
            super.sendHeaders(headers);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the copy has the type of the original
    public void sendMessage(A response) {
        if (response instanceof FetchReply fetched) {
            consumed().charge(fetched.available());
        } else if (response instanceof LeaseResponse leased) {
            consumed().charge(leased.getSerializedSize());
        }
        int delayMs = delay.remainingMs();
        super.sendMessage(
                delayMs > 0 && response instanceof ProduceResponse produced
                        ? (A) produced.toBuilder().setThrottleMs(delayMs).build()
                        : response);
    }

    @SuppressWarnings("unchecked") // the copy has the type of the original
    private Q received(Q request) {
        if (request instanceof ProduceRequest produce) {
            RateLimiter bytes = limiters.apply(QuotaKey.PRODUCER_BYTE_RATE);
            bytes.charge(produce.getBatch().size());
            delay = bytes.reserve(0).and(limiters.apply(QuotaKey.REQUEST_RATE).reserve(1));
        } else if (request instanceof LoadRecordsRequest load) {
            RateLimiter bytes = limiters.apply(QuotaKey.PRODUCER_BYTE_RATE);
            bytes.charge(load.getBatches().size());
            delay = bytes.reserve(0);
        } else if (request instanceof PrepareHalfMessageRequest prepare) {
            limiters.apply(QuotaKey.PRODUCER_BYTE_RATE)
                    .charge(prepare.getBatch().size());
        } else if (request instanceof FetchRequest fetch && consumed().isLimited()) {
            return (Q) fetch.toBuilder()
                    .setMaxBytes(cap(fetch.getMaxBytes()))
                    .setMinBytes(consumed().cap(fetch.getMinBytes()))
                    .build();
        } else if (request instanceof LeaseRequest lease && consumed().isLimited()) {
            return (Q) lease.toBuilder()
                    .setBytesMax(consumed().cap(lease.getBytesMax()))
                    .build();
        }
        return request;
    }

    /** A limit of 0 selects the broker's maximum. */
    private int cap(int bytesMax) {
        return consumed().cap(bytesMax == 0 ? Integer.MAX_VALUE : bytesMax);
    }

    private RateLimiter consumed() {
        return limiters.apply(QuotaKey.CONSUMER_BYTE_RATE);
    }
}
