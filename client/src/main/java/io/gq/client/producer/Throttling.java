package io.gq.client.producer;

/**
 * The end of the latest period for which a quota holds writes back. Timeouts count from there, because a broker that throttles a producer
 * is not failing. One thread writes it, and any thread may read it.
 */
final class Throttling {
    private volatile long untilNanos;
    private volatile boolean seen;

    void extendTo(long nanos) {
        if (!seen || nanos - untilNanos > 0) {
            untilNanos = nanos;
            seen = true;
        }
    }

    /** Replaces the estimate, which is too late if the quota was raised. */
    void endAt(long nanos) {
        untilNanos = nanos;
        seen = true;
    }

    void follow(Throttling other) {
        if (other.seen) {
            endAt(other.untilNanos);
        }
    }

    /** Returns the time from which a timeout counts that would otherwise start at {@code startNanos}. */
    long timeoutStart(long startNanos) {
        return seen && untilNanos - startNanos > 0 ? untilNanos : startNanos;
    }
}
