package io.gq.gateway.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combinators for futures. */
public final class Async {

    private static final int PARALLEL = 8;

    private Async() {}

    /** Turns a thrown exception into a failed future. */
    public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> action) {
        try {
            return action.get();
        } catch (RuntimeException e) {
            return failedFuture(e);
        }
    }

    public static <T> void onDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        var unused = future.whenComplete(action);
    }

    /** Repeats a step while it returns true, in constant stack space. */
    public static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        resume(step, done);
        return done;
    }

    private static void resume(Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> done) {
        CompletableFuture<Boolean> next;
        do {
            next = attempt(step);
        } while (next.isDone() && !next.isCompletedExceptionally() && next.join());
        onDone(next, (more, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (more) {
                resume(step, done);
            } else {
                done.complete(null);
            }
        });
    }

    /** Maps a few items at a time and keeps their order. */
    public static <T, R> CompletableFuture<List<R>> map(List<T> items, Function<T, CompletableFuture<R>> mapper) {
        List<R> results = new ArrayList<>(Collections.nCopies(items.size(), null));
        AtomicInteger next = new AtomicInteger();
        Supplier<CompletableFuture<Boolean>> step = () -> {
            int index = next.getAndIncrement();
            if (index >= items.size()) {
                return completedFuture(false);
            }
            return mapper.apply(items.get(index)).thenApply(result -> {
                results.set(index, result);
                return true;
            });
        };
        return CompletableFuture.allOf(
                        Stream.generate(() -> repeat(step)).limit(PARALLEL).toArray(CompletableFuture[]::new))
                .thenApply(done -> results);
    }

    /** Returns the fallback if a broker or partition is unavailable. */
    public static <T> CompletableFuture<T> orDuringOutage(CompletableFuture<T> future, @Nullable T fallback) {
        return future.exceptionally(failure -> {
            Failures.tolerateOutage(failure);
            return fallback;
        });
    }

    /** Maps the numbers from 0 to {@code count}, exclusive. */
    public static <R> CompletableFuture<List<R>> mapRange(int count, Function<Integer, CompletableFuture<R>> mapper) {
        return map(IntStream.range(0, count).boxed().toList(), mapper);
    }
}
