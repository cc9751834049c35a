package io.gq.partition.tier;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a broker's reads from the object store, and bounds their threads and memory. Thread-safe. */
final class RemoteReadQueue {

    /** Smaller loads count as this size, so the limits in bytes also limit the threads. */
    private static final int COST_BYTES_MIN = ExtentWriter.CHUNK_BYTES;

    private static final int IN_FLIGHT_BYTES_MAX = 32 * COST_BYTES_MIN;

    /** Leaves capacity for the loads that readers wait for. */
    private static final int READ_AHEAD_BYTES_MAX = 24 * COST_BYTES_MIN;

    private static final int WAITING_MAX = 4_096;

    private record Load(int cost, Runnable task) {}

    private final Executor threads;
    private final Deque<Load> waiting = new ArrayDeque<>(); // guarded by this
    private int inFlightBytes; // guarded by this

    /** @param threads grows as needed */
    RemoteReadQueue(Executor threads) {
        this.threads = threads;
    }

    /**
     * Returns false if the task will not run.
     *
     * @param demanded whether a reader waits for it. Otherwise it runs now or never
     */
    boolean offer(int bytes, boolean demanded, Runnable task) {
        Load load = new Load(Math.max(COST_BYTES_MIN, bytes), task);
        synchronized (this) {
            boolean admitted = demanded
                    ? waiting.size() < WAITING_MAX
                    : waiting.isEmpty() && inFlightBytes + load.cost() <= READ_AHEAD_BYTES_MAX;
            if (!admitted) {
                return false;
            }
            waiting.add(load);
        }
        dispatch(0);
        return true;
    }

    private void dispatch(int freedBytes) {
        for (Load load = next(freedBytes); load != null; load = next(0)) {
            Load started = load;
            try {
                threads.execute(() -> run(started));
            } catch (RejectedExecutionException e) {
                return; // the broker is stopping
            }
        }
    }

    private void run(Load load) {
        try {
            load.task().run();
        } finally {
            dispatch(load.cost());
        }
    }

    private synchronized @Nullable Load next(int freedBytes) {
        inFlightBytes -= freedBytes;
        Load first = waiting.peek();
        if (first == null || (inFlightBytes > 0 && inFlightBytes + first.cost() > IN_FLIGHT_BYTES_MAX)) {
            return null;
        }
        inFlightBytes += first.cost();
        return waiting.poll();
    }
}
