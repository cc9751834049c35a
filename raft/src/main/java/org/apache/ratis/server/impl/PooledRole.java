package org.apache.ratis.server.impl;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.Preconditions;

/** A replica's role, whose steps run in the pool. Changed under the monitor of its server. */
final class PooledRole extends RoleInfo {

    private final GroupRuntime runtime;
    private final ElectionWindow window;
    private final VotingRights.Origin origin;
    private final AtomicReference<PooledLeader> leader = new AtomicReference<>();
    private final AtomicReference<ElectionTimer> follower = new AtomicReference<>();
    private final AtomicReference<PooledElection> candidate = new AtomicReference<>();
    private volatile boolean electionsPaused;

    /** Whether this replica has led, and has not stopped being {@link ElectionTimer#isDeposed deposed} since. It outlasts a pre-vote. */
    private volatile boolean led;

    PooledRole(RaftPeerId id, GroupRuntime runtime, ElectionWindow window, VotingRights.Origin origin) {
        super(id);
        this.runtime = runtime;
        this.window = window;
        this.origin = origin;
    }

    VotingRights.Origin origin() {
        return origin;
    }

    /**
     * A learner runs as a follower that never campaigns (see {@link ElectionTimer}). In Ratis' own listener role it would refuse to vote
     * until it has received the last entry of its promotion, which may take a leader that cannot be elected without its vote.
     */
    @Override
    void transitionRole(RaftPeerRole role) {
        super.transitionRole(role == RaftPeerRole.LISTENER ? RaftPeerRole.FOLLOWER : role);
    }

    @Override
    Optional<LeaderStateImpl> getLeaderState() {
        return Optional.ofNullable(leader.get());
    }

    @Override
    LeaderStateImpl getLeaderStateNonNull() {
        return Objects.requireNonNull(leader.get(), "it does not lead");
    }

    @Override
    LeaderStateImpl updateLeaderState(RaftServerImpl server) {
        return begin(leader, new PooledLeader(server, runtime));
    }

    @Override
    CompletableFuture<Void> shutdownLeaderState(boolean allowNull) {
        PooledLeader before = leader.getAndSet(null);
        if (before != null) {
            led = true;
            return before.stop();
        }
        return allowNull
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException("this replica is not the leader"));
    }

    @Override
    Optional<FollowerState> getFollowerState() {
        return Optional.ofNullable(follower.get());
    }

    @Override
    void startFollowerState(RaftServerImpl server, Object reason) {
        boolean deposed = led && server.getState().getVotedFor() == null;
        begin(follower, new ElectionTimer(server, reason, runtime, window, deposed))
                .start();
    }

    @Override
    CompletableFuture<Void> shutdownFollowerState() {
        ElectionTimer before = follower.getAndSet(null);
        led = before != null && before.isDeposed();
        return before == null ? CompletableFuture.completedFuture(null) : before.stopRunning();
    }

    @Override
    void startLeaderElection(RaftServerImpl server, boolean force) {
        if (!electionsPaused && !VotingRights.isSuspended(server)) {
            boolean canWin = server.getRaftConf().containsInConf(server.getId());
            begin(candidate, new PooledElection(server, runtime, window, force && canWin))
                    .start();
        }
    }

    @Override
    void setLeaderElectionPause(boolean pause) {
        electionsPaused = pause;
    }

    @Override
    CompletableFuture<Void> shutdownLeaderElection() {
        PooledElection before = candidate.getAndSet(null);
        if (before != null) {
            before.stop();
        }
        return CompletableFuture.completedFuture(null);
    }

    private static <T> T begin(AtomicReference<T> role, T next) {
        Preconditions.assertTrue(role.compareAndSet(null, next), () -> "it has this role already: " + role.get());
        return next;
    }
}
