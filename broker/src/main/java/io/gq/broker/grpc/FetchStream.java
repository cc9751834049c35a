package io.gq.broker.grpc;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.FetchRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call that carries fetches, one at a time. It reads the next request only after the last response has left, so a consumer that
 * does not read holds one response. Thread-safe.
 */
final class FetchStream implements StreamObserver<FetchRequest> {

    private enum State {
        IDLE,
        FETCHING,
        SENDING,
        ENDED
    }

    private final FetchCalls calls;
    private final Connection connection;
    private final ServerCallStreamObserver<FetchReply> out;
    private volatile @Nullable CompletableFuture<?> poll;
    private volatile boolean abandoned;
    private @Nullable FetchCharge charge;
    private State state = State.IDLE;
    private boolean noMoreRequests;

    /** Must be called before gRPC's call handler returns. */
    FetchStream(
            FetchCalls calls,
            Connection connection,
            ServerCallStreamObserver<FetchReply> out,
            Consumer<FetchStream> onEnd) {
        this.calls = calls;
        this.connection = connection;
        this.out = out;
        Runnable ended = () -> {
            onEnd.accept(this);
            release();
            abandon();
        };
        out.setOnCloseHandler(ended);
        out.setOnCancelHandler(ended);
    }

    /** Serves the request of a unary call. */
    void serveOnly(FetchRequest request) {
        synchronized (this) {
            noMoreRequests = true;
        }
        onNext(request);
    }

    /** Starts to read the requests of a streaming call. */
    StreamObserver<FetchRequest> serveAll() {
        out.disableAutoRequest();
        out.setOnReadyHandler(this::readNextOnceSent);
        out.request(1);
        return this;
    }

    /** Ends the call because the broker stops. A response that is being sent still arrives. */
    void drain() {
        fail(new BrokerException(ErrorCode.SHUTTING_DOWN, "the broker is shutting down"));
        abandon();
    }

    @Override
    public void onNext(FetchRequest request) {
        FetchCharge next = calls.newCharge(connection);
        synchronized (this) {
            if (state == State.ENDED) {
                return;
            }
            state = State.FETCHING;
            charge = next;
        }
        try {
            poll = calls.fetch(connection, request, next, this);
        } catch (RuntimeException e) {
            fail(e);
        }
        if (abandoned) {
            abandon();
        }
    }

    synchronized void respond(FetchReply response) {
        if (state == State.ENDED || out.isCancelled()) {
            return;
        }
        out.onNext(response);
        state = State.SENDING;
        if (noMoreRequests) {
            onCompleted();
        } else {
            readNextOnceSent();
        }
    }

    synchronized void fail(Throwable failure) {
        if (state != State.ENDED) {
            state = State.ENDED;
            calls.fail(out, failure);
        }
    }

    @Override
    public synchronized void onCompleted() {
        noMoreRequests = true;
        if (state == State.IDLE || state == State.SENDING) {
            state = State.ENDED;
            out.onCompleted();
        }
    }

    @Override
    public void onError(Throwable cancellation) {
        // gRPC has called the cancel handler.
    }

    private synchronized void readNextOnceSent() {
        if (state == State.SENDING && out.isReady()) {
            state = State.IDLE;
            releaseCharge();
            out.request(1);
        }
    }

    private synchronized void release() {
        state = State.ENDED;
        releaseCharge();
    }

    private void releaseCharge() {
        if (charge != null) {
            charge.release();
        }
    }

    private void abandon() {
        abandoned = true;
        CompletableFuture<?> waiting = poll;
        if (waiting != null) {
            waiting.cancel(true);
        }
    }
}
