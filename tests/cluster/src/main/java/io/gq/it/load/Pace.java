package io.gq.it.load;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * How fast a load writes. Brokers, clients and the load share a few processors: where time is short, the load leaves these to brokers that start, and
 * goes on slowly. Safe for use by many threads.
 */
public final class Pace {

    private static final long SLOW_NS = 100_000_000;

    private final boolean sparing;
    private final int stretch;
    private final int sideStretch;
    private volatile long leastNs;
    private volatile boolean idle;

    /** @param sparing false: always at full speed */
    public Pace(boolean sparing) {
        this(sparing, 1, 1);
    }

    /**
     * @param stretch by which all intervals are multiplied
     * @param sideStretch by which those of {@link #nextAside} are multiplied again
     */
    public Pace(boolean sparing, int stretch, int sideStretch) {
        this.stretch = stretch;
        this.sideStretch = sideStretch;
        this.sparing = sparing;
    }

    /** While the action runs, no thread of a sparing load writes more than ten records a second. */
    public <T> T slowly(Supplier<T> action) {
        leastNs = sparing ? SLOW_NS : 0;
        try {
            return action.get();
        } finally {
            leastNs = 0;
        }
    }

    /** While this is set, the load neither writes nor makes linearizable reads, so that its Raft groups can be suspended. */
    public void idle(boolean value) {
        idle = value;
    }

    /** Waits for the end of an idle period, and returns whether there was one. */
    boolean awaitActive() {
        boolean waited = false;
        while (idle && !Thread.currentThread().isInterrupted()) {
            waited = true;
            LockSupport.parkNanos(SLOW_NS);
        }
        return waited;
    }

    /** As {@link #next}, for the frequent calls that have no rate option of their own. */
    long nextAside(long lastNs, long everyNs) {
        return next(lastNs, everyNs * sideStretch);
    }

    /** Waits until the next record is due, and returns when that was. The records of an idle period are not made up for. */
    public long next(long lastNs, long everyNs) {
        if (awaitActive()) {
            return System.nanoTime();
        }
        long least = leastNs;
        long next = everyNs * stretch >= least ? lastNs + everyNs * stretch : System.nanoTime() + least;
        LockSupport.parkNanos(next - System.nanoTime());
        return next;
    }
}
