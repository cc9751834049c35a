package io.gq.broker.grpc;

import io.gq.broker.config.Listener;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.time.Scheduler;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/**
 * A call that fails as soon as its session ends. Its handler sees a cancellation, and anything it sends afterwards is dropped. The expiry of a
 * JWT ends only streams.
 */
final class SessionCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final SharedSession shared;
    private volatile Scheduler.Cancellable watch = () -> {};
    private volatile boolean terminated;
    private boolean closed;

    SessionCall(ServerCall<Q, A> call, SharedSession shared) {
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
        watch = shared.onEnd(this::terminate);
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                shared.ended().ifPresent(SessionCall.this::terminate);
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
        if (terminated) {
            return;
        }
        try {
            super.sendMessage(message);
        } catch (Error e) {
            terminated = true; // gRPC has closed the call, and would reject the handler's attempt to do so
            throw e;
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
        boolean unary = getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
        if (closed || terminated || (unary && cause instanceof LoginLapsedException)) {
            return;
        }
        terminated = true;
        // The client repeats a call that fails with LOGIN_EXPIRED, but this one may have been applied.
        fail(
                delegate(),
                unary && cause.code() == ErrorCode.LOGIN_EXPIRED
                        ? new BrokerException(ErrorCode.OUTCOME_UNKNOWN, String.valueOf(cause.getMessage()))
                        : cause);
    }

    private void release() {
        watch.cancel();
        shared.release();
    }
}
