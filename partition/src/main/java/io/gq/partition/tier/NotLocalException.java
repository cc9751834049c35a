package io.gq.partition.tier;

import io.gq.core.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read needs records that are still being loaded from the object store. To a caller that does not know it, it is an ordinary retriable
 * error.
 */
public final class NotLocalException extends RemoteReadException {

    private static final long serialVersionUID = 1L;

    /** Ends a task that needs more chunks at a time than the cache keeps. */
    private static final int LOADS_MAX = 10_000;

    private final transient CompletableFuture<?> loaded;

    NotLocalException(CompletableFuture<?> loaded) {
        super(ErrorCode.NOT_READY, "The records are being loaded from the object store; try again.");
        this.loaded = loaded;
    }

    /** Runs the action once the load has succeeded, has failed or is overdue. The action must not block. */
    public void whenLoaded(Runnable action) {
        var unused = loaded.whenComplete((result, failure) -> action.run());
    }

    /** Runs a read on the executor, and again after each load that it has to wait for. No thread is blocked meanwhile. */
    public static <T extends @Nullable Object> CompletableFuture<T> retrying(Supplier<T> read, Executor executor) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(read, executor, LOADS_MAX, result);
        return result;
    }

    private static <T extends @Nullable Object> void attempt(
            Supplier<T> read, Executor executor, int loadsLeft, CompletableFuture<T> result) {
        try {
            var unused = CompletableFuture.supplyAsync(read, executor).whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else if (loadsLeft > 0 && failure.getCause() instanceof NotLocalException pending) {
                    pending.whenLoaded(() -> attempt(read, executor, loadsLeft - 1, result));
                } else {
                    result.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
    }

    /** A replay raises one for most chunks, and none is a fault. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
