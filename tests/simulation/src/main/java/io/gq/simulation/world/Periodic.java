package io.gq.simulation.world;

import io.gq.core.time.Scheduler;
import java.time.Duration;

/** A task that is repeated with a fixed delay. */
final class Periodic implements Runnable, Scheduler.Cancellable {

    private final Scheduler scheduler;
    private final Duration delay;
    private final Runnable task;
    private boolean cancelled;

    Periodic(Scheduler scheduler, Duration delay, Runnable task) {
        this.scheduler = scheduler;
        this.delay = delay;
        this.task = task;
    }

    void schedule() {
        scheduler.after(delay, this);
    }

    @Override
    public void run() {
        if (!cancelled) {
            task.run();
            schedule();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
    }
}
