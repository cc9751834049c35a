package org.apache.ratis.server.impl;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/** One group's share of a pool of all groups: it can be shut down, and waited for, by itself. Thread-safe. */
final class GroupTasks extends AbstractExecutorService {

    private static final ThreadLocal<@Nullable GroupTasks> IN_PLACE = new ThreadLocal<>();

    private final Executor pool;
    private final CountDownLatch terminated = new CountDownLatch(1);
    private int running;
    private boolean shutdown;

    GroupTasks(Executor pool) {
        this.pool = pool;
    }

    /**
     * Makes a call whose tasks of this group are short and wait for nothing: they run within it, not in the pool. Those of other groups do
     * not: who is told something by the call may go on to another group, with what has to wait.
     */
    <T, E extends Exception> T inPlace(CheckedSupplier<T, E> call) throws E {
        GroupTasks outer = IN_PLACE.get();
        IN_PLACE.set(this);
        try {
            return call.get();
        } finally {
            IN_PLACE.set(outer);
        }
    }

    @Override
    public void execute(Runnable task) {
        begin();
        if (equals(IN_PLACE.get())) {
            run(task);
            return;
        }
        boolean taken = false;
        try {
            pool.execute(() -> run(task));
            taken = true;
        } finally {
            if (!taken) {
                end();
            }
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        if (shutdown) {
            throw new RejectedExecutionException("the group is closed");
        }
        running++;
    }

    private synchronized void end() {
        running--;
        tellIfTerminated();
    }

    private void tellIfTerminated() {
        if (shutdown && running == 0) {
            terminated.countDown();
        }
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        tellIfTerminated();
    }

    /** What runs goes on. */
    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }
}
