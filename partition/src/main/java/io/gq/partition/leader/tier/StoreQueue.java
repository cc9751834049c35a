package io.gq.partition.leader.tier;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs a few tasks that wait for the object store at a time, in order, and paces them by the bytes that they send. Thread-safe. */
public final class StoreQueue implements Executor {

    private static final int RUNNING_MAX = 2;

    private final Executor threads;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final LongSupplier bytesPerSecond;

    // Guarded by this.
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int running;
    private long pausedUntilNs;

    /**
     * @param threads grows as needed
     * @param bytesPerSecond 0 for no limit
     */
    public StoreQueue(Executor threads, Scheduler scheduler, LongSupplier nanoClock, LongSupplier bytesPerSecond) {
        this.threads = threads;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.bytesPerSecond = bytesPerSecond;
        this.pausedUntilNs = nanoClock.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (running == RUNNING_MAX) {
                return;
            }
            running++;
        }
        threads.execute(this::work);
    }

    /** Delays the tasks that have not started yet. Call it before sending, so that the transfer counts as part of the pause. */
    synchronized void charge(int bytes) {
        long rate = bytesPerSecond.getAsLong();
        long nowNs = nanoClock.getAsLong();
        long owedNs = rate == 0 ? 0 : Math.max(0, pausedUntilNs - nowNs) + TimeUnit.SECONDS.toNanos(bytes) / rate;
        pausedUntilNs = nowNs + owedNs;
    }

    private void work() {
        Runnable task;
        long pauseNs;
        synchronized (this) {
            if (waiting.isEmpty()) {
                running--;
                return;
            }
            pauseNs = bytesPerSecond.getAsLong() == 0 ? 0 : pausedUntilNs - nanoClock.getAsLong();
            task = pauseNs > 0 ? null : waiting.remove();
        }
        if (task == null) {
            // In steps, so that removing the limit ends a long pause.
            scheduler.after(Duration.ofNanos(Math.min(pauseNs, TimeUnit.SECONDS.toNanos(1))), this::resume);
            return;
        }
        try {
            task.run();
        } finally {
            resume();
        }
    }

    private void resume() {
        try {
            threads.execute(this::work);
        } catch (RejectedExecutionException e) {
            // The broker is stopping.
        }
    }
}
