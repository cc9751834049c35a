package io.gq.partition.leader.delay;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs asynchronous tasks one after another, in the order of their submission. Thread-safe. */
final class SerialTasks {

    private final Executor executor;
    private final Deque<Supplier<CompletableFuture<?>>> queued = new ArrayDeque<>();
    private boolean running;

    SerialTasks(Executor executor) {
        this.executor = executor;
    }

    <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(started -> task.get());
        boolean idle;
        synchronized (this) {
            queued.add(() -> {
                turn.complete(null);
                return result;
            });
            idle = !running;
            running = true;
        }
        if (idle) {
            executor.execute(this::drain);
        }
        return result.copy(); // a caller that cancels must not let the next task start early
    }

    private void drain() {
        for (var task = next(); task != null; task = next()) {
            CompletableFuture<?> result = task.get();
            if (!result.isDone()) {
                var unused = result.whenCompleteAsync((value, failure) -> drain(), executor);
                return;
            }
        }
    }

    private synchronized @Nullable Supplier<CompletableFuture<?>> next() {
        running = !queued.isEmpty();
        return queued.poll();
    }
}
