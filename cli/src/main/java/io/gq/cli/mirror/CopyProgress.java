package io.gq.cli.mirror;

import io.gq.core.source.SourceCluster;
import java.time.Duration;

/** How far the copy of a partition is behind its source, in offsets and in time. It is thread-safe. */
final class CopyProgress {

    private long copiedEnd;
    private long sourceStart;
    private long sourceEnd;

    /** The copy holds everything that the source held at this time. Until that is first true, it is the start of the run. */
    private long currentAtNanos;

    /** An earlier observation of the source's end, which the copy has yet to reach. */
    private long milestoneEnd;

    private long milestoneNanos;
    private boolean reachedMilestone;
    private long longestLagNanos;

    CopyProgress(SourceCluster.Offsets source, long nowNanos) {
        sourceStart = source.start();
        sourceEnd = source.highWatermark();
        milestoneEnd = sourceEnd;
        milestoneNanos = nowNanos;
        currentAtNanos = nowNanos;
    }

    synchronized void sourceEndsAt(long offset, long nowNanos) {
        sourceEnd = offset;
        if (copiedEnd >= milestoneEnd) {
            milestoneEnd = offset;
            milestoneNanos = nowNanos;
            copied(copiedEnd);
        }
    }

    synchronized void sourceStartsAt(long offset) {
        sourceStart = Math.max(sourceStart, offset);
    }

    synchronized void copied(long offset) {
        copiedEnd = offset;
        if (copiedEnd >= milestoneEnd) {
            longestLagNanos = Math.max(longestLagNanos, milestoneNanos - currentAtNanos);
            currentAtNanos = milestoneNanos;
            reachedMilestone = true;
        }
    }

    /** The offset below which this cluster has committed the copy. */
    synchronized long copiedEnd() {
        return copiedEnd;
    }

    synchronized long sourceStart() {
        return sourceStart;
    }

    /** Whether the copy has reached the end that the source had at the start of the run. */
    synchronized boolean caughtUpOnce() {
        return reachedMilestone;
    }

    /** Returns the longest time between two moments at which the copy was current, since the last call. */
    synchronized Duration takeLongestLag() {
        Duration longest = Duration.ofNanos(longestLagNanos);
        longestLagNanos = 0;
        return longest;
    }

    synchronized long lag() {
        return Math.max(0, sourceEnd - Math.max(copiedEnd, sourceStart));
    }

    /** Keeps growing while the source is unreachable, unlike {@link #lag}. */
    synchronized double lagSeconds(long nowNanos) {
        return Math.max(0, Duration.ofNanos(nowNanos - currentAtNanos).toMillis()) / 1000.0;
    }
}
