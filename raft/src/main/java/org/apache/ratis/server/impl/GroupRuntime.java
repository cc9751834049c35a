package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import java.util.concurrent.Executor;

/** Runs the steps of all groups, now or later. */
final class GroupRuntime implements Executor {

    private final Executor pool;
    private final Scheduler scheduler;

    /**
     * @param pool grows with need: a step may wait for a disk, or for a step of another group
     * @param scheduler for what is due later
     */
    GroupRuntime(Executor pool, Scheduler scheduler) {
        this.pool = pool;
        this.scheduler = scheduler;
    }

    /** Runs a step, and then the turns that it left for later.  */
    @Override
    public void execute(Runnable step) {
        pool.execute(() -> Turn.runWithFollowing(step));
    }

    /** What is due later; its tasks must be short. */
    Scheduler scheduler() {
        return scheduler;
    }
}
