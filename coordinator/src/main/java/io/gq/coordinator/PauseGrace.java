package io.gq.coordinator;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Gives members time to be heard after the coordinator itself was paused, because their heartbeats are then still on their way. Thread-safe. */
final class PauseGrace {

    private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(2).toNanos();
    private static final long GRACE_NANOS = Duration.ofSeconds(3).toNanos();

    private final LongSupplier nanoTime;
    private long tickNanos;
    private long endNanos;

    PauseGrace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        reset();
    }

    /** The ticks start anew. */
    synchronized void reset() {
        tickNanos = nanoTime.getAsLong();
        endNanos = tickNanos;
    }

    /** Returns whether silent members may be removed. Called every few hundred milliseconds. */
    synchronized boolean tick() {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - tickNanos >= PAUSE_NANOS_MIN) {
            endNanos = nowNanos + GRACE_NANOS;
        }
        tickNanos = nowNanos;
        return nowNanos - endNanos >= 0;
    }
}
