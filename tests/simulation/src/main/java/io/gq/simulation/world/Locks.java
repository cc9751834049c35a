package io.gq.simulation.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The monitors that tasks hold, and the tasks that wait for a lock of any kind. A task can therefore block while it holds a lock, as it
 * does during a sync. Both lists are short, and a map would not help, because all objects have the same identity hash code here.
 */
@SuppressWarnings("ReferenceEquality") // locks are identities
public final class Locks {

    private record Waiter(Object key, CompletableFuture<Void> signalled) {}

    private final World world;
    private final List<Object> monitors = new ArrayList<>();
    private final List<Thread> holders = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();

    Locks(World world) {
        this.world = world;
    }

    /** A check that runs between events belongs to no process. It only reads, and never waits. */
    public void enter(Object monitor, boolean preemptible) {
        SimulatedProcess process = world.running();
        if (process != null) {
            if (preemptible) {
                process.offerPreemption();
            }
            if (!isFree(monitor)) {
                await(monitor, () -> isFree(monitor), null);
            }
        }
        monitors.add(monitor);
        holders.add(Thread.currentThread());
    }

    public boolean isHeld(Object monitor) {
        for (Object held : monitors) {
            if (held == monitor) {
                return true;
            }
        }
        return false;
    }

    private boolean isFree(Object monitor) {
        for (int i = monitors.size() - 1; i >= 0; i--) {
            if (monitors.get(i) == monitor) {
                return holders.get(i) == Thread.currentThread();
            }
        }
        return true;
    }

    public void exit(Object monitor) {
        int last = monitors.size() - 1;
        while (monitors.get(last) != monitor) {
            last--;
        }
        monitors.remove(last);
        holders.remove(last);
        signal(monitor);
    }

    /**
     * Blocks the calling task until the attempt succeeds, and returns false if the timeout passes first. The attempt is repeated after each
     * {@link #signal} of the key. As with a real lock, another task may get there first.
     */
    public boolean await(Object key, BooleanSupplier attempt, @Nullable Duration timeout) {
        long startNanos = world.nowNanos();
        while (!attempt.getAsBoolean()) {
            Duration left = timeout == null ? null : timeout.minusNanos(world.nowNanos() - startNanos);
            if (left != null && left.compareTo(Duration.ZERO) <= 0) {
                return false;
            }
            awaitSignal(key, left);
        }
        return true;
    }

    private void awaitSignal(Object key, @Nullable Duration timeout) {
        Waiter waiter = new Waiter(key, new CompletableFuture<>());
        waiters.add(waiter);
        try {
            world.current().orElseThrow().await(waiter.signalled(), timeout);
        } finally {
            waiters.removeIf(other -> other == waiter);
        }
    }

    public void signal(Object key) {
        for (int i = 0; i < waiters.size(); i++) {
            if (waiters.get(i).key() == key) {
                waiters.remove(i--).signalled().complete(null);
            }
        }
    }
}
