package io.gq.client.queue;

import java.util.concurrent.TimeUnit;

/**
 * Decides how many records a worker prefetches: what it takes in half a second. A fast worker then never waits for a
 * broker, and a slow one withholds little from other workers. Not thread-safe.
 */
final class PrefetchSize {

    static final int ADAPTIVE = -1;

    private static final int MAX = 5_000;
    private static final long SPAN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final int configured;
    private final int divisor;
    private boolean adaptive;
    private long sinceNs;
    private int taken;
    private int takenBefore;

    /**
     * @param configured a number of records, 0 to disable prefetch, or {@link #ADAPTIVE}
     * @param jobs whether to prefetch only a third as much, so that short jobs start before {@link StartCheck} requires a
     *     confirmation
     */
    PrefetchSize(int configured, boolean jobs, long nowNs) {
        this.divisor = jobs ? 3 : 1;
        this.configured = configured == ADAPTIVE ? MAX : configured;
        this.adaptive = configured == ADAPTIVE;
        this.sinceNs = nowNs;
    }

    boolean disabled() {
        return configured == 0;
    }

    void took() {
        taken++;
    }

    /** Turns a configured size into an upper bound, so that a slow worker does not keep leasing and releasing. */
    void tooLarge() {
        adaptive = true;
    }

    /** @param starved whether the worker has run out of records, so that its recent rate understates its capacity */
    int records(long nowNs, boolean starved) {
        long elapsed = nowNs - sinceNs;
        if (elapsed >= SPAN_NS) {
            takenBefore = elapsed < 2 * SPAN_NS ? taken : 0;
            taken = 0;
            sinceNs = nowNs;
        }
        int recent = Math.max(taken, takenBefore) * (starved ? divisor + 1 : 1) / divisor;
        return adaptive ? Math.min(configured, Math.max(1, recent)) : configured;
    }
}
