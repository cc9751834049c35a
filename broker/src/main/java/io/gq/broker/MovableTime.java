package io.gq.broker;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Time that passes as it does outside, and can be moved forward: what is due by then runs at once. It moves in a hundred steps, so that a
 * task that counts its own runs sees time pass. Thread-safe.
 */
final class MovableTime implements Scheduler {

    private static final Logger LOG = LoggerFactory.getLogger(MovableTime.class);
    private static final int STEPS = 100;

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Scheduler scheduler;
    private final AtomicLong ahead = new AtomicLong(); // nanoseconds
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();

    MovableTime(InstantSource clock, LongSupplier nanoClock, Scheduler scheduler) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.scheduler = scheduler;
    }

    Instant instant() {
        return clock.instant().plusNanos(ahead.get());
    }

    long nanoTime() {
        return nanoClock.getAsLong() + ahead.get();
    }

    /** Returns when everything that was due has run, on this thread. */
    synchronized void advance(Duration by) {
        advance(List.of(this), by);
    }

    /** Moves several clocks in the same steps, because brokers compare their times. Only one thread at a time may advance a clock. */
    static void advance(List<MovableTime> clocks, Duration by) {
        if (by.isNegative()) {
            throw new IllegalArgumentException("by: " + by + " (expected: >= 0)");
        }
        long left = by.toNanos();
        for (int steps = STEPS; steps > 0; steps--) {
            long step = left / steps;
            left -= step;
            clocks.forEach(clock -> clock.ahead.addAndGet(step));
            clocks.forEach(MovableTime::runDue);
        }
        clocks.forEach(clock -> clock.waiting.forEach(Waiting::arm));
    }

    private void runDue() {
        List<Waiting> due = waiting.stream()
                .filter(task -> task.due - nanoTime() <= 0)
                .sorted(Comparator.comparingLong(task -> task.due))
                .toList();
        due.forEach(Waiting::run);
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        Waiting waits = new Waiting(nanoTime() + delay.toNanos(), task);
        waiting.add(waits);
        waits.arm();
        return waits;
    }

    @Override
    public Cancellable every(Duration delay, Runnable task) {
        return new Repeated(delay, task);
    }

    private final class Waiting implements Cancellable {

        private final long due;
        private final Runnable task;
        private final AtomicBoolean over = new AtomicBoolean();
        private Cancellable timer = () -> {};

        Waiting(long due, Runnable task) {
            this.due = due;
            this.task = task;
        }

        /** Lets the real scheduler run it when it is due, as time stands now. */
        synchronized void arm() {
            timer.cancel();
            if (!over.get()) {
                timer = scheduler.after(Duration.ofNanos(Math.max(0, due - nanoTime())), this::run);
            }
        }

        void run() {
            if (end()) {
                try {
                    task.run();
                } catch (RejectedExecutionException e) {
                    LOG.debug("a scheduled task ended because the broker is stopping", e);
                } catch (RuntimeException e) {
                    LOG.error("a scheduled task failed", e);
                }
            }
        }

        private boolean end() {
            waiting.remove(this);
            return over.compareAndSet(false, true);
        }

        @Override
        public synchronized void cancel() {
            end();
            timer.cancel();
        }
    }

    private final class Repeated implements Cancellable {

        private final Duration delay;
        private final Runnable task;
        private boolean cancelled;
        private Cancellable next;

        Repeated(Duration delay, Runnable task) {
            this.delay = delay;
            this.task = task;
            this.next = after(delay, this::run);
        }

        private void run() {
            try {
                task.run();
            } finally {
                synchronized (this) {
                    if (!cancelled) {
                        next = after(delay, this::run);
                    }
                }
            }
        }

        @Override
        public synchronized void cancel() {
            cancelled = true;
            next.cancel();
        }
    }
}
