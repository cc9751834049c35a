package io.gq.core.time;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Gathers items until an executor gets to them, so that a burst costs one task. An item that is added again while it waits is handled
 * once. Batches are handled one at a time, in order. Thread-safe.
 */
public final class Batches<T> {
    private final Executor executor;
    private final Consumer<Collection<T>> handler;
    private Set<T> waiting = new LinkedHashSet<>();
    private boolean scheduled;

    public Batches(Executor executor, Consumer<Collection<T>> handler) {
        this.executor = executor;
        this.handler = handler;
    }

    public void add(T item) {
        synchronized (this) {
            waiting.add(item);
            if (scheduled) {
                return;
            }
            scheduled = true;
        }
        executor.execute(this::handle);
    }

    private void handle() {
        try {
            handler.accept(take());
        } finally {
            if (hasMore()) {
                executor.execute(this::handle);
            }
        }
    }

    private synchronized Set<T> take() {
        Set<T> batch = waiting;
        waiting = new LinkedHashSet<>();
        return batch;
    }

    private synchronized boolean hasMore() {
        scheduled = !waiting.isEmpty();
        return scheduled;
    }
}
