package io.gq.broker.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicInteger;

/** Adds one to a counter until the call is over. */
final class CountedCall<Q> extends SimpleForwardingServerCallListener<Q> {

    private final AtomicInteger calls;

    CountedCall(ServerCall.Listener<Q> listener, AtomicInteger calls) {
        super(listener);
        this.calls = calls;
        calls.incrementAndGet();
    }

    @Override
    public void onCancel() {
        calls.decrementAndGet();
        super.onCancel();
    }

    @Override
    public void onComplete() {
        calls.decrementAndGet();
        super.onComplete();
    }
}
