package io.gq.broker.host;

import java.time.Duration;

/**
 * Whether a replica keeps up with the end offsets that its leader announces, and for how long it has. A busy follower is rarely at the
 * leader's end, so it is in sync as long as it reaches each announced offset in time. Thread-safe.
 */
public final class ReplicaSync {

    private static final long NO_TERM = -1;

    private long term = NO_TERM;
    private boolean leaderless;
    private long targetOffset = Long.MAX_VALUE;
    private long targetNanos;
    private long sinceNanos;
    private volatile boolean inSync;

    /** Takes a sample. A replica that gets none for {@code lagMax}, because the process was paused, falls out of sync too. */
    public synchronized void observe(
            long leaderTerm, long leaderEnd, long highWatermark, Duration lagMax, long nowNanos) {
        if (term == NO_TERM) {
            targetNanos = nowNanos;
        }
        // An election keeps the period running. If the same leader returns, however, this broker was cut off.
        if (!inSync || (leaderless && leaderTerm == term)) {
            sinceNanos = nowNanos;
        }
        term = leaderTerm;
        leaderless = false;
        boolean reached = highWatermark >= Math.min(targetOffset, leaderEnd);
        inSync = (inSync || reached) && isTimely(lagMax, nowNanos);
        if (reached || targetOffset == Long.MAX_VALUE) {
            targetOffset = leaderEnd;
            targetNanos = nowNanos;
        }
    }

    /** Takes a sample while no live leader is known. */
    public synchronized void observeLeaderless(Duration lagMax, long nowNanos) {
        leaderless = true;
        inSync = inSync && isTimely(lagMax, nowNanos);
    }

    /** As of the last sample. It stays true during a short election. */
    public boolean inSync() {
        return inSync;
    }

    /** Whether the replica has a leader, and has been in sync for the whole period. */
    public synchronized boolean steadyFor(Duration period, long nowNanos) {
        return inSync && !leaderless && nowNanos - sinceNanos >= period.toNanos();
    }

    private boolean isTimely(Duration lagMax, long nowNanos) {
        return nowNanos - targetNanos <= lagMax.toNanos();
    }
}
