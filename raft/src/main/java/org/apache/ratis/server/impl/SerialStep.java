package org.apache.ratis.server.impl;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A step that runs once at a time, and once more if it was woken meanwhile. It runs in a pool, or as a short step in the round of the event
 * loop that woke it. Thread-safe.
 */
final class SerialStep implements Runnable {

    /** What a thread of the pool does after its present task; null in other threads. */
    private static final ThreadLocal<@Nullable Set<SerialStep>> FOLLOWING = new ThreadLocal<>();

    private final Executor pool;
    private final Runnable step;
    private final Executor rounds;
    private final BooleanSupplier shortStep;
    private final Runnable inRound = this::runShort;
    private final AtomicInteger woken = new AtomicInteger();

    /**
     * @param step must not throw
     * @param shortStep does as much of the step as needs no waiting, and returns false if the step has to do the rest; must not throw
     */
    SerialStep(Executor pool, Runnable step, Executor rounds, BooleanSupplier shortStep) {
        this.pool = pool;
        this.step = step;
        this.rounds = rounds;
        this.shortStep = shortStep;
    }

    /** Runs a task of the pool, and then the step that it left for later. Of several it runs one: none may have to wait for another. */
    static void runWithFollowing(Runnable task) {
        Set<SerialStep> following = new LinkedHashSet<>();
        FOLLOWING.set(following);
        try {
            task.run();
        } finally {
            FOLLOWING.remove();
            SerialStep here = null;
            for (SerialStep next : following) {
                if (here != null) {
                    here.wake();
                }
                here = next;
            }
            if (here != null) {
                here.wakeHere();
            }
        }
    }

    void wake() {
        if (woken.getAndIncrement() == 0) {
            pool.execute(this);
        }
    }

    /**
     * The calling thread runs the step after its present task, because handing it on costs more than most steps do. The task may still
     * wait for the step.
     */
    void wakeSoon() {
        Set<SerialStep> following = FOLLOWING.get();
        if (following != null) {
            following.add(this);
        } else if (woken.getAndIncrement() == 0) {
            rounds.execute(inRound);
        }
    }

    private void runShort() {
        int seen = woken.get();
        if (!shortStep.getAsBoolean()) {
            pool.execute(this);
        } else if (woken.addAndGet(-seen) > 0) {
            rounds.execute(inRound);
        }
    }

    private void wakeHere() {
        if (woken.getAndIncrement() == 0) {
            run();
        }
    }

    @Override
    public void run() {
        int seen = woken.get();
        while (seen > 0) {
            step.run();
            seen = woken.addAndGet(-seen);
            if (seen > 0) {
                handOn();
            }
        }
    }

    /** What was to follow does not wait for one step more. */
    private static void handOn() {
        Set<SerialStep> following = FOLLOWING.get();
        if (following != null) {
            following.forEach(SerialStep::wake);
            following.clear();
        }
    }
}
