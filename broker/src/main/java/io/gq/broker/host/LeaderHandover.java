package io.gq.broker.host;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.raft.GroupReplica;
import io.gq.raft.GroupStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leaders off a node that stops or has a full disk, in short attempts. A target that is stopping too, or has failed to take a group,
 * is left for another. Groups move one at a time unless there are many: a group takes no writes while it moves, and concurrent elections
 * slow each other down. An instance serves one handover.
 */
public final class LeaderHandover {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);
    /** A group takes no writes until it has moved or the attempt has failed. */
    private static final Duration ATTEMPT = Duration.ofSeconds(1);

    /** After a round that moved none: what a change of members refuses at once is not asked for all the time. */
    private static final Duration REST = Duration.ofMillis(100);

    private static final int GROUPS_A_LANE = 20;

    /** Concurrent transfers slow each other down, and each must finish within {@link #ATTEMPT}. */
    private static final int LANES_MAX = 64;

    private final NodeId self;
    private final Predicate<NodeId> takesOver;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final Waits waits;
    private final Map<NodeId, Integer> failures = new ConcurrentHashMap<>();

    /** @param takesOver whether a node is alive and not stopping itself, asked before each attempt */
    public LeaderHandover(
            NodeId self, Predicate<NodeId> takesOver, Scheduler scheduler, LongSupplier nanoClock, Waits waits) {
        this.self = self;
        this.takesOver = takesOver;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.waits = waits;
    }

    /** Whether another voter can take the group over now. */
    public boolean canHandOver(GroupReplica group) {
        return target(group).isPresent();
    }

    public void run(List<GroupReplica> led, Duration timeout) {
        long deadline = nanoClock.getAsLong() + timeout.toNanos();
        List<GroupReplica> left = led;
        while (!left.isEmpty() && nanoClock.getAsLong() < deadline) {
            Deque<GroupReplica> waiting = new ConcurrentLinkedDeque<>(left);
            waiting.removeIf(group -> !canHandOver(group));
            if (waiting.isEmpty()) {
                break;
            }
            int count = Math.min(LANES_MAX, 1 + waiting.size() / GROUPS_A_LANE);
            List<CompletableFuture<Void>> lanes = new ArrayList<>();
            for (int lane = 0; lane < count; lane++) {
                lanes.add(moveOn(waiting, deadline));
            }
            waits.join(CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new)));
            List<GroupReplica> stillLed = left.stream()
                    .filter(g -> g.leadership().role() == Leadership.Role.LEADER)
                    .toList();
            if (stillLed.size() == left.size()) {
                rest();
            }
            left = stillLed;
        }
        if (left.stream().allMatch(LeaderHandover::hasOneVoter)) {
            LOG.info("leaders handed over groups={}", led.size() - left.size());
        } else {
            LOG.warn("leadership transfer incomplete, no replica took over groups={} of={}", left.size(), led.size());
        }
    }

    private static boolean hasOneVoter(GroupReplica group) {
        try {
            return group.status().voters().size() == 1;
        } catch (BrokerException closing) {
            return false;
        }
    }

    private void rest() {
        CompletableFuture<Void> rested = new CompletableFuture<>();
        scheduler.after(REST, () -> rested.complete(null));
        waits.join(rested);
    }

    /** Moves one group after the other until none waits or the time has passed; never fails. */
    private CompletableFuture<Void> moveOn(Deque<GroupReplica> waiting, long deadline) {
        long timeLeft = deadline - nanoClock.getAsLong();
        GroupReplica group = timeLeft > 0 ? waiting.poll() : null;
        if (group == null) {
            return CompletableFuture.completedFuture(null);
        }
        Duration attempt = Duration.ofNanos(Math.min(ATTEMPT.toNanos(), timeLeft));
        CompletableFuture<Void> moved = target(group)
                .map(to -> transfer(group, to, attempt))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        return moved.thenCompose(tried -> moveOn(waiting, deadline));
    }

    private CompletableFuture<Void> transfer(GroupReplica group, NodeId to, Duration timeout) {
        return group.transferLeadership(to, timeout).handle((done, failure) -> {
            if (failure != null && group.leadership().role() == Leadership.Role.LEADER) {
                failures.merge(to, 1, Integer::sum);
            }
            return null;
        });
    }

    /**
     * Of the other voters that take over, the one with the fewest failed transfers, and then the smallest lag. Empty if the group has closed
     * meanwhile, as groups do on a full disk.
     */
    private Optional<NodeId> target(GroupReplica group) {
        GroupStatus status;
        try {
            status = group.status();
        } catch (BrokerException closing) {
            return Optional.empty();
        }
        Map<PeerId, Long> lags = status.lags();
        return status.voters().stream()
                .filter(peer -> !peer.node().equals(self) && takesOver.test(peer.node()))
                .min(Comparator.comparingInt((PeerId peer) -> failures.getOrDefault(peer.node(), 0))
                        .thenComparingLong(peer -> lags.getOrDefault(peer, Long.MAX_VALUE))
                        .thenComparing(PeerId::node))
                .map(PeerId::node);
    }
}
