package io.gq.coordinator;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The nanoseconds during which the coordinator could hear its members. It stands still while the ticks stay away, so that a pause of the broker
 * does not count as their silence. Thread-safe.
 */
final class ListeningClock implements LongSupplier {

    private static final long TICK_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTime;
    private long tickNanos;
    private long listenedNanos;

    ListeningClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.tickNanos = nanoTime.getAsLong();
    }

    synchronized void tick() {
        long nowNanos = nanoTime.getAsLong();
        listenedNanos = listenedAt(nowNanos);
        tickNanos = nowNanos;
    }

    @Override
    public synchronized long getAsLong() {
        return listenedAt(nanoTime.getAsLong());
    }

    private long listenedAt(long nowNanos) {
        return listenedNanos + Math.min(nowNanos - tickNanos, TICK_NANOS_MAX);
    }
}
