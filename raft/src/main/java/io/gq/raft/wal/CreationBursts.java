package io.gq.raft.wal;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets the creations of a large topic share their blocks. Groups open more slowly than blocks are written, so each would take a block and two
 * directory syncs of its own. The first few are not delayed. Thread-safe.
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
        if (!delays()) {
            write.run();
        }
    }

    private synchronized boolean delays() {
        long now = nanoClock.getAsLong();
        length = now - lastNanos < DELAY.toNanos() ? Math.min(length, UNDELAYED) + 1 : 1;
        lastNanos = now;
        if (length > UNDELAYED && !waiting) {
            scheduler.after(DELAY, this::endWait);
            waiting = true;
        }
        return length > UNDELAYED;
    }

    private void endWait() {
        synchronized (this) {
            waiting = false;
        }
        write.run();
    }
}
