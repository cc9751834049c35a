package io.gq.simulation.world;

import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A process: it runs tasks until it is killed. As an executor it is an unbounded pool, which starts each task after a random delay and so in
 * any order. An exception that escapes from a task fails the run.
 */
public final class SimulatedProcess implements Executor, Scheduler, Waits {

    private static final long HAND_OFF_NANOS = 200_000;

    /** One hand-off in so many is to a thread that the operating system has descheduled. */
    private static final int DESCHEDULED_ONE_IN = 200;

    private static final long DESCHEDULED_NANOS = 30_000_000;

    /** Unwinds the blocked tasks of a killed process. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super(null, null, false, false);
        }
    }

    private final World world;
    private final String name;
    private final Deque<Runnable> backlog = new ArrayDeque<>();
    /** By thread id, because all threads have the same hash code here. */
    private final Map<Long, Thread> blocked = new LinkedHashMap<>();

    private final List<Runnable> onExit = new ArrayList<>();
    private final List<Runnable> invariants = new ArrayList<>();
    private boolean alive = true;
    private boolean paused;
    private boolean catchingUp;
    private long taskCostNanos;
    private int preemptedOneIn;

    SimulatedProcess(World world, String name) {
        this.world = world;
        this.name = name;
    }

    public World world() {
        return world;
    }

    public String name() {
        return name;
    }

    public boolean alive() {
        return alive;
    }

    /** Adds a check that runs whenever a task has ended or blocked. It must not change anything. */
    public void invariant(Runnable check) {
        invariants.add(check);
    }

    /** Runs the checks in the middle of a task that does several things, one of which could undo another. */
    public void checkInvariantNow() {
        try {
            world.observe(() -> {
                checkInvariant();
                return true;
            });
        } catch (AssertionError e) {
            world.fail(e);
        }
    }

    void checkInvariant() {
        for (int i = 0; alive && i < invariants.size(); i++) {
            invariants.get(i).run();
        }
    }

    /** Adds what the operating system does when the process ends. */
    public void onExit(Runnable action) {
        onExit.add(action);
    }

    /** A task that is running continues to its end, so everything that it could affect must check {@link #alive}. */
    public void kill() {
        if (alive) {
            if (equals(world.running())) { // the task that is being cut short may have sent something
                world.current(null);
                checkInvariant();
                world.current(this);
            }
            alive = false;
            backlog.clear();
            blocked.values().forEach(world::unwind);
            blocked.clear();
            List.copyOf(onExit).forEach(Runnable::run);
        }
    }

    /** Tasks that become due during a pause run after it. */
    public void paused(boolean pause) {
        paused = pause;
        catchUp();
    }

    /** Lets each task take up to this much time, so that they queue as on an overloaded machine; 0 ends that. */
    public void starve(long costNanos) {
        taskCostNanos = costNanos;
    }

    /** Lets a task lose the processor before one in so many of Raft's locks, which exposes races within tasks; 0 ends that. */
    public void preempt(int oneIn) {
        preemptedOneIn = oneIn;
    }

    void offerPreemption() {
        if (preemptedOneIn > 0 && Draw.oneIn(world.random(), preemptedOneIn)) {
            pause(Duration.ofNanos(world.latencyNanos(DESCHEDULED_NANOS)));
        }
    }

    @Override
    public void execute(Runnable task) {
        boolean descheduled = world.random().nextInt(DESCHEDULED_ONE_IN) == 0;
        after(world.latencyNanos(descheduled ? DESCHEDULED_NANOS : HAND_OFF_NANOS), task);
    }

    public Cancellable after(long delayNanos, Runnable task) {
        return world.timeline().after(delayNanos, this, task);
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        return after(TimeUnit.NANOSECONDS.convert(delay), task);
    }

    @Override
    public Cancellable every(Duration delay, Runnable task) {
        Periodic periodic = new Periodic(this, delay, task);
        periodic.schedule();
        return periodic;
    }

    /** Runs a task as soon as the process can, in the order of the calls. Must be the last action of an event. */
    public void dispatch(Runnable task) {
        if (!alive) {
            return;
        }
        if (paused || catchingUp || taskCostNanos > 0) {
            backlog.add(task);
            catchUp();
        } else {
            run(task);
        }
    }

    private void catchUp() {
        if (catchingUp || paused || backlog.isEmpty()) {
            return;
        }
        catchingUp = true;
        world.timeline().after(taskCostNanos == 0 ? 0 : world.latencyNanos(taskCostNanos), () -> {
            Runnable task = paused ? null : backlog.poll();
            catchingUp = false;
            catchUp();
            if (task != null) {
                run(task);
            }
        });
    }

    private void run(Runnable task) {
        world.current(this);
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            if (alive) {
                world.fail(e);
            }
        }
    }

    @Override
    public <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        await(future, null);
        return future.join();
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(future, timeout);
        return future.get(0, TimeUnit.NANOSECONDS);
    }

    /** Blocks the calling task. */
    public void pause(Duration duration) {
        await(new CompletableFuture<>(), duration);
    }

    /** Blocks the calling task until the future is done or the timeout has passed. */
    public void await(CompletableFuture<?> future, @Nullable Duration timeout) {
        if (alive && !future.isDone()) {
            Wakeup wakeup = new Wakeup(Thread.currentThread());
            blocked.put(Thread.currentThread().getId(), Thread.currentThread());
            Cancellable timer = timeout == null ? () -> {} : after(timeout, wakeup);
            var unused = future.whenComplete((value, failure) -> execute(wakeup));
            world.carriers().suspend();
            world.current(this);
            timer.cancel();
        }
        checkAlive();
    }

    /** Unwinds the calling task if the process was killed. */
    public void checkAlive() {
        if (!alive) {
            throw new Killed();
        }
    }

    /** Both the future and the timeout may run it. */
    private final class Wakeup implements Runnable {

        private @Nullable Thread thread;

        Wakeup(Thread thread) {
            this.thread = thread;
        }

        @Override
        public void run() {
            if (thread != null) {
                blocked.remove(thread.getId());
                world.carriers().resume(thread);
                thread = null;
            }
        }
    }
}
