package io.gq.broker.grpc;

import io.gq.broker.config.Listener;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.time.Scheduler;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/** A call that fails as soon as its session ends. Its handler sees a cancellation, and anything it sends afterwards is dropped. */
final class SessionCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final ConnectionSessions.Shared shared;
    private volatile Scheduler.Cancellable watch = () -> {};
    private volatile boolean terminated;
    private boolean closed;

    SessionCall(ServerCall<Q, A> call, ConnectionSessions.Shared shared) {
        super(call);
        this.shared = shared;
    }

    /** Ends a call with an error of ours. */
    static void fail(ServerCall<?, ?> call, Throwable failure) {
        StatusRuntimeException status = ErrorMapping.toStatus(failure);
        call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
    }

    /** Starts to watch the session, and releases it when the call is over. */
    Listener<Q> watch(Listener<Q> handler) {
        watch = shared.session().onEnd(this::terminate);
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                if (!terminated) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!terminated) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
                release();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                release();
                if (terminated) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!terminated) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (!terminated) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!terminated) {
            closed = true;
            super.close(status, trailers);
        }
    }

    private synchronized void terminate(BrokerException cause) {
        if (!closed) {
            terminated = true;
            fail(delegate(), cause);
        }
    }

    private void release() {
        watch.cancel();
        shared.release();
    }
}
