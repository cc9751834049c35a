package io.gq.broker.host;

import io.gq.core.GroupId;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Whether a disk takes nothing: one call to it is outstanding, logs wait for it, and of those that did at the last look none got further,
 * look after look. Logs also wait for a processor, and a large sync also takes long, so neither sign is enough. Logs that came to wait since
 * prove nothing: what they wrote may be in the page cache. Pure: what is seen and when comes in with every look. Not thread-safe.
 */
final class DiskStall {

    /** A stall of a disk that several brokers share ends for all at once, and each looks at another time. */
    private static final int SLOW_LOOKS = 3;

    private final long lookNanos;
    private final long limitNanos;
    private Map<GroupId, Long> seen = Map.of();
    private long lookedAt;
    private long since;
    private long slowAt;
    private boolean skipped;

    /** For how long the logs were not read although the call was outstanding. It counts once they turn out to be stuck. */
    private long unobservedNanos;

    /** @param look how often it is meant to be looked at */
    DiskStall(Duration look, Duration limit, long nowNanos) {
        this.lookNanos = look.toNanos();
        this.limitNanos = limit.toNanos();
        this.lookedAt = nowNanos;
        this.since = nowNanos;
        this.slowAt = nowNanos - SLOW_LOOKS * lookNanos;
    }

    /**
     * @param logs those that wait for the disk, each with a number that changes when it gets on. With thousands of logs, reading
     *     them is costly, so it is done only for a call that has lasted since the previous look
     * @param callNanos how long the oldest call to the disk has been outstanding
     */
    void look(Supplier<Map<GroupId, Long>> logs, long callNanos, long now) {
        // With a short limit, another broker could report a shared disk before this one has found it slow.
        boolean skips = callNanos < lookNanos && limitNanos > SLOW_LOOKS * lookNanos;
        Map<GroupId, Long> waiting = skips ? Map.of() : logs.get();
        boolean selfPaused =
                now - lookedAt > 2 * lookNanos; // what nobody could write meanwhile says nothing of the disk
        boolean stuck = !seen.isEmpty()
                && callNanos >= now - lookedAt
                && seen.entrySet().stream().allMatch(log -> log.getValue().equals(waiting.get(log.getKey())));
        since = stuck && !selfPaused ? now - Math.min(callNanos, now - since + unobservedNanos) : now;
        unobservedNanos = skipped && !selfPaused ? now - lookedAt : 0;
        skipped = skips;
        if (stuck) {
            slowAt = now;
        }
        seen = waiting;
        lookedAt = now;
    }

    /** Nothing was written between two looks just now or a moment ago, though something waited. */
    boolean slow() {
        return lookedAt - slowAt < SLOW_LOOKS * lookNanos;
    }

    boolean stalled() {
        return lookedAt - since >= limitNanos;
    }
}
