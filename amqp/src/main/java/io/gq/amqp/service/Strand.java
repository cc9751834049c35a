package io.gq.amqp.service;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks one at a time and in order, on the threads of another executor. What only its tasks use needs no lock. Thread-safe. */
public final class Strand implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(Strand.class);

    /** After this many tasks, others get the thread. */
    private static final int TURN_TASKS = 1_024;

    private final Executor threads;
    private final Consumer<RuntimeException> onFailure;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** @param onFailure runs in the strand after a task has thrown */
    public Strand(Executor threads, Consumer<RuntimeException> onFailure) {
        this.threads = threads;
        this.onFailure = onFailure;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        schedule();
    }

    /** Returns a future with the same result that completes in this strand. */
    public <T> CompletableFuture<T> adopt(CompletableFuture<T> future) {
        return future.whenCompleteAsync((result, failure) -> {}, this);
    }

    /** Runs the action in this strand once the future is done. */
    public <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        var unused = future.whenComplete((result, failure) -> execute(() -> action.accept(result, failure)));
    }

    /** Returns a trigger for use in this strand. However often it is run, the task runs once after the tasks that are waiting now. */
    public Runnable coalescing(Runnable task) {
        boolean[] pending = {false};
        Runnable run = () -> {
            pending[0] = false;
            task.run();
        };
        return () -> {
            if (!pending[0]) {
                pending[0] = true;
                execute(run);
            }
        };
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                threads.execute(this::runTurn);
            } catch (RejectedExecutionException e) {
                LOG.debug("tasks were dropped because the broker has stopped", e);
            }
        }
    }

    private void runTurn() {
        try {
            for (int left = TURN_TASKS; left > 0 && !tasks.isEmpty(); left--) {
                try {
                    tasks.remove().run();
                } catch (RuntimeException e) {
                    onFailure.accept(e);
                }
            }
        } finally {
            scheduled.set(false);
            if (!tasks.isEmpty()) {
                schedule();
            }
        }
    }
}
