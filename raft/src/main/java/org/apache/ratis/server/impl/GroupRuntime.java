package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs the steps of all groups, now or later. */
final class GroupRuntime implements Executor {

    private final Executor pool;
    private final Executor rounds;
    private final Scheduler scheduler;

    /**
     * @param pool grows with need: a step may wait for a disk, or for a step of another group
     * @param rounds runs short steps without waking a thread
     * @param scheduler for what is due later
     */
    GroupRuntime(Executor pool, Executor rounds, Scheduler scheduler) {
        this.pool = pool;
        this.rounds = rounds;
        this.scheduler = scheduler;
    }

    /** Runs a task, and then the steps that it left for later. */
    @Override
    public void execute(Runnable step) {
        pool.execute(() -> SerialStep.runWithFollowing(step));
    }

    /** As {@link #execute}, for a caller that must not fail because of another group's task. */
    void executeUnlessStopping(Runnable step) {
        try {
            execute(step);
        } catch (RejectedExecutionException e) {
            // the process is stopping
        }
    }

    Executor rounds() {
        return rounds;
    }

    /** What is due later; its tasks must be short. */
    Scheduler scheduler() {
        return scheduler;
    }
}
