package io.gq.raft.wal;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets the creations and first entries of a large topic share their blocks. Groups open more slowly than blocks are written, so each would
 * take two blocks and two directory syncs of its own. The first few are not delayed. Thread-safe.
 */
final class CreationBursts {

    static final int UNDELAYED = 16;
    static final Duration DELAY = Duration.ofMillis(100);

    private final LongSupplier nanoClock;
    private final Scheduler scheduler;
    private final Runnable write;
    private int length;
    private long lastNanos;
    private boolean waiting;

    /** @param write starts writing what is queued */
    CreationBursts(LongSupplier nanoClock, Scheduler scheduler, Runnable write) {
        this.nanoClock = nanoClock;
        this.scheduler = scheduler;
        this.write = write;
    }

    /** A creation has been queued. */
    void queued() {
        extend();
        join();
    }

    /** Something has been queued that may wait as long as a creation, but does not prolong the burst. */
    void join() {
        if (!delays()) {
            write.run();
        }
    }

    private synchronized void extend() {
        long now = nanoClock.getAsLong();
        length = now - lastNanos < DELAY.toNanos() ? Math.min(length, UNDELAYED) + 1 : 1;
        lastNanos = now;
    }

    private synchronized boolean delays() {
        boolean inBurst = length > UNDELAYED && nanoClock.getAsLong() - lastNanos < DELAY.toNanos();
        if (inBurst && !waiting) {
            scheduler.after(DELAY, this::endWait);
            waiting = true;
        }
        return inBurst;
    }

    private void endWait() {
        synchronized (this) {
            waiting = false;
        }
        write.run();
    }
}
