package io.gq.simulation.sockets;

import io.gq.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The order in which {@code RoundLoop} runs its work, without its threads: tasks, then steps and the tasks that they add, then the last
 * steps. If a step blocks for a tick or two, the tasks continue without it, and further steps go to the pool.
 */
final class Rounds implements Executor {

    private static final Duration TICK = Duration.ofMillis(25);

    private final SimulatedProcess process;
    private final Executor pool;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private final Deque<Runnable> lastSteps = new ArrayDeque<>();

    /** Set for the duration of the rounds, also while they are blocked. */
    private @Nullable Thread runner;

    /** The thread that may act as the loop; null while steps run. */
    private @Nullable Thread owner;

    private boolean woken;
    private boolean ticking;
    private boolean standingIn;
    private long progress;

    Rounds(SimulatedProcess process, Executor pool) {
        this.process = process;
        this.pool = pool;
    }

    boolean isOwner(Thread thread) {
        return thread.equals(owner);
    }

    boolean isRunByCaller() {
        return Thread.currentThread().equals(runner);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    /** As {@link #execute}, without an event of its own. Must be the last action of a task of the process. */
    void executeNow(Runnable task) {
        tasks.add(task);
        run();
    }

    /** Called within the rounds. */
    void step(Runnable step, boolean last) {
        (last ? lastSteps : steps).add(step);
        if (standingIn) {
            spill();
        } else if (!ticking) {
            tickAfter(progress - 1);
        }
    }

    private void wake() {
        if (!woken && (runner == null || standingIn)) {
            woken = true;
            process.execute(() -> {
                woken = false;
                run();
            });
        }
    }

    private void run() {
        if (runner == null) {
            runner = Thread.currentThread();
            runTasks();
            while (!steps.isEmpty() || !lastSteps.isEmpty()) {
                runSteps(steps.isEmpty() ? lastSteps : steps);
                runTasks();
            }
            runner = null;
        } else if (standingIn && owner == null) {
            runTasks();
        }
    }

    private void runTasks() {
        owner = Thread.currentThread();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        owner = null;
        process.world().locks().signal(this);
    }

    private void runSteps(Deque<Runnable> queue) {
        for (int left = queue.size(); left > 0 && !queue.isEmpty(); left--) {
            progress++;
            SimulatedIoThreads.runUnlessRejected(queue.remove());
            process.checkInvariantNow(); // one round can flush an entry, acknowledge it and truncate it
        }
        progress++;
        standingIn = false;
        process.world().locks().await(this, () -> owner == null, null);
    }

    private void tickAfter(long seen) {
        ticking = true;
        process.after(TICK, () -> {
            ticking = false;
            if (runner != null) {
                if (progress == seen) {
                    standIn();
                }
                tickAfter(progress);
            }
        });
    }

    private void standIn() {
        spill();
        if (owner == null && !standingIn) {
            process.world().trace().reached("raft: a step blocked its event loop");
            standingIn = true;
            wake();
        }
    }

    private void spill() {
        while (!steps.isEmpty() || !lastSteps.isEmpty()) {
            pool.execute((steps.isEmpty() ? lastSteps : steps).remove());
        }
    }
}
