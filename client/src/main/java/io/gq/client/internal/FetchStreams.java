package io.gq.client.internal;

import io.gq.core.time.Scheduler;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Sends a consumer's fetches on streams that it reuses, or as separate calls if a broker rejects streams. Thread-safe. */
public final class FetchStreams implements AutoCloseable {

    /** The user's quota may have been removed by then. */
    static final Duration RETRY_AFTER = Duration.ofMinutes(1);

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final List<FetchStream> streams = new CopyOnWriteArrayList<>();
    private final Map<BrokerConnection, Long> rejectedNanos = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public FetchStreams(Scheduler scheduler, LongSupplier nanoTime) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
    }

    /** As {@link Calls#unary}. */
    public CompletableFuture<FetchResponse> fetch(BrokerConnection connection, FetchRequest request, Duration timeout) {
        long now = nanoTime.getAsLong();
        rejectedNanos.values().removeIf(then -> now - then >= RETRY_AFTER.toNanos());
        if (rejectedNanos.containsKey(connection)) {
            return Calls.unary(connection.channel(), Calls.FETCH, request, timeout);
        }
        CompletableFuture<FetchResponse> streamed = new CompletableFuture<>();
        FetchStream stream = send(connection, request, timeout, streamed);
        CompletableFuture<FetchResponse> response = new CompletableFuture<>();
        Futures.whenDone(response, (value, failure) -> {
            if (response.isCancelled() && !streamed.isDone()) {
                stream.cancel();
            }
        });
        Futures.whenDone(streamed, (value, failure) -> {
            if (failure == null) {
                response.complete(value);
            } else if (Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
                response.completeExceptionally(failure);
            } else {
                rejectedNanos.put(connection, nanoTime.getAsLong());
                follow(Calls.unary(connection.channel(), Calls.FETCH, request, timeout), response);
            }
        });
        return response;
    }

    private static void follow(CompletableFuture<FetchResponse> call, CompletableFuture<FetchResponse> response) {
        Futures.whenDone(response, (value, failure) -> call.cancel(false));
        Futures.whenDone(call, (value, failure) -> {
            if (failure == null) {
                response.complete(value);
            } else {
                response.completeExceptionally(failure);
            }
        });
    }

    private FetchStream send(
            BrokerConnection connection,
            FetchRequest request,
            Duration timeout,
            CompletableFuture<FetchResponse> response) {
        for (FetchStream stream : streams) {
            if (stream.connection() == connection && stream.trySend(request, timeout, response)) {
                return stream;
            }
        }
        streams.removeIf(FetchStream::hasEnded);
        FetchStream opened = new FetchStream(connection, scheduler, nanoTime);
        boolean unused = opened.trySend(request, timeout, response);
        streams.add(opened);
        if (closed) {
            opened.cancel();
        }
        return opened;
    }

    @Override
    public void close() {
        closed = true;
        streams.forEach(FetchStream::cancel);
    }
}
