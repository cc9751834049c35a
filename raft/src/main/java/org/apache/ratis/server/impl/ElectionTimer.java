package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import io.gq.raft.transport.PeerTransport;
import io.gq.raft.transport.Support;
import io.gq.raft.transport.Suspension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a follower a candidate when its leader has been silent for an election timeout, as {@link FollowerState} does in a thread. Unlike
 * that one, it waits while the leader has {@link Support}, while a majority is dead, and for a place in the {@link ElectionWindow}.
 */
final class ElectionTimer extends FollowerState {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);

    private final RaftServerImpl server;
    private final GroupRuntime runtime;
    private final ElectionWindow window;
    private final Support support;
    private final AtomicInteger appends = new AtomicInteger();
    private volatile Timestamp heard = Timestamp.currentTime();
    private volatile boolean running = true;

    /**
     * Set while a former leader knows of a later term, but has neither voted in it nor heard its leader. The candidate may have lost, and the
     * other replicas would wait for a whole timeout.
     */
    private volatile boolean deposed;

    /** How long the timer has postponed an election since the leader was heard. Unlike a clock, it skips pauses of the process. */
    private volatile long postponedMs;

    private volatile ElectionWindow.@Nullable Waiter waiter;

    private final Object lock = new Object();
    private Scheduler.@Nullable Cancellable next;

    /** Identifies the one timeout that counts. */
    private long generation;

    /** Set while the timer is suspended: notifies the leader's connection. */
    private volatile @Nullable Runnable resumed;

    ElectionTimer(RaftServerImpl server, Object reason, GroupRuntime runtime, ElectionWindow window, boolean deposed) {
        super(server, reason);
        this.server = server;
        this.runtime = runtime;
        this.window = window;
        this.support = ((PeerTransport) server.getServerRpc()).support();
        this.deposed = deposed;
    }

    boolean isDeposed() {
        return deposed;
    }

    @Override
    void updateLastRpcTime(UpdateType type) {
        heard = Timestamp.currentTime();
        type.update(appends);
        if (postponedMs != 0 && type != UpdateType.REQUEST_VOTE) {
            postponedMs = 0;
        }
        boolean preVote = type == UpdateType.REQUEST_VOTE && server.getState().getVotedFor() == null;
        if (deposed && !preVote) {
            deposed = false;
            arm();
        }
        if (resumed != null) {
            endSuspension().run();
        }
    }

    /** Stops the timer of an idle group, if the condition holds. */
    Optional<Suspension.End> suspend(BooleanSupplier follows, Runnable onResumed) {
        synchronized (lock) {
            if (!running || resumed != null) {
                return Optional.empty();
            }
            resumed = onResumed; // first, so that an append from another leader either sees it or is seen
            if (!follows.getAsBoolean()) {
                resumed = null;
                return Optional.empty();
            }
            disarm();
        }
        return Optional.of(new Suspension.End() {
            @Override
            public void alive() {
                heard = Timestamp.currentTime();
            }

            @Override
            @SuppressWarnings("ReferenceEquality") // this suspension, not a later one
            public void resume() {
                synchronized (lock) {
                    if (resumed == onResumed) {
                        Runnable unused = endSuspension();
                    }
                }
            }
        });
    }

    /** Returns what notifies the connection. */
    private Runnable endSuspension() {
        synchronized (lock) {
            Runnable notification = resumed;
            if (notification == null) {
                return () -> {};
            }
            resumed = null;
            // The silence so far counts, but a process that was paused must have time to read what has arrived.
            TimeDuration timeout = server.getRandomElectionTimeout();
            long timeoutMs = timeout.toLong(TimeUnit.MILLISECONDS);
            arm(timeout, Math.max(timeoutMs / 2, timeoutMs - heard.elapsedTimeMs()));
            return notification;
        }
    }

    @Override
    Timestamp getLastRpcTime() {
        return heard;
    }

    void setLastRpcTime(Timestamp time) {
        heard = time;
    }

    @Override
    int getOutstandingOp() {
        return appends.get();
    }

    @Override
    boolean isCurrentLeaderValid() {
        return heard.elapsedTime().compareTo(server.properties().minRpcTimeout()) < 0 || isLeaderSupported();
    }

    private boolean isLeaderSupported() {
        RaftPeerId leader = server.getState().getLeaderId();
        return leader != null
                && postponedMs < support.limitMs()
                && support.coversLeader(leader, server.getMemberId().getGroupId());
    }

    /** The mesh may be wrong, so this has the same limit as support. */
    private boolean isHopeless() {
        RaftConfigurationImpl members = server.getRaftConf();
        List<RaftPeerId> others = members.getOtherPeers(server.getId()).stream()
                .map(RaftPeer::getId)
                .toList();
        List<RaftPeerId> living =
                others.stream().filter(peer -> !support.isDead(peer)).toList();
        return living.size() < others.size()
                && !members.hasMajority(living, server.getId())
                && !members.isSingleMode(server.getId())
                && postponedMs < support.limitMs();
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // no thread is started
    public void start() {
        arm();
    }

    @Override
    CompletableFuture<Void> stopRunning() {
        running = false;
        disarm();
        endSuspension().run();
        ElectionWindow.Waiter waiting = waiter;
        if (waiting != null) {
            window.leave(waiting);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void disarm() {
        synchronized (lock) {
            generation++;
            if (next != null) {
                next.cancel();
                next = null;
            }
        }
    }

    private void arm() {
        synchronized (lock) { // or the short timeout could replace the long one that a leader's append has armed
            TimeDuration timeout = deposed
                    ? RaftServerConfigKeys.Rpc.firstElectionTimeoutMax(
                            server.getRaftServer().getProperties())
                    : server.getRandomElectionTimeout();
            arm(timeout, timeout.toLong(TimeUnit.MILLISECONDS));
        }
    }

    private void arm(TimeDuration timeout, long delayMs) {
        synchronized (lock) {
            disarm();
            if (running && resumed == null) {
                long armed = generation;
                Timestamp dueAt = Timestamp.currentTime().addTimeMs(delayMs);
                next = runtime.scheduler().after(Duration.ofMillis(delayMs), () -> due(armed, timeout, dueAt));
            }
        }
    }

    private void due(long armed, TimeDuration timeout, Timestamp dueAt) {
        synchronized (lock) {
            if (armed != generation || !follows()) {
                return;
            }
        }
        // A process that was paused has not listened.
        boolean late = dueAt.elapsedTime().compareTo(server.getSleepDeviationThreshold()) > 0;
        // The first timeout is shorter than the interval of a leader's heartbeats.
        boolean outdated = server.getState().getLeaderId() != null
                && timeout.compareTo(server.properties().minRpcTimeout()) < 0;
        if (late || outdated || !isSilent(timeout)) {
            arm();
        } else if (isLeaderSupported()) {
            long heartbeatMs = Math.max(1, server.properties().minRpcTimeoutMs() / 2);
            postponed(heartbeatMs);
            arm(timeout, heartbeatMs);
        } else if (waiter == null) {
            awaitPlace(timeout);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // a lost reset only shortens the support
    private void postponed(long ms) {
        postponedMs += ms;
    }

    private void awaitPlace(TimeDuration timeout) {
        ElectionWindow.Waiter campaign = new ElectionWindow.Waiter() {
            @Override
            public void admitted() {
                runtime.executeUnlessStopping(() -> {
                    waiter = null;
                    try {
                        stand(timeout);
                    } finally {
                        window.leave(this);
                    }
                });
            }
        };
        waiter = campaign;
        window.await(campaign);
    }

    private boolean follows() {
        DivisionInfo info = server.getInfo();
        return running && info.isAlive() && info.isFollower();
    }

    private boolean isSilent(TimeDuration timeout) {
        return appends.get() == 0 && heard.elapsedTime().compareTo(timeout) >= 0;
    }

    private void stand(TimeDuration timeout) {
        try {
            synchronized (server) {
                if (server.getRaftConf().containsInConf(server.getId(), RaftPeerRole.LISTENER)) {
                    // Ratis would close a learner that campaigns.
                    if (running && isSilent(timeout)) {
                        server.getState().setLeader(null, "election timeout of a learner");
                    }
                } else if (isSilent(timeout) && follows() && server.isRunning() && !isLeaderSupported()) {
                    if (!isHopeless()) {
                        server.changeToCandidate(false);
                        return;
                    }
                    postponed(timeout.toLong(TimeUnit.MILLISECONDS));
                    server.getState().setLeader(null, "election timeout without a majority");
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("cannot start election group={}", server.getMemberId(), e);
        }
        if (follows()) {
            arm();
        }
    }
}
