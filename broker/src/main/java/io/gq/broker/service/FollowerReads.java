package io.gq.broker.service;

import io.gq.broker.config.FetchConfig;
import io.gq.broker.host.CatchUp;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.FollowerReport;
import io.gq.broker.metadata.LeaderTable;
import io.gq.core.GroupId;
import io.gq.core.NotLeaderException;
import io.gq.core.service.FetchService.Locality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of reads in a consumer's own rack. This broker judges its replicas itself and reports the result to the leaders,
 * so that {@link ReadRedirects} never names a follower that would reject the fetch. It uses the brokers' heartbeats, because an idle
 * Raft group has none. Thread-safe.
 */
public final class FollowerReads {

    private static final Duration LAG_MAX = Duration.ofSeconds(5);

    /** Covers the time that a consumer spends between two fetches. */
    private static final Duration READER_PAUSE_MAX = Duration.ofSeconds(10);

    private final String rack;
    private final boolean enabled;
    private final Duration warmup;
    private final Duration lagMax;
    private final HostedPartitions hosted;
    private final LeaderTable leaders;
    private final CatchUp catchUp;
    private final LongSupplier nanoClock;
    private final Map<GroupId, Long> readUntilNanos = new ConcurrentHashMap<>();
    private FollowerReport last = FollowerReport.NONE; // guarded by this

    /**
     * @param rack empty if this broker has none
     * @param silence after which a broker's heartbeats count as missing
     */
    public FollowerReads(
            String rack,
            FetchConfig config,
            Duration silence,
            HostedPartitions hosted,
            LeaderTable leaders,
            CatchUp catchUp,
            LongSupplier nanoClock) {
        this.rack = rack;
        this.enabled = config.followerReads() && !rack.isEmpty();
        this.warmup = config.followerWarmup();
        this.lagMax = silence.compareTo(LAG_MAX) > 0 ? silence : LAG_MAX;
        this.hosted = hosted;
        this.leaders = leaders;
        this.catchUp = catchUp;
        this.nanoClock = nanoClock;
    }

    /** Whether this broker's followers serve a consumer that otherwise reads from leaders. */
    boolean serves(@Nullable Locality locality) {
        return enabled && locality != null && locality.rack().equals(rack);
    }

    /** A consumer would stay with a follower that only returns empty responses, so this error sends it back to the leader. */
    void checkInSync(HostedPartition replica) {
        if (!replica.leadsReady() && !isInSync(replica)) {
            throw new NotLeaderException(
                    "This replica of " + replica.name() + " is not in sync with a leader.", Optional.empty(), 0);
        }
    }

    /** Notes a fetch that may wait for records, so that the leader announces its commits to this replica without delay. */
    void reading(HostedPartition replica, Duration waitMax) {
        if (!replica.leadsReady()) {
            long until = nanoClock.getAsLong() + waitMax.plus(READER_PAUSE_MAX).toNanos();
            readUntilNanos.merge(replica.id(), until, (a, b) -> a - b > 0 ? a : b);
        }
    }

    /** Samples every replica; called for each regular heartbeat. */
    public synchronized FollowerReport report() {
        long now = nanoClock.getAsLong();
        List<GroupId> steady = new ArrayList<>();
        if (enabled) {
            for (HostedPartition replica : hosted.all()) {
                observe(replica, now);
                if (replica.sync().steadyFor(warmup, now)) {
                    steady.add(replica.id());
                } else if (readUntilNanos.containsKey(replica.id()) && !isInSync(replica)) {
                    replica.waiters().wake(); // a long poll must not outlast the decision
                }
            }
        }
        readUntilNanos.values().removeIf(until -> until - now <= 0);
        last = new FollowerReport(
                reused(last.steady(), steady), reused(last.read(), List.copyOf(readUntilNanos.keySet())));
        return last;
    }

    private void observe(HostedPartition replica, long now) {
        Optional<LeaderTable.Leader> leader = leaders.leaderOf(replica.id());
        OptionalLong end = leaders.endOf(replica.id());
        if (leader.isEmpty() || end.isEmpty()) {
            replica.sync().observeLeaderless(lagMax, now);
        } else if (replica.serving() && catchUp.has(replica.group())) {
            replica.sync()
                    .observe(
                            leader.get().term(), end.getAsLong(), replica.view().highWatermark(), lagMax, now);
        }
    }

    private boolean isInSync(HostedPartition replica) {
        return replica.sync().inSync() && leaders.leaderOf(replica.id()).isPresent();
    }

    /** An unchanged set stays the same object, which each heartbeat can then compare in constant time. */
    private static Set<GroupId> reused(Set<GroupId> before, List<GroupId> now) {
        return before.size() == now.size() && before.containsAll(now) ? before : new HashSet<>(now);
    }
}
