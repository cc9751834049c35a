package io.gq.simulation.world;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a task block although only one thread ever runs. The running thread takes the events. When its task blocks, it parks, and a spare
 * thread takes over. The event that resumes the task hands control back. So the operating system decides nothing.
 */
final class Carriers {

    private final Duration stuckAfter;

    private final ThreadFactory threads;
    private final BooleanSupplier step;
    private final Deque<Thread> spare = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Thread running;
    private @Nullable Thread resumed;
    private long steps; // the watchdog may read a stale value

    /**
     * @param stuckAfter the real time that one event may wait or compute
     * @param step runs one event, never throws, and returns false when the run is over
     */
    Carriers(Duration stuckAfter, ThreadFactory threads, BooleanSupplier step) {
        this.threads = threads;
        this.stuckAfter = stuckAfter;
        this.step = step;
    }

    /** @throws Stuck if a task loops, or waits in a way that is not simulated */
    void run() {
        handTo(newCarrier());
        long stepsBefore = -1;
        long cpuBeforeNanos = 0;
        while (!endsSoon()) {
            Thread thread = Objects.requireNonNull(running);
            long cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
            if (steps != stepsBefore) {
                stepsBefore = steps;
                cpuBeforeNanos = cpuNanos;
            } else if (thread.getState() != Thread.State.RUNNABLE) {
                throw new Stuck("A task waits in a way that is not simulated.", thread);
            } else if (cpuNanos - cpuBeforeNanos
                    > stuckAfter.toNanos()) { // processor time, because the machine may be overloaded
                throw new Stuck("A task does not return.", thread);
            }
        }
    }

    private boolean endsSoon() {
        try {
            ended.get(stuckAfter.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    long steps() {
        return steps;
    }

    /** Parks the calling task until {@link #resume} names its thread. */
    void suspend() {
        handTo(spare.isEmpty() ? newCarrier() : spare.pop());
        awaitTurn();
    }

    /** Must be the last action of the current event. */
    void resume(Thread suspended) {
        resumed = suspended;
    }

    private Thread newCarrier() {
        Thread carrier = threads.newThread(this::carry);
        carrier.setDaemon(true);
        carrier.start();
        return carrier;
    }

    private void carry() {
        awaitTurn();
        while (!ended.isDone()) {
            steps++;
            if (!step.getAsBoolean()) {
                ended.complete(null);
                spare.forEach(LockSupport::unpark);
            } else if (resumed != null) {
                Thread next = resumed;
                resumed = null;
                spare.push(Thread.currentThread());
                handTo(next);
                awaitTurn();
            }
        }
    }

    private void handTo(Thread next) {
        running = next;
        LockSupport.unpark(next);
    }

    private void awaitTurn() {
        while (running != Thread.currentThread() && !ended.isDone()) {
            LockSupport.park(this);
        }
    }
}
