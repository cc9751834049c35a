package io.gq.broker.peer;

import io.gq.broker.config.MeshConfig;
import io.gq.broker.peer.CandidateOrder.Report;
import io.gq.broker.peer.ElectionQueue.Candidate;
import io.gq.broker.peer.LocalVoters.Urgency;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.Obituary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds new leaders for the groups of a broker that died. The survivors tell each other how far their replicas are; where a majority of
 * a group holds its leader for dead, the replica that is furthest stands for election, the next one a stagger later. Raft decides who
 * leads: a wrong guess costs an election, no record.
 *
 * <p>State is touched by the tasks of one executor only; the methods may be called from any thread.
 */
public final class ElectionDriver {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionDriver.class);

    /** After a broken connection what the dead leader sent last may still be on its way into the log: looked at so often, */
    private static final Duration SETTLE_POLL = Duration.ofMillis(5);

    /** and for at most so long. */
    private static final Duration SETTLE_MAX = Duration.ofMillis(300);

    private static final Duration REPEAT = Duration.ofMillis(100);

    /** With many groups or little CPU, the looks are further apart, so that they leave most of the time to the elections. */
    private static final int REPEAT_PER_LOOK = 10;

    private static final Duration REPEAT_MAX = Duration.ofMillis(500);

    /** How long a majority waits for the word of a voter that lives. */
    private static final Duration PATIENCE = Duration.ofMillis(60);

    /** For how many staggers without any new leader a replica waits for one that comes before it, lives, and has not won yet. */
    private static final int PATIENT_STAGGERS = 10;

    /**
     * Until so long after the last new leader a group in which it was decided who stands is kept from electing by timeout: on a busy machine the first
     * timeouts pass while elections are still under way, and of two at once both may be lost.
     */
    private static final Duration UNDISTURBED = Duration.ofSeconds(5);

    /**
     * So long the others wait at most for the next of the more urgent groups: on a busy machine, elections that are under way together
     * are over together.
     */
    private static final Duration HEAD_START = Duration.ofMillis(300);

    private static final Duration GIVE_UP = Duration.ofSeconds(10);
    private static final Duration REPORT_VALID = Duration.ofSeconds(1);

    private record Reports(long atNanos, Map<GroupId, Report> byGroup) {}

    private record Reporter(NodeId from, NodeId dead) {}

    /** A replica that campaigns only if those before it do not. */
    private record Reserve(Candidate candidate, LocalVoters.LeaderlessGroup seen) {}

    /**
     * A term of a group.
     *
     * @param atNanos when it was first seen here
     * @param moved since the death: somebody stood
     */
    private record Reached(long term, long atNanos, boolean moved) {}

    /** A broker that this one holds for dead, and the groups it leaves behind. */
    private static final class Death {
        final NodeId node;
        final long sinceNanos;
        /** Terms in which it was decided here who stands when. */
        final Map<GroupId, Long> decided = new HashMap<>();

        final Map<GroupId, Reached> reached = new HashMap<>();
        /** Led by it when it died, and by nobody else since. */
        final Set<GroupId> open = new HashSet<>();

        Map<GroupId, LocalVoters.LeaderlessGroup> leaderless = Map.of();
        /** The open groups that go first, by their urgency. */
        final NavigableMap<Urgency, Set<GroupId>> urgent = new TreeMap<>();
        /** They wait for more urgent ones. */
        final List<Candidate> held = new ArrayList<>();

        boolean releasing;
        long urgentLedAtNanos;
        /** When a group last got its leader. On a slow cluster, every limit counts from here. */
        long progressedAtNanos;

        boolean looked;
        long lookedAtNanos;
        boolean confirmed;
        int groups;

        Death(NodeId node, long sinceNanos) {
            this.node = node;
            this.sinceNanos = sinceNanos;
            this.progressedAtNanos = sinceNanos;
        }
    }

    private final NodeId self;
    private final MeshConfig config;
    private final LocalVoters voters;
    private final Supplier<Set<NodeId>> alive;
    private final BiConsumer<NodeId, Obituary> post;
    private final Consumer<NodeId> confirmed;
    private final Executor executor;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final MeshMetrics metrics;

    private final Map<NodeId, Death> deaths = new HashMap<>();
    private final Map<NodeId, Map<NodeId, Reports>> reportsByDead = new HashMap<>();
    private final ElectionQueue queue;

    /** What the executor has yet to read. Each obituary replaces the one before it; an empty one is withdrawn. */
    private final Map<Reporter, Optional<Map<GroupId, Report>>> unread = new ConcurrentHashMap<>();

    /**
     * @param alive the other brokers that live, as the mesh sees them
     * @param post sends an obituary to a broker
     * @param confirmed told once of a death that is more than this broker's own impression
     * @param executor runs one task at a time
     */
    public ElectionDriver(
            NodeId self,
            MeshConfig config,
            LocalVoters voters,
            Supplier<Set<NodeId>> alive,
            BiConsumer<NodeId, Obituary> post,
            Consumer<NodeId> confirmed,
            Executor executor,
            Scheduler scheduler,
            LongSupplier nanoClock,
            MeshMetrics metrics) {
        this.self = self;
        this.config = config;
        this.voters = voters;
        this.alive = alive;
        this.post = post;
        this.confirmed = confirmed;
        this.executor = executor;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.metrics = metrics;
        this.queue = new ElectionQueue(
                config.electionsMax(),
                voters,
                deaths::containsKey,
                this::decideAnewLater,
                this::later,
                nanoClock,
                metrics);
    }

    /** The mesh changed its mind about a broker. */
    public void changed(Verdict verdict) {
        executor.execute(() -> {
            if (verdict.alive()) {
                revived(verdict.node());
            } else {
                died(verdict.node(), verdict.cause());
            }
        });
    }

    /** Another broker's word about a third one. */
    public void heard(NodeId from, Obituary obituary) {
        Reporter reporter = new Reporter(from, new NodeId(obituary.getDeadNode()));
        Optional<Map<GroupId, Report>> reports =
                obituary.getWithdrawn() ? Optional.empty() : Optional.of(DeathReports.reports(obituary));
        if (unread.put(reporter, reports) == null) {
            executor.execute(() -> heard(reporter, Objects.requireNonNull(unread.remove(reporter))));
        }
    }

    private void heard(Reporter reporter, Optional<Map<GroupId, Report>> reports) {
        Map<NodeId, Reports> others = reportsByDead.computeIfAbsent(reporter.dead(), d -> new HashMap<>());
        if (reports.isEmpty()) {
            others.remove(reporter.from());
            return;
        }
        others.put(reporter.from(), new Reports(nanoClock.getAsLong(), reports.get()));
        Death death = deaths.get(reporter.dead());
        if (death != null) {
            confirm(death);
            if (death.looked && reports.get().keySet().stream().anyMatch(group -> isUnreported(death, group))) {
                read(death);
                publish(death);
            }
            decide(death);
        }
    }

    /** A replica can open after this broker's last report, and the majority may need it. */
    private boolean isUnreported(Death death, GroupId group) {
        return !death.leaderless.containsKey(group)
                && voters.leaderless(group, death.node).isPresent();
    }

    private void died(NodeId node, Verdict.Cause cause) {
        metrics.died(cause);
        reportsByDead.values().forEach(others -> others.remove(node));
        Death death = new Death(node, nanoClock.getAsLong());
        deaths.put(node, death);
        if (cause == Verdict.Cause.STALLED) {
            confirm(death); // its own word; and its connections stay, so there is no end of them to wait for
            look(death);
        } else if (cause == Verdict.Cause.SILENT) {
            look(death);
        } else {
            confirm(death);
            settle(death);
        }
    }

    /**
     * Waits until all that the dead leader sent has been read: the connections of a process that is gone end behind the last of it. A
     * position told before that is stale, and who stands on it loses to the one that got the last entries.
     */
    private void settle(Death death) {
        boolean late = nanoClock.getAsLong() - death.sinceNanos >= SETTLE_MAX.toNanos();
        if (late || !voters.hears(death.node)) {
            look(death);
        } else {
            later(SETTLE_POLL, () -> settle(death));
        }
    }

    private void revived(NodeId node) {
        Death death = deaths.remove(node);
        if (death != null) {
            alive.get().forEach(other -> post.accept(other, DeathReports.withdrawal(node)));
        }
        // Whoever connects late has missed what was said.
        deaths.values().forEach(open -> {
            if (open.looked && !open.open.isEmpty()) {
                post.accept(node, obituary(open));
            }
        });
    }

    /** Reads how the replicas here stand, tells the others, decides, and comes back until every group has a leader. */
    private void look(Death death) {
        if (deaths.get(death.node) != death) {
            return;
        }
        long startNanos = nanoClock.getAsLong();
        read(death);
        if (!death.looked) {
            death.looked = true;
            death.lookedAtNanos = nanoClock.getAsLong();
            death.leaderless.forEach((group, state) -> {
                if (state.led()) {
                    death.open.add(group);
                }
            });
            death.groups = death.open.size();
            death.urgentLedAtNanos = death.lookedAtNanos;
            death.open.forEach(group -> death.urgent
                    .computeIfAbsent(voters.urgency(group), urgency -> new HashSet<>())
                    .add(group));
            death.urgent.remove(Urgency.IDLE);
        }
        death.open.removeIf(group -> {
            boolean led = voters.led(group, death.node);
            if (led) {
                death.progressedAtNanos = nanoClock.getAsLong();
                metrics.succeeded(death.progressedAtNanos - death.sinceNanos);
            }
            return led;
        });
        publish(death);
        Map<NodeId, Reports> others = reportsByDead.getOrDefault(death.node, Map.of());
        if (!others.isEmpty()) {
            confirm(death);
        }
        decide(death);
        long elapsed = nanoClock.getAsLong() - death.progressedAtNanos;
        if (elapsed < UNDISTURBED.toNanos()) {
            putOffTimeouts(death);
        }
        if (elapsed > GIVE_UP.toNanos() && !death.open.isEmpty()) {
            death.open.forEach(group -> metrics.leftToTimeouts());
            LOG.warn(
                    "fast failover incomplete, falling back to election timeouts node={} groups={} of={}",
                    death.node,
                    death.open.size(),
                    death.groups);
        } else if (!death.open.isEmpty() || (others.isEmpty() && elapsed <= GIVE_UP.toNanos())) {
            long repeatNanos = Math.min(REPEAT_MAX.toNanos(), REPEAT_PER_LOOK * (nanoClock.getAsLong() - startNanos));
            later(Duration.ofNanos(Math.max(REPEAT.toNanos(), repeatNanos)), () -> look(death));
        } else if (death.groups > 0) {
            LOG.info(
                    "groups of a dead broker have leaders node={} groups={} ms={}",
                    death.node,
                    death.groups,
                    (death.progressedAtNanos - death.sinceNanos) / 1_000_000);
        }
    }

    private void read(Death death) {
        death.leaderless = voters.leaderless(death.node);
        death.leaderless.forEach((group, state) -> {
            Reached reached = death.reached.get(group);
            if (reached == null || reached.term() != state.term()) {
                death.reached.put(group, new Reached(state.term(), nanoClock.getAsLong(), reached != null));
            }
        });
    }

    private void publish(Death death) {
        Obituary obituary = obituary(death);
        alive.get().forEach(other -> post.accept(other, obituary));
    }

    private void putOffTimeouts(Death death) {
        long now = nanoClock.getAsLong();
        Set<NodeId> living = alive.get();
        death.leaderless.forEach((group, state) -> {
            if (death.open.contains(group)
                    && (isDecided(death, group, state, now)
                            || backed(death, group).filter(living::contains).isPresent())) {
                voters.putOff(group);
            }
        });
    }

    /** The replica for which this one has voted since the death. On a slow broker, it may still be counting. */
    private Optional<NodeId> backed(Death death, GroupId group) {
        Reached reached = death.reached.get(group);
        return reached != null && reached.moved() ? voters.votedFor(group) : Optional.empty();
    }

    private Obituary obituary(Death death) {
        Map<GroupId, Report> reports = new HashMap<>();
        death.leaderless.forEach((group, state) -> reports.put(group, report(death, group, state)));
        return DeathReports.of(death.node, reports);
    }

    /** After an election that was lost nobody follows the dead broker any more, and yet it is its death that is being dealt with. */
    private static Report report(Death death, GroupId group, LocalVoters.LeaderlessGroup state) {
        return new Report(state.term(), state.last(), state.led() || death.open.contains(group));
    }

    private void confirm(Death death) {
        if (!death.confirmed) {
            death.confirmed = true;
            confirmed.accept(death.node);
        }
    }

    private void decide(Death death) {
        if (!death.looked) {
            return;
        }
        long now = nanoClock.getAsLong();
        Map<NodeId, Reports> others = new HashMap<>(reportsByDead.getOrDefault(death.node, Map.of()));
        others.values().removeIf(reports -> now - reports.atNanos() > REPORT_VALID.toNanos());
        boolean patient = now - death.lookedAtNanos < PATIENCE.toNanos();
        Set<NodeId> unheard = new HashSet<>(alive.get());
        unheard.removeAll(others.keySet());
        List<Candidate> first = new ArrayList<>();
        Map<Integer, List<Reserve>> reserves = new TreeMap<>();
        death.leaderless.forEach((group, state) -> {
            if (isDecided(death, group, state, now)
                    || (patient && unheard.stream().anyMatch(state.voters()::contains))) {
                return;
            }
            Map<NodeId, Report> reports = new HashMap<>();
            reports.put(self, report(death, group, state));
            NodeId backed = backed(death, group).orElse(self);
            others.forEach((node, said) -> {
                Report report = said.byGroup().get(group);
                if (report != null && !(node.equals(backed) && report.term() < state.term())) { // or it is outdated
                    reports.put(node, report);
                }
            });
            OptionalInt place = CandidateOrder.place(group, self, state.voters(), reports);
            if (place.isPresent()) {
                Reached reached = death.reached.get(group);
                if (reached != null && reached.moved()) {
                    metrics.decidedAnew();
                }
                death.decided.put(group, state.term());
                Candidate candidate = new Candidate(group, death.node, state.term(), voters.urgency(group));
                if (place.getAsInt() == 0) {
                    first.add(candidate);
                } else {
                    reserves.computeIfAbsent(place.getAsInt(), later -> new ArrayList<>())
                            .add(new Reserve(candidate, state));
                }
            }
        });
        reserves.forEach((place, behind) -> later(
                config.electionStagger().multipliedBy(place), () -> standAfter(death, behind, nanoClock.getAsLong())));
        if (!first.isEmpty()) {
            death.held.addAll(first);
            release(death);
        }
    }

    /**
     * Whether there is nothing to decide now. An election raises the term: where there is still no leader a stagger later it was lost, by
     * a replica that had told less than others got, and what the survivors tell now decides anew.
     */
    private boolean isDecided(Death death, GroupId group, LocalVoters.LeaderlessGroup state, long now) {
        Long decided = death.decided.get(group);
        Reached reached = death.reached.get(group);
        boolean electing = reached != null
                && reached.moved()
                && now - reached.atNanos() < config.electionStagger().toNanos();
        return electing || (decided != null && decided == state.term());
    }

    /** Queues the candidates for which no more urgent group is waiting, here or on another broker. */
    private void release(Death death) {
        long now = nanoClock.getAsLong();
        while (!death.urgent.isEmpty()) {
            Set<GroupId> waiting = death.urgent.firstEntry().getValue();
            if (waiting.removeIf(group -> voters.led(group, death.node))) {
                death.urgentLedAtNanos = now;
            }
            if (!waiting.isEmpty() && now - death.urgentLedAtNanos <= HEAD_START.toNanos()) {
                break;
            }
            death.urgent.pollFirstEntry();
            death.urgentLedAtNanos = now;
        }
        Urgency due = death.urgent.isEmpty() ? Urgency.IDLE : death.urgent.firstKey();
        List<Candidate> released = new ArrayList<>();
        death.held.removeIf(candidate -> candidate.urgency().compareTo(due) <= 0 && released.add(candidate));
        queue.addAll(released);
        if (!death.held.isEmpty() && !death.releasing) {
            death.releasing = true;
            later(ElectionQueue.POLL, () -> {
                death.releasing = false;
                release(death);
            });
        }
    }

    /** Each stands unless whoever comes first did, won or not: then the term has moved. */
    private void standAfter(Death death, List<Reserve> reserves, long sinceNanos) {
        if (deaths.get(death.node) != death) {
            return;
        }
        long now = nanoClock.getAsLong();
        boolean patient = Math.min(now - sinceNanos, now - death.progressedAtNanos)
                < config.electionStagger().multipliedBy(PATIENT_STAGGERS).toNanos();
        List<Candidate> due = new ArrayList<>();
        List<Reserve> waiting = new ArrayList<>();
        for (Reserve reserve : reserves) {
            Candidate candidate = reserve.candidate();
            if (voters.leaderless(candidate.group(), death.node)
                    .filter(state -> state.term() == candidate.term())
                    .isEmpty()) {
                continue;
            }
            if (patient && anotherGoesFirst(candidate, reserve.seen())) {
                waiting.add(reserve); // of two that stand at once neither gets a majority of the two
            } else {
                due.add(candidate);
            }
        }
        queue.addAll(due);
        if (!waiting.isEmpty()) {
            later(config.electionStagger(), () -> standAfter(death, waiting, sinceNanos));
        }
    }

    /**
     * Whether another replica that is as far goes first, by what its broker said last: it waits for its turn, or has lost, or has nothing to
     * say of the group because it stands or knows of a leader.
     */
    private boolean anotherGoesFirst(Candidate candidate, LocalVoters.LeaderlessGroup seen) {
        return reportsByDead.getOrDefault(candidate.dead(), Map.of()).entrySet().stream()
                .filter(said -> seen.voters().contains(said.getKey()))
                .map(said -> Optional.ofNullable(said.getValue().byGroup().get(candidate.group())))
                .anyMatch(report -> report.isEmpty()
                        || (report.get().term() >= seen.term()
                                && report.get().last().compareTo(seen.last()) >= 0));
    }

    private void decideAnewLater(List<Candidate> candidates) {
        later(config.electionStagger(), () -> {
            for (Candidate candidate : candidates) {
                Death death = deaths.get(candidate.dead());
                if (death != null) {
                    death.decided.remove(candidate.group(), candidate.term());
                }
            }
        });
    }

    private void later(Duration delay, Runnable task) {
        scheduler.after(delay, () -> executor.execute(task));
    }
}
