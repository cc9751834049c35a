package io.gq.raft.wal;

import java.util.concurrent.TimeUnit;

/**
 * Tells a slow disk from a fast one. A disk is slow if about nine in ten syncs are. An average would not do, because on a busy
 * processor most syncs of a fast disk look slow too. One thread at a time records; any thread may ask.
 */
final class SyncSpeed {

    /** Beyond this, an event loop loses more by waiting for the sync than by handing it to another thread. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int SCORE_MAX = 32;

    private int score;
    private volatile boolean slow;

    void record(long syncNanos) {
        score = Math.max(0, Math.min(SCORE_MAX, score + (syncNanos > SLOW_NANOS ? 1 : -8)));
        if (score == 0 || score == SCORE_MAX) {
            slow = score == SCORE_MAX;
        }
    }

    boolean isSlow() {
        return slow;
    }
}
