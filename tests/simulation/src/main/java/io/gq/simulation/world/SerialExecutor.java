package io.gq.simulation.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** Runs tasks one at a time and in order, as a single thread does. A task that blocks holds up the next one. */
public final class SerialExecutor implements Executor {

    private final Executor executor;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean active;

    public SerialExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!active) {
            active = true;
            executor.execute(this::drain);
        }
    }

    private void drain() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        active = false;
    }
}
