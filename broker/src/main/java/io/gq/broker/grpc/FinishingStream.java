package io.gq.broker.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.function.BooleanSupplier;

/** Drops a stream's first request after a condition has become true, and finishes the stream as if the client had no more. */
final class FinishingStream<Q> extends SimpleForwardingServerCallListener<Q> {

    private final BooleanSupplier mustFinish;
    private boolean finished;

    FinishingStream(ServerCall.Listener<Q> stream, BooleanSupplier mustFinish) {
        super(stream);
        this.mustFinish = mustFinish;
    }

    @Override
    public void onMessage(Q request) {
        if (finished || mustFinish.getAsBoolean()) {
            onHalfClose();
        } else {
            super.onMessage(request);
        }
    }

    @Override
    public void onHalfClose() {
        if (!finished) {
            finished = true;
            super.onHalfClose();
        }
    }
}
