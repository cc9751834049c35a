package io.gq.kafka.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Combinators for requests whose items succeed or fail separately. */
public final class Futures {
    private Futures() {}

    /** Returns the call's future, or a failed one if the call throws. Services report failures both ways. */
    public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return failedFuture(e);
        }
    }

    /** Completes with the results in the order of the futures. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Starts a call for each item, in order. The result of an item whose call fails comes from {@code onFailure}. */
    public static <I, T> CompletableFuture<List<T>> each(
            Collection<I> items, Function<I, CompletableFuture<T>> call, BiFunction<I, Throwable, T> onFailure) {
        List<CompletableFuture<T>> results = new ArrayList<>(items.size());
        for (I item : items) {
            results.add(attempt(() -> call.apply(item)).exceptionally(failure -> onFailure.apply(item, failure)));
        }
        return all(results);
    }

    /** Like {@link #each}, but starts a call only when the previous one has completed. */
    public static <I, T> CompletableFuture<List<T>> inTurn(
            Executor executor,
            Collection<I> items,
            Function<I, CompletableFuture<T>> call,
            BiFunction<I, Throwable, T> onFailure) {
        List<CompletableFuture<T>> results = new ArrayList<>(items.size());
        CompletableFuture<T> previous = completedFuture(null);
        for (I item : items) {
            previous = previous.thenComposeAsync(done -> call.apply(item), executor)
                    .exceptionally(failure -> onFailure.apply(item, failure));
            results.add(previous);
        }
        return all(results);
    }

    public static <T> CompletableFuture<T> delayed(Scheduler scheduler, Duration delay, T value) {
        CompletableFuture<T> result = new CompletableFuture<>();
        scheduler.after(delay, () -> result.complete(value));
        return result;
    }
}
