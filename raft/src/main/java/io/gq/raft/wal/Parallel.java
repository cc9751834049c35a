package io.gq.raft.wal;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Works through many groups' files on several threads, so that the disk can combine their syncs. */
final class Parallel<T> {
    private static final int THREADS_MAX = 8;

    /** Fewer items are not worth a thread. */
    private static final int ITEMS_PER_THREAD = 8;

    interface Action<T> {
        void run(T item) throws IOException;
    }

    private final Queue<T> waiting;
    private final Action<T> action;
    private final Semaphore finished = new Semaphore(0);
    private int started;
    private @Nullable Throwable failure;

    private Parallel(Collection<T> items, Action<T> action) {
        this.waiting = new ArrayDeque<>(items);
        this.action = action;
    }

    /** The caller takes part, so it does not depend on the executor. After a failure, no further item is started. */
    static <T> void forEach(Collection<T> items, Executor helpers, Action<T> action) throws IOException {
        Parallel<T> work = new Parallel<>(items, action);
        try {
            for (int i = Math.min(THREADS_MAX, items.size() / ITEMS_PER_THREAD); i > 1; i--) {
                helpers.execute(work::run);
            }
        } catch (RejectedExecutionException e) {
            // the process is stopping
        }
        work.run();
        work.await();
    }

    private void run() {
        for (T item = take(); item != null; item = take()) {
            try {
                action.run(item);
            } catch (IOException | RuntimeException | Error e) {
                fail(e);
            } finally {
                finished.release();
            }
        }
    }

    private synchronized @Nullable T take() {
        T item = waiting.poll();
        started += item == null ? 0 : 1;
        return item;
    }

    private synchronized void fail(Throwable cause) {
        waiting.clear();
        failure = failure == null ? cause : failure;
    }

    private void await() throws IOException {
        finished.acquireUninterruptibly(started());
        synchronized (this) {
            if (failure instanceof IOException e) {
                throw e;
            } else if (failure instanceof RuntimeException e) {
                throw e;
            } else if (failure instanceof Error e) {
                throw e;
            }
        }
    }

    private synchronized int started() {
        return started;
    }
}
