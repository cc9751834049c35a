package io.gq.broker.peer;

import java.time.Duration;

/**
 * Whether this broker lacks CPU, judged by how many of the mesh's recent ticks came late. A CPU limit delays nearly all of them, and
 * stretches a garbage collection to seconds. A single pause delays only one, however long it is. One thread ticks; any
 * may read.
 */
final class Starvation {
    private static final long LATE_NANOS = Duration.ofMillis(5).toNanos();
    private static final int TICKS = 16;
    private static final int LATE_TICKS_MIN = 12;

    /** A broker that is close to its limit reaches it again with the next burst of work. */
    private static final long HOLD_NANOS = Duration.ofSeconds(30).toNanos();

    /** One bit for each recent tick. */
    private int lateTicks;

    private volatile boolean starved;
    private long seenAtNanos;

    void tick(long lateNanos, long nowNanos) {
        lateTicks = ((lateTicks << 1) | (lateNanos > LATE_NANOS ? 1 : 0)) & ((1 << TICKS) - 1);
        if (Integer.bitCount(lateTicks) >= LATE_TICKS_MIN) {
            starved = true;
            seenAtNanos = nowNanos;
        } else if (starved && nowNanos - seenAtNanos > HOLD_NANOS) {
            starved = false;
        }
    }

    boolean isStarved() {
        return starved;
    }
}
