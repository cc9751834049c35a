package io.gq.cli.support;

import io.gq.core.io.IoConsumer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;

/** Runs blocking work on a few threads. */
public final class Parallel {

    private Parallel() {}

    /** Starts the items in order, and returns when all are done. The first failure interrupts the others and is thrown. */
    public static <T> void forEach(Collection<T> items, int threads, IoConsumer<T> task) throws IOException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        ExecutorService pool = threads();
        try {
            CompletionService<Boolean> workers = new ExecutorCompletionService<>(pool);
            int count = Math.min(threads, items.size());
            for (int i = 0; i < count; i++) {
                var unused = workers.submit(() -> {
                    for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                        task.accept(item);
                    }
                    return true;
                });
            }
            for (int i = 0; i < count; i++) {
                result(workers.take());
            }
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            waiting.clear();
            pool.shutdownNow();
        }
    }

    public static ExecutorService threads() {
        return Executors.newCachedThreadPool(daemons("gq-worker"));
    }

    /** Creates threads that do not keep the command from exiting. */
    public static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Waits for a task, and throws its failure unwrapped. */
    public static <T> T result(Future<T> future) throws IOException {
        try {
            return future.get();
        } catch (InterruptedException e) {
            throw interrupted();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() instanceof UncheckedIOException wrapped ? wrapped.getCause() : e.getCause();
            if (cause instanceof IOException io) {
                throw io;
            }
            if (cause instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new IllegalStateException(cause);
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted");
    }
}
