package io.gq.broker.peer;

import io.gq.broker.peer.LocalVoters.Urgency;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a failover's elections in batches, the most urgent first. The elections of a batch share their syncs and messages. Each keeps its
 * place until its leader is ready, so that new elections do not compete with the winners' first entries. Confined to one executor.
 */
final class ElectionQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionQueue.class);

    static final Duration POLL = Duration.ofMillis(10);

    /** A new leader may have a long log to apply, and no longer needs its place for that. */
    private static final Duration READY_WAIT = Duration.ofSeconds(1);

    /** If no election ends for this long, those in progress are stuck, and must not hold up the other groups. */
    private static final Duration PROGRESS_WAIT = Duration.ofSeconds(5);

    /** Idle groups use only this fraction of the places, because they delay the requests to the groups that are led again. */
    private static final int IDLE_SHARE = 4;

    /** @param term in which it was decided that the replica campaigns */
    record Candidate(GroupId group, NodeId dead, long term, Urgency urgency) {}

    private enum Start {
        PENDING,
        STARTED,
        FAILED
    }

    private static final class Election {
        final Candidate candidate;
        volatile Start start = Start.PENDING;
        long undecidedAtNanos;

        Election(Candidate candidate, long nowNanos) {
            this.candidate = candidate;
            this.undecidedAtNanos = nowNanos;
        }
    }

    private final int electionsMax;
    private final LocalVoters voters;
    private final Predicate<NodeId> stillDead;
    private final Consumer<List<Candidate>> failed;
    private final BiConsumer<Duration, Runnable> later;
    private final LongSupplier nanoClock;
    private final MeshMetrics metrics;

    private final Map<Urgency, Queue<Candidate>> waiting = new EnumMap<>(Urgency.class);
    private final List<Election> underWay = new ArrayList<>();
    private boolean polling;
    private long progressedAtNanos;

    /**
     * @param failed receives the candidates that could not campaign
     * @param later runs a task on the executor after a delay
     */
    ElectionQueue(
            int electionsMax,
            LocalVoters voters,
            Predicate<NodeId> stillDead,
            Consumer<List<Candidate>> failed,
            BiConsumer<Duration, Runnable> later,
            LongSupplier nanoClock,
            MeshMetrics metrics) {
        this.electionsMax = electionsMax;
        this.voters = voters;
        this.stillDead = stillDead;
        this.failed = failed;
        this.later = later;
        this.nanoClock = nanoClock;
        this.metrics = metrics;
    }

    void addAll(List<Candidate> candidates) {
        for (Candidate candidate : candidates) {
            waiting.computeIfAbsent(candidate.urgency(), urgency -> new ArrayDeque<>())
                    .add(candidate);
        }
        startBatch();
    }

    private void startBatch() {
        int before = underWay.size();
        waiting.forEach((urgency, queue) -> {
            int places = urgency == Urgency.IDLE ? Math.max(1, electionsMax / IDLE_SHARE) : electionsMax;
            boolean worthABatch = before <= places / 2 || before + queue.size() <= places;
            while (worthABatch && underWay.size() < places && !queue.isEmpty()) {
                start(queue.remove());
            }
        });
        if (underWay.size() > before) {
            progressedAtNanos = nanoClock.getAsLong();
        }
        if (!polling && !underWay.isEmpty()) {
            polling = true;
            later.accept(POLL, this::poll); // a timer for each would cost more than many an election
        }
    }

    private void start(Candidate candidate) {
        if (stillDead.test(candidate.dead())) {
            Election election = new Election(candidate, nanoClock.getAsLong());
            underWay.add(election);
            voters.execute(candidate.group(), () -> election.start = stand(candidate) ? Start.STARTED : Start.FAILED);
        }
    }

    /** Unless another replica has campaigned meanwhile: the next term would void that election. */
    private boolean stand(Candidate candidate) {
        try {
            boolean stood = voters.leaderless(candidate.group(), candidate.dead())
                            .filter(now -> now.term() == candidate.term())
                            .isPresent()
                    && voters.stand(candidate.group());
            if (stood) {
                metrics.stood();
            }
            return stood;
        } catch (RuntimeException e) {
            LOG.warn("election could not be started group={} cause={}", candidate.group(), e.toString());
            return false;
        }
    }

    private void poll() {
        polling = false;
        try {
            List<Candidate> notStarted = new ArrayList<>();
            long now = nanoClock.getAsLong();
            int before = underWay.size();
            underWay.removeIf(election -> switch (election.start) {
                case PENDING -> false;
                case STARTED -> isOver(election, now);
                case FAILED -> notStarted.add(election.candidate);
            });
            if (underWay.size() < before) {
                progressedAtNanos = now;
            } else if (now - progressedAtNanos > PROGRESS_WAIT.toNanos()) {
                underWay.removeIf(election -> election.start == Start.STARTED);
            }
            if (!notStarted.isEmpty()) {
                notStarted.forEach(candidate -> metrics.couldNotStand());
                LOG.info(
                        "could not campaign for election groups={} first={}",
                        notStarted.size(),
                        notStarted.get(0).group());
                failed.accept(notStarted);
            }
        } finally {
            startBatch();
        }
    }

    private boolean isOver(Election election, long now) {
        return switch (voters.campaign(election.candidate.group())) {
            case VOTING -> {
                election.undecidedAtNanos = now;
                yield false;
            }
            case WON -> now - election.undecidedAtNanos > READY_WAIT.toNanos();
            case OVER -> true;
        };
    }
}
