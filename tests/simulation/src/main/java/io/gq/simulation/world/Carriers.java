package io.gq.simulation.world;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a task block although only one thread ever runs. The running thread takes the events. When its task blocks, it parks, and a spare
 * thread takes over. The event that resumes the task hands control back. So the operating system decides nothing.
 */
final class Carriers {

    /** Real time after which a task that is still waiting counts as stuck. */
    private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

    private final BooleanSupplier step;
    private final Deque<Thread> spare = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Thread running;
    private @Nullable Thread resumed;
    private long steps; // the watchdog may read a stale value

    /** @param step runs one event, never throws, and returns false when the run is over */
    Carriers(BooleanSupplier step) {
        this.step = step;
    }

    /** @throws AssertionError if a task waits in a way that is not simulated, such as for a lock that a blocked task holds */
    void run() {
        handTo(newCarrier());
        for (long before = -1; steps != before || isRunnable(); ) {
            before = steps;
            if (endsSoon()) {
                return;
            }
        }
        AssertionError stuck = new AssertionError("A task neither returns nor blocks through Waits.");
        stuck.setStackTrace(Objects.requireNonNull(running).getStackTrace());
        throw stuck;
    }

    private boolean endsSoon() {
        try {
            ended.get(STUCK_AFTER.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** On an overloaded machine a task may be slow, which is no failure. */
    private boolean isRunnable() {
        return Objects.requireNonNull(running).getState() == Thread.State.RUNNABLE;
    }

    long steps() {
        return steps;
    }

    /** Parks the calling task until {@link #resume} names its thread. */
    void suspend() {
        handTo(spare.isEmpty() ? newCarrier() : spare.pop());
        awaitTurn();
    }

    /** Must be the last action of the current event. */
    void resume(Thread suspended) {
        resumed = suspended;
    }

    private Thread newCarrier() {
        Thread carrier = new Thread(this::carry, "simulation");
        carrier.setDaemon(true);
        carrier.start();
        return carrier;
    }

    private void carry() {
        awaitTurn();
        while (!ended.isDone()) {
            steps++;
            if (!step.getAsBoolean()) {
                ended.complete(null);
                spare.forEach(LockSupport::unpark);
            } else if (resumed != null) {
                Thread next = resumed;
                resumed = null;
                spare.push(Thread.currentThread());
                handTo(next);
                awaitTurn();
            }
        }
    }

    private void handTo(Thread next) {
        running = next;
        LockSupport.unpark(next);
    }

    private void awaitTurn() {
        while (running != Thread.currentThread() && !ended.isDone()) {
            LockSupport.park(this);
        }
    }
}
