package io.gq.client.internal;

import io.gq.core.time.Scheduler;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One call of {@code Broker.FetchStream}, which carries one fetch at a time. Any failure ends it. Thread-safe. */
final class FetchStream extends ClientCall.Listener<FetchResponse> {

    private final BrokerConnection connection;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final ClientCall<FetchRequest, FetchResponse> call;
    private @Nullable CompletableFuture<FetchResponse> awaited;
    private long deadlineNanos;

    /** A timer for each fetch would wake the scheduler each time, so one timer serves all fetches until it fires. */
    private Scheduler.@Nullable Cancellable timer;

    private long timerNanos;
    private boolean started;
    private boolean ended;

    FetchStream(BrokerConnection connection, Scheduler scheduler, LongSupplier nanoTime) {
        this.connection = connection;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.call = connection.channel().newCall(Calls.FETCH_STREAM, CallOptions.DEFAULT);
    }

    BrokerConnection connection() {
        return connection;
    }

    /** Completes the future as {@link Calls#unary} would. Returns false instead if the stream is busy or has ended. */
    synchronized boolean trySend(FetchRequest request, Duration timeout, CompletableFuture<FetchResponse> response) {
        if (ended || awaited != null) {
            return false;
        }
        awaited = response;
        deadlineNanos = nanoTime.getAsLong() + timeout.toNanos();
        if (timer == null || deadlineNanos - timerNanos < 0) {
            setTimer();
        }
        if (!started) {
            started = true;
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE); // the broker sends nothing unasked
        }
        if (!ended) {
            call.sendMessage(request);
        }
        return true;
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    void cancel() {
        end(Status.CANCELLED.withDescription("cancelled by the client"), new Metadata());
    }

    private void setTimer() {
        stopTimer();
        timerNanos = deadlineNanos;
        timer = scheduler.after(Duration.ofNanos(deadlineNanos - nanoTime.getAsLong()), this::checkDeadline);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** A stream that is idle when its timer fires ends too, so that an abandoned one does not keep its connection open. */
    private void checkDeadline() {
        synchronized (this) {
            if (ended) {
                return;
            }
            if (nanoTime.getAsLong() - deadlineNanos < 0) {
                setTimer();
                return;
            }
        }
        end(Status.DEADLINE_EXCEEDED.withDescription("the broker did not respond in time"), new Metadata());
    }

    @Override
    public void onMessage(FetchResponse response) {
        CompletableFuture<FetchResponse> waiting = takeAwaited();
        if (waiting != null) {
            waiting.complete(response);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end(status.isOk() ? Status.UNIMPLEMENTED.withDescription("the broker ended the stream") : status, trailers);
    }

    private void end(Status status, Metadata trailers) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            stopTimer();
        }
        call.cancel("the fetch stream has ended", null);
        CompletableFuture<FetchResponse> waiting = takeAwaited();
        if (waiting != null) {
            waiting.completeExceptionally(status.asRuntimeException(trailers));
        }
    }

    private synchronized @Nullable CompletableFuture<FetchResponse> takeAwaited() {
        CompletableFuture<FetchResponse> waiting = awaited;
        awaited = null;
        return waiting;
    }
}
