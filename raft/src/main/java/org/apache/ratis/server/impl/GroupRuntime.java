package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of all groups, now or later. */
final class GroupRuntime implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRuntime.class);

    private static final Duration RETRY = Duration.ofMillis(100);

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

    /** Runs a step, and then the turns that it left for later. It is never given up: a group whose step is lost stands still. */
    @Override
    public void execute(Runnable step) {
        try {
            pool.execute(() -> Turn.runWithFollowing(step));
        } catch (OutOfMemoryError e) {
            LOG.warn("no thread available for a Raft task, retrying in {} ms", RETRY.toMillis(), e);
            scheduler.after(RETRY, () -> execute(step));
        }
    }

    /** What is due later; its tasks must be short. */
    Scheduler scheduler() {
        return scheduler;
    }
}
