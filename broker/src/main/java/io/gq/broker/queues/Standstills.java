package io.gq.broker.queues;

import io.gq.broker.metadata.LeaderTable;
import io.gq.core.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** How long partitions were without a leader, as this broker saw it: since it started, or since it last knew of one. Thread-safe. */
final class Standstills {

    /** A new leader's own claim can arrive just before it opens its queues. */
    private static final long JUST_ENDED_NS = 1_000_000_000;

    private record Gap(long fromNs, long toNs, boolean ended) {}

    private final LeaderTable leaders;
    private final LongSupplier nanoTime;
    private final Gap sinceStart;
    private final Map<GroupId, Gap> gaps = new HashMap<>();

    Standstills(LeaderTable leaders, LongSupplier nanoTime, long startedNs) {
        this.leaders = leaders;
        this.nanoTime = nanoTime;
        this.sinceStart = new Gap(startedNs, startedNs, false);
    }

    /** To be called whenever the partition may have gained or lost its leader. */
    synchronized void observe(GroupId partition) {
        Gap gap = gaps.getOrDefault(partition, sinceStart);
        boolean led = leaders.leaderOf(partition).isPresent();
        if (led != gap.ended()) {
            long nowNs = nanoTime.getAsLong();
            gaps.put(partition, new Gap(led ? gap.fromNs() : nowNs, nowNs, led));
        }
    }

    /** Returns the length of the standstill that is ending now. */
    synchronized long ofNs(GroupId partition) {
        Gap gap = gaps.getOrDefault(partition, sinceStart);
        long nowNs = nanoTime.getAsLong();
        return gap.ended() && nowNs - gap.toNs() > JUST_ENDED_NS ? 0 : nowNs - gap.fromNs();
    }
}
