package io.gq.core.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Blocks a thread until a future completes. A simulation runs its other threads meanwhile, and counts the timeout on its own clock. */
public interface Waits {

    /** Waits on this machine's clock. */
    Waits REAL = new Waits() {
        @Override
        public <T extends @Nullable Object> T join(CompletableFuture<T> future) {
            return future.join();
        }

        @Override
        public <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
                throws InterruptedException, ExecutionException, TimeoutException {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
    };

    /** As {@link CompletableFuture#join}. The caller must hold no lock. */
    <T extends @Nullable Object> T join(CompletableFuture<T> future);

    /** As {@link CompletableFuture#get(long, TimeUnit)}. The caller must hold no lock. */
    <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException;
}
