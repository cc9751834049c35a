package io.gq.client.producer;

import io.gq.client.internal.LoopThread;
import io.gq.core.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a {@link Sender} one at a time, in order. They never block and cost less than waking a thread, so the thread that
 * brings a record or a response can run them itself. Thread-safe.
 */
final class SenderLoop implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SenderLoop.class);

    /** The producer's own thread runs the rest, so that other threads cannot keep one caller busy. */
    static final int TASKS_PER_CALL_MAX = 16;

    private static final long CLOSE_WAIT_S = 5;

    private final LoopThread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The thread that raises it from 0 runs the tasks, or passes that duty on. */
    private final AtomicInteger unfinished = new AtomicInteger();

    private volatile boolean closed;

    SenderLoop(LoopThread thread) {
        this.thread = thread;
    }

    /** Never runs the task within the call. */
    @Override
    public void execute(Runnable task) {
        if (add(task)) {
            thread.execute(this::runTasks);
        }
    }

    /** Runs the task within the call, unless another thread is running tasks. The caller must hold no lock of the producer. */
    void executeHere(Runnable task) {
        if (add(task)) {
            runTasks();
        }
    }

    /** The task does not run once another task has cancelled it. */
    Cancellable after(Duration delay, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Cancellable timer = thread.after(
                delay,
                () -> executeHere(() -> {
                    if (!cancelled.get()) {
                        task.run();
                    }
                }));
        return () -> {
            cancelled.set(true);
            timer.cancel();
        };
    }

    private boolean add(Runnable task) {
        if (closed) {
            return false;
        }
        tasks.add(task);
        return unfinished.getAndIncrement() == 0;
    }

    private void runTasks() {
        boolean more = true;
        try {
            for (int left = TASKS_PER_CALL_MAX; left > 0 && more; left--) {
                try {
                    tasks.remove().run();
                } catch (RuntimeException e) {
                    LOG.error("task failed", e);
                } finally {
                    more = unfinished.decrementAndGet() > 0;
                }
            }
        } finally {
            if (more) {
                thread.execute(this::runTasks);
            }
        }
    }

    /** Waits for the tasks that were added before the call, even if the thread is interrupted, and drops later ones. */
    @Override
    public void close() {
        CountDownLatch drained = new CountDownLatch(1);
        execute(() -> {
            closed = true;
            drained.countDown();
        });
        if (!awaitUninterruptibly(drained)) {
            LOG.warn("the producer's sender did not stop in time");
        }
        thread.close();
    }

    private static boolean awaitUninterruptibly(CountDownLatch latch) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return latch.await(CLOSE_WAIT_S, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
