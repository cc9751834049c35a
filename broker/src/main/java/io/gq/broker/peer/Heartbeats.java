package io.gq.broker.peer;

import io.gq.broker.metadata.FollowerReport;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerSilence;
import io.gq.broker.metadata.PeerTable;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.time.ClockAgreement.Reading;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.BrokerLoad;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.HeartbeatResponse;
import io.gq.proto.v1.LedGroup;
import io.gq.proto.v1.PeerGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells every other broker, every interval and at once when a leader changes, which groups this one leads, and listens to theirs.
 * After the first beat, only {@link OwnClaims changes} are sent. A
 * broker that is silent for the silence limit loses its claims to leadership in the {@link LeaderTable}; Raft alone decides who leads,
 * this only decides where clients are sent. Safe for use by many threads.
 */
public final class Heartbeats {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);
    private static final Duration AT_ONCE = Duration.ofMillis(2);
    /** After a failover a hundred leaders are ready within a second, so their announcements are batched: */
    private static final Duration APART = Duration.ofMillis(10);
    /** so much further apart are beats for each group in them. */
    private static final Duration APART_PER_GROUP = Duration.ofNanos(500_000);

    /** A large topic's replicas are created in bursts that are this far apart anyway. */
    private static final Duration APART_WHILE_CREATING = Duration.ofMillis(100);

    private static final int LEADERLESS_OF_A_LARGE_TOPIC = 16;

    /** Each announcement makes the clients go through all their partitions, which is this much cheaper per group than naming it. */
    private static final int GROUPS_COMPARED_PER_NAMED = 40;

    /** Unlike the groups without a leader, a new leader is named only once, and clients are waiting for the next ones. */
    private static final int NEW_LEADERS_PER_NAMED = 10;

    /**
     * What this broker says of itself, asked for at each beat.
     *
     * @param leaderless groups it has made that no leader has yet
     */
    public record Self(HeartbeatRequest.Builder identity, Leaderless leaderless, BrokerLoad load, boolean stopping) {}

    private final NodeId node;
    private final String clusterId;
    private final Supplier<Self> self;
    private final OwnClaims claims;
    private final Supplier<FollowerReport> ownFollowers;
    private final Supplier<Set<NodeId>> others;
    private final PeerClients clients;
    private final PeerTable peers;
    private final LeaderTable leaders;
    private final BiConsumer<NodeId, Leaderless> leaderless;
    private final BiConsumer<NodeId, FollowerReport> followers;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final Duration interval;
    private final PeerSilence silence;
    private final AtomicBoolean soon = new AtomicBoolean();
    private final AtomicBoolean news = new AtomicBoolean();
    private final long run;
    private final Map<NodeId, LastBeat> lastBeats = new HashMap<>(); // guarded by itself
    private long beats; // guarded by this
    private FollowerReport report = FollowerReport.NONE; // guarded by this
    private final Map<NodeId, Recipient> recipients = new ConcurrentHashMap<>();

    private volatile long beatAtNanos;
    private volatile int groupsNamed;
    private volatile boolean creating;
    private volatile Runnable onRemoved = () -> {};
    private Scheduler.Cancellable ticking = () -> {};

    private record LastBeat(long run, long beat, Map<GroupId, Long> terms, FollowerReport followers) {}

    private record Sent(long beat, FollowerReport followers) {}

    /** One beat at a time is in flight to a broker. If one overtook another, both would have to be repeated as a complete one. */
    private static final class Recipient {
        /** The last beat that it has taken, if it takes changes. */
        volatile @Nullable Sent base;

        volatile boolean awaited;
        volatile boolean owed;

        /** It gets only the regular beats. Each would be a complete one, and during a failover there are many. */
        volatile boolean unreachable;
    }

    /**
     * @param run of this process, another one than its predecessor's
     * @param ownFollowers asked once per interval
     * @param leaderless told which groups without a leader another broker has made
     * @param followers receives another broker's complete report with each of its beats
     */
    public Heartbeats(
            NodeId node,
            String clusterId,
            long run,
            Supplier<Self> self,
            OwnClaims.Source led,
            Supplier<FollowerReport> ownFollowers,
            Supplier<Set<NodeId>> others,
            PeerClients clients,
            PeerTable peers,
            LeaderTable leaders,
            BiConsumer<NodeId, Leaderless> leaderless,
            BiConsumer<NodeId, FollowerReport> followers,
            Scheduler scheduler,
            LongSupplier nanoClock,
            Duration interval,
            PeerSilence silence) {
        this.node = node;
        this.clusterId = clusterId;
        this.run = run;
        this.self = self;
        this.claims = new OwnClaims(led);
        this.ownFollowers = ownFollowers;
        this.others = others;
        this.clients = clients;
        this.peers = peers;
        this.leaders = leaders;
        this.leaderless = leaderless;
        this.followers = followers;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.interval = interval;
        this.silence = silence;
        this.beatAtNanos = nanoClock.getAsLong() - APART.toNanos();
    }

    /** Sets what to do when another broker responds that this one was removed from the cluster. */
    public void onRemoved(Runnable action) {
        onRemoved = action;
    }

    public void start() {
        ticking = scheduler.every(interval, () -> beat(true));
    }

    public void stop() {
        ticking.cancel();
    }

    /** As {@link #beatSoon()}, because this broker may have gained or lost the leadership of a group. */
    public void beatSoon(GroupId changed) {
        claims.touch(changed);
        beatSoon();
    }

    /** Something the others should know changed: beats within moments, once for many changes, and not again at once. */
    public void beatSoon() {
        news.set(true);
        schedule();
    }

    /** As {@link #beatSoon()}, without waiting for a response that may be stuck on the broker's former connection. */
    public void reconnected(NodeId other) {
        recipients.remove(other);
        beatSoon();
    }

    private void schedule() {
        if (soon.compareAndSet(false, true)) {
            long sinceLast = nanoClock.getAsLong() - beatAtNanos;
            Duration apart = APART.plus(APART_PER_GROUP.multipliedBy(groupsNamed));
            if (creating && apart.compareTo(APART_WHILE_CREATING) < 0) {
                apart = APART_WHILE_CREATING;
            }
            Duration wait = AT_ONCE.plusNanos(Math.max(0, apart.toNanos() - sinceLast));
            scheduler.after(wait, () -> {
                soon.set(false);
                beat(false);
            });
        }
    }

    /**
     * Another broker's beat. One that a later one has overtaken says nothing any more.
     *
     * @return false if it holds changes to a beat that did not arrive, so that the next one must be complete
     */
    public boolean heard(HeartbeatRequest beat) {
        NodeId from = new NodeId(beat.getNodeId());
        Recipient recipient = recipients.get(from);
        if (recipient != null) {
            recipient.unreachable = false;
        }
        synchronized (lastBeats) {
            LastBeat last = lastBeats.get(from);
            boolean sameRun = last != null && last.run() == beat.getRun();
            if (sameRun && beat.getBeat() > 0 && beat.getBeat() < last.beat()) {
                return true;
            }
            peers.heard(beat, nanoClock.getAsLong());
            leaderless.accept(from, Leaderless.of(beat));
            boolean complete = beat.getBaseBeat() == 0;
            if (!complete && !(sameRun && last.beat() == beat.getBaseBeat())) {
                return false;
            }
            Map<GroupId, Long> terms = complete ? new HashMap<>() : last.terms();
            FollowerReport reported = (complete ? FollowerReport.NONE : last.followers()).withChangesOf(beat);
            lastBeats.put(from, new LastBeat(beat.getRun(), beat.getBeat(), terms, reported));
            followers.accept(from, reported);
            takeClaims(from, terms, beat);
            return true;
        }
    }

    private void takeClaims(NodeId from, Map<GroupId, Long> terms, HeartbeatRequest beat) {
        Map<GroupId, Long> ends = new HashMap<>();
        for (LedGroup led : beat.getLedList()) {
            GroupId group = GroupId.parse(led.getGroupId());
            terms.put(group, led.getTerm());
            ends.put(group, led.getEndOffset());
        }
        Set<GroupId> changed = new HashSet<>(ends.keySet());
        for (String name : beat.getNoLongerLedList()) {
            GroupId group = GroupId.parse(name);
            terms.remove(group);
            changed.add(group);
        }
        leaders.claims(from, terms, changed);
        leaders.ends(from, ends);
    }

    /** One at a time, so that what a beat says is never older than what the one before it said. */
    private synchronized void beat(boolean regular) {
        beatAtNanos = nanoClock.getAsLong();
        boolean hasNews = news.getAndSet(false);
        Self now = self.get();
        if (regular) {
            silence.tick();
            report = ownFollowers.get();
        }
        Set<GroupId> changed = claims.read(regular);
        beats++;
        leaders.claims(node, claims.terms(), changed);
        leaders.ends(node, claims.endsOf(changed));
        HeartbeatRequest.Builder common = now.identity()
                .setRun(run)
                .setBeat(beats)
                .setNodeId(node.value())
                .setClusterId(clusterId)
                .setLoad(now.load())
                .setStopping(now.stopping());
        now.leaderless().addTo(common);
        Sent sent = new Sent(beats, report);
        int named = claims.terms().size() / GROUPS_COMPARED_PER_NAMED;
        Set<NodeId> known = others.get();
        recipients.keySet().retainAll(known);
        for (NodeId other : known) {
            Recipient recipient = recipients.computeIfAbsent(other, first -> new Recipient());
            if (regular || (hasNews && !recipient.unreachable)) {
                recipient.owed = true;
            }
            if (recipient.owed
                    && !recipient.awaited
                    && peers.endpoint(other, "grpc").isPresent()) {
                HeartbeatRequest request = request(recipient.base, common.clone(), sent);
                named = Math.max(
                        named,
                        request.getLedCount() / NEW_LEADERS_PER_NAMED
                                + now.leaderless().size());
                send(other, recipient, request, sent);
            }
        }
        groupsNamed = named;
        creating = now.leaderless().size() > LEADERLESS_OF_A_LARGE_TOPIC;
        dropTheSilent();
    }

    private HeartbeatRequest request(@Nullable Sent base, HeartbeatRequest.Builder request, Sent sent) {
        if (base != null && claims.addChanges(sent.beat() - base.beat(), request)) {
            sent.followers().addChangesTo(request, base.followers());
            return request.setBaseBeat(base.beat()).build();
        }
        claims.addAll(request);
        sent.followers().addChangesTo(request, FollowerReport.NONE);
        return request.build();
    }

    private void send(NodeId other, Recipient recipient, HeartbeatRequest request, Sent sent) {
        recipient.owed = false;
        recipient.awaited = true;
        Reading own = new Reading(request.getWallClockMs(), nanoClock.getAsLong());
        CompletableFuture<HeartbeatResponse> answer = clients.call(
                other,
                PeerGrpc.getHeartbeatMethod(),
                request,
                silence.limit(other).toMillis());
        CompletableFuture<?> unused = answer.whenComplete((response, failure) -> {
            boolean taken = failure == null && response.getTakesChanges();
            if (failure == null && !taken && request.getBaseBeat() != 0) {
                recipient.owed = true;
            }
            recipient.unreachable = failure != null;
            recipient.base = taken ? sent : null;
            recipient.awaited = false;
            if (recipient.owed) {
                schedule();
            }
            peers.endpoint(other, "grpc")
                    .ifPresent(endpoint -> clients.rejections().record(endpoint, failure));
            if (failure != null) {
                LOG.debug("heartbeat not delivered node={} cause={}", other, failure.toString());
            } else if (response.hasError()) {
                refused(other, response);
            } else if (response.getWallClockMs() > 0) {
                peers.responded(other, response.getWallClockMs(), own, nanoClock.getAsLong());
            }
        });
    }

    private void refused(NodeId other, HeartbeatResponse response) {
        if (response.getError().getName().equals(ErrorCode.BROKER_REMOVED.name())) {
            onRemoved.run();
        }
        LOG.warn(
                "heartbeat rejected node={} error={} message={}",
                other,
                response.getError().getName(),
                response.getError().getMessage());
    }

    private void dropTheSilent() {
        for (NodeId other : peers.states().keySet()) {
            if (!silence.isHeard(other)) {
                leaders.silent(other);
                leaderless.accept(other, Leaderless.NONE);
            }
        }
    }
}
