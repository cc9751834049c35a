package io.gq.broker.host;

import io.gq.broker.config.BalanceConfig;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands what this broker leads in place of another one back to it, a few at a time, when that one has been there and caught up for a
 * while. So leaders are balanced again after a broker was away. A partition takes no writes while its leader moves, and a move that fails
 * is mostly one of a cluster that has no time for it: after it none begins for a while, twice as long with each further one, and then one
 * at a time until one succeeds. Safe for use by many threads.
 */
public final class PreferredLeaderMover {

    private static final Logger LOG = LoggerFactory.getLogger(PreferredLeaderMover.class);
    /** While a leader waits for the other one to catch up it takes no writes. */
    private static final long LAG_MAX = 100;

    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(1);

    /** The rest after a failure is the delay, 16 times at most. */
    private static final int FAILURES_MAX = 5;

    /** A partition led here that another broker should lead. */
    public interface MisplacedLeader {
        TopicPartition name();

        GroupId group();

        /** The term in which this broker leads it. */
        long term();

        NodeId preferred();

        /** How many entries the preferred leader's replica is behind. */
        long lag();

        CompletableFuture<Void> handOver(Duration timeout);
    }

    /** What a delay applies to. A name would not do: the topic or its leader can be replaced between two ticks. */
    private record Misplacement(GroupId group, long term, NodeId preferred) {}

    private BalanceConfig config;
    private final Supplier<List<MisplacedLeader>> misplaced;
    private final Predicate<NodeId> takesOver;
    private final Predicate<NodeId> backlogged;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final Map<Misplacement, Long> waitingSince = new HashMap<>();

    /** Those that had waited long enough at the last tick. */
    private final Queue<Map.Entry<Misplacement, MisplacedLeader>> due = new ArrayDeque<>();

    private int misplacedCount;

    /** Reading every lag is costly, so with many leaders most ticks continue with the previous result. */
    private final QuietScan scan = new QuietScan(() -> 0, () -> misplacedCount);

    private boolean stopped;
    private int underWay;
    private int failures;
    private long failedAt;
    private long restUntil;
    private Scheduler.Cancellable ticking = () -> {};

    /**
     * @param takesOver whether a node is alive, not stopping, and has room on its disk
     * @param backlogged whether requests to a node wait in a long queue. It would start its election after the move has timed out and the
     *     log has grown, and so depose the leader without winning
     */
    public PreferredLeaderMover(
            BalanceConfig config,
            Supplier<List<MisplacedLeader>> misplaced,
            Predicate<NodeId> takesOver,
            Predicate<NodeId> backlogged,
            Scheduler scheduler,
            LongSupplier nanoClock) {
        this.config = config;
        this.misplaced = misplaced;
        this.takesOver = takesOver;
        this.backlogged = backlogged;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
    }

    public synchronized void start() {
        if (config.enabled() && !stopped) {
            ticking = scheduler.every(config.interval(), this::tick);
        }
    }

    public synchronized void reconfigure(BalanceConfig changed) {
        config = changed;
        ticking.cancel();
        waitingSince.clear();
        due.clear();
        failures = 0;
        start();
    }

    public synchronized void stop() {
        stopped = true;
        due.clear();
        ticking.cancel();
    }

    synchronized void tick() {
        if (scan.isDue(true)) {
            findDue();
        }
        moveDue();
    }

    private void findDue() {
        long now = nanoClock.getAsLong();
        List<MisplacedLeader> all = misplaced.get();
        misplacedCount = all.size();
        Map<Misplacement, MisplacedLeader> ready = new HashMap<>();
        for (MisplacedLeader leader : all) {
            if (isReady(leader)) {
                ready.put(new Misplacement(leader.group(), leader.term(), leader.preferred()), leader);
            }
        }
        waitingSince.keySet().retainAll(ready.keySet());
        ready.keySet().forEach(key -> waitingSince.putIfAbsent(key, now));
        // Whoever waits longest first: one that failed waits anew, behind the others.
        List<Map.Entry<Misplacement, Long>> waiting = new ArrayList<>(waitingSince.entrySet());
        waiting.sort(Comparator.comparingLong(entry -> entry.getValue() - now));
        due.clear();
        for (Map.Entry<Misplacement, Long> entry : waiting) {
            if (now - entry.getValue() >= config.delay().toNanos()) {
                due.add(Map.entry(entry.getKey(), Objects.requireNonNull(ready.get(entry.getKey()))));
            }
        }
    }

    /** Also runs after each success. At a few moves per tick, thousands of leaders would take a quarter of an hour. */
    private synchronized void moveDue() {
        long now = nanoClock.getAsLong();
        for (var waiting = due.iterator(); waiting.hasNext() && mayMove(now); ) {
            Map.Entry<Misplacement, MisplacedLeader> next = waiting.next();
            if (backlogged.test(next.getKey().preferred())) {
                continue;
            }
            waiting.remove();
            if (isReady(next.getValue())) {
                waitingSince.remove(next.getKey());
                move(next.getValue(), now);
            }
        }
    }

    private boolean isReady(MisplacedLeader leader) {
        return takesOver.test(leader.preferred()) && leader.lag() <= LAG_MAX;
    }

    private boolean mayMove(long now) {
        return failures == 0 ? underWay < config.movesMax() : underWay == 0 && now - restUntil >= 0;
    }

    private synchronized void moved(boolean succeeded, long begun) {
        underWay--;
        if (!succeeded) {
            failures = Math.min(failures + 1, FAILURES_MAX);
            failedAt = nanoClock.getAsLong();
            restUntil = failedAt + config.delay().toNanos() * (1L << (failures - 1));
        } else if (begun - failedAt >= 0) {
            failures = 0; // one that began before the last failure says nothing
        }
        if (succeeded && !due.isEmpty()) {
            scheduler.after(Duration.ZERO, this::moveDue); // not on the thread that completed the move
        }
    }

    private void move(MisplacedLeader leader, long now) {
        underWay++;
        CompletableFuture<?> unused = leader.handOver(MOVE_TIMEOUT).whenComplete((done, failure) -> {
            moved(failure == null, now);
            if (failure == null) {
                LOG.info("leader returned partition={} to={}", leader.name(), leader.preferred());
            } else {
                LOG.info(
                        "leader not returned partition={} to={} cause={}",
                        leader.name(),
                        leader.preferred(),
                        failure.toString());
            }
        });
    }
}
