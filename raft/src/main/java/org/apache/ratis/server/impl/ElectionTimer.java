package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a follower a candidate when its leader has been silent for an election timeout, as {@link FollowerState} does in a thread. */
final class ElectionTimer extends FollowerState {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);

    private final RaftServerImpl server;
    private final GroupRuntime runtime;
    private final AtomicInteger appends = new AtomicInteger();
    private volatile Timestamp heard = Timestamp.currentTime();
    private volatile boolean running = true;
    private volatile Scheduler.@Nullable Cancellable next;

    ElectionTimer(RaftServerImpl server, Object reason, GroupRuntime runtime) {
        super(server, reason);
        this.server = server;
        this.runtime = runtime;
    }

    @Override
    void updateLastRpcTime(UpdateType type) {
        heard = Timestamp.currentTime();
        type.update(appends);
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
        return heard.elapsedTime().compareTo(server.properties().minRpcTimeout()) < 0;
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
        return CompletableFuture.completedFuture(null);
    }

    private void disarm() {
        Scheduler.Cancellable armed = next;
        if (armed != null) {
            armed.cancel();
        }
    }

    private void arm() {
        TimeDuration timeout = server.getRandomElectionTimeout();
        Timestamp armed = Timestamp.currentTime();
        next = runtime.scheduler()
                .after(Duration.ofMillis(timeout.toLong(TimeUnit.MILLISECONDS)), () -> due(timeout, armed));
        if (!running) {
            disarm(); // stopped meanwhile
        }
    }

    private void due(TimeDuration timeout, Timestamp armed) {
        if (!follows()) {
            return;
        }
        // A process that was paused has not listened.
        boolean late = armed.elapsedTime().subtract(timeout).compareTo(server.getSleepDeviationThreshold()) > 0;
        if (late || !isSilent(timeout)) {
            arm();
        } else {
            runtime.execute(() -> stand(timeout));
        }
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
                } else if (isSilent(timeout)
                        && running
                        && server.getInfo().isFollower()
                        && !lostMajorityHeartbeatsRecently()
                        && server.isRunning()) {
                    server.changeToCandidate(false);
                    return;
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
