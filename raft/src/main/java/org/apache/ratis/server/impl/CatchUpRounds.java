package org.apache.ratis.server.impl;

import org.apache.ratis.util.Timestamp;

/**
 * Decides when a new member may become a voter: once it needs only a short time to reach what was committed when it began a round. Ratis
 * counts entries instead, which may be a gigabyte that commits would then have to wait for. Thread-safe.
 */
final class CatchUpRounds {

    private static final long ROUND_MS_MAX = 500;

    private long goalIndex;
    private Timestamp started = Timestamp.currentTime();

    CatchUpRounds(long commitIndex) {
        this.goalIndex = commitIndex;
    }

    synchronized boolean isCaughtUp(long matchIndex, long commitIndex) {
        if (matchIndex < goalIndex) {
            return false;
        }
        if (matchIndex >= commitIndex || started.elapsedTimeMs() <= ROUND_MS_MAX) {
            return true;
        }
        goalIndex = commitIndex;
        started = Timestamp.currentTime();
        return false;
    }
}
