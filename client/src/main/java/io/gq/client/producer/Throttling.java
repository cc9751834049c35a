package io.gq.client.producer;

/**
 * The end of the latest period for which a quota holds writes back. Timeouts count from there, because a broker that throttles a producer
 * is not failing. One thread writes it, and any thread may read it.
 */
final class Throttling {
    private volatile long untilNanos;
    private volatile boolean seen;

    void extendTo(long nanos) {
        untilNanos = timeoutStart(nanos);
        seen = true;
    }

    void extendTo(Throttling other) {
        if (other.seen) {
            extendTo(other.untilNanos);
        }
    }

    /** Returns the time from which a timeout counts that would otherwise start at {@code startNanos}. */
    long timeoutStart(long startNanos) {
        return seen && untilNanos - startNanos > 0 ? untilNanos : startNanos;
    }

    /** Returns what is left of a timeout, or 0 if it has expired. */
    long remainingNanos(long startNanos, long timeoutNanos, long nowNanos) {
        return Math.max(0, timeoutNanos - (nowNanos - timeoutStart(startNanos)));
    }
}
