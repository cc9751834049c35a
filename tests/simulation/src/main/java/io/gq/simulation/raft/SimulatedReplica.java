package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Leadership.Role;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.core.time.Scheduler;
import io.gq.raft.GroupMembers;
import io.gq.raft.GroupReplica;
import io.gq.raft.GroupStatus;
import io.gq.raft.VoterPosition;
import io.gq.raft.leader.CopyThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A replica as the broker sees it, with the error codes that the adapter for Ratis returns. */
final class SimulatedReplica implements GroupReplica {

    private final Replica replica;
    private final boolean voted;

    /** @param voted whether it was created with a vote for the first founder */
    SimulatedReplica(Replica replica, boolean voted) {
        this.replica = replica;
        this.voted = voted;
    }

    Replica replica() {
        return replica;
    }

    @Override
    public GroupId id() {
        return replica.id;
    }

    @Override
    public StateMachine machine() {
        return replica.machine;
    }

    @Override
    public Leadership leadership() {
        return replica.leadership();
    }

    @Override
    public CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
        return call(() -> leader().propose(command, payload));
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        return within(timeout, ErrorCode.NO_QUORUM, () -> readIndex().thenCompose(replica.applier::await));
    }

    private CompletableFuture<Long> readIndex() {
        PeerId leader = replica.knownLeader;
        if (replica.leader != null && replica.leader.ready()) {
            return replica.leader.readIndex();
        } else if (replica.leader != null || leader == null) {
            throw noLeader();
        }
        CompletableFuture<Long> index = new CompletableFuture<>();
        replica.send(leader, other -> {
            CompletableFuture<Long> confirmed = other.leader != null && other.leader.ready()
                    ? other.leader.readIndex()
                    : CompletableFuture.failedFuture(noLeader());
            var unused = confirmed.whenComplete((value, failure) -> other.send(replica.self, back -> {
                if (back.equals(replica)) {
                    boolean ignored = failure == null ? index.complete(value) : index.completeExceptionally(noLeader());
                }
            }));
        });
        replica.later(replica.config.requestTimeout().toNanos(), () -> index.completeExceptionally(noLeader()));
        return index;
    }

    private BrokerException noLeader() {
        return new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "group " + id() + " has no leader that is ready");
    }

    @Override
    public CompletableFuture<Void> replayed() {
        return call(() -> replica.applier.await(replica.applier.commitIndex()));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to, Duration timeout) {
        return within(timeout, ErrorCode.LEADER_NOT_AVAILABLE, () -> {
            PeerId target = members().voters().stream()
                    .filter(peer -> peer.node().equals(to))
                    .findFirst()
                    .orElseThrow(() ->
                            new BrokerException(ErrorCode.INVALID_REQUEST, "node: " + to + " (expected: a voter)"));
            Leader leader = readyLeader();
            if (!target.equals(replica.self)) {
                leader.transferTo(target, timeout);
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            awaitLeader(target, done);
            return done;
        });
    }

    private void awaitLeader(PeerId target, CompletableFuture<Void> done) {
        if (target.equals(replica.knownLeader)) {
            done.complete(null);
        } else {
            replica.onNextLeader(() -> awaitLeader(target, done));
        }
    }

    @Override
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return call(() -> {
            leader();
            replica.follow(null);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public boolean startElection() {
        return !replica.fenced() && !replica.elections.campaigning() && replica.elections.stand();
    }

    @Override
    public CompletableFuture<Boolean> firstVote() {
        return CompletableFuture.supplyAsync(() -> voted, replica::soon);
    }

    @Override
    public boolean leadFirstTerm() {
        boolean first = voted
                && !replica.fenced()
                && replica.stored.term == 1
                && replica.self.equals(replica.stored.votedFor)
                && replica.log.last().index() < 0;
        if (first) {
            replica.lead();
        }
        return first;
    }

    @Override
    public void putOffElection() {
        replica.elections.putOff();
    }

    @Override
    public Optional<VoterPosition> standing() {
        Leadership leadership = leadership();
        Set<NodeId> voters =
                replica.log.members().voters().stream().map(PeerId::node).collect(Collectors.toSet());
        return leadership.role() == Role.FOLLOWER
                ? Optional.of(new VoterPosition(leadership.leader(), leadership.term(), replica.log.last(), voters))
                : Optional.empty();
    }

    @Override
    public LogPosition lastEntry() {
        return replica.log.last();
    }

    @Override
    public Optional<NodeId> votedFor() {
        return Optional.ofNullable(replica.stored.votedFor).map(PeerId::node);
    }

    @Override
    public boolean condemned() {
        return replica.condemned != null;
    }

    @Override
    public GroupMembers members() {
        checkOpen();
        return replica.log.members();
    }

    /** Members change one at a time, so no configuration is joint. */
    @Override
    public List<PeerId> previousVoters() {
        return List.of();
    }

    @Override
    public boolean hasCommittedMembers() {
        return replica.log.membersIndex() <= replica.applier.commitIndex();
    }

    @Override
    public boolean isCommittedVoter(PeerId peer) {
        return leadership().ready()
                && hasCommittedMembers()
                && members().voters().contains(peer);
    }

    @Override
    public boolean isBehindDismissal() {
        return replica.isBehindDismissal();
    }

    @Override
    public CompletableFuture<LogPosition> dismiss(NodeId node, Runnable check, Duration timeout) {
        return within(timeout, ErrorCode.NO_QUORUM, () -> {
            Leader leader = readyLeader();
            check.run();
            if (votes(node) && members().voters().size() <= 2) {
                throw new BrokerException(ErrorCode.NOT_READY, "The other voters would not form a majority.");
            }
            return leader.changes().remove(node);
        });
    }

    @Override
    public CompletableFuture<LogPosition> retire(
            NodeId node, Collection<NodeId> remaining, Runnable check, Duration timeout) {
        return within(timeout, ErrorCode.NO_QUORUM, () -> {
            Leader leader = readyLeader();
            check.run();
            long healthy = members().voters().stream()
                    .filter(peer -> remaining.contains(peer.node()))
                    .filter(peer -> peer.equals(replica.self) || isHealthy(leader.track(peer)))
                    .count();
            if (votes(node) && 2 * healthy <= remaining.size()) {
                throw new BrokerException(
                        ErrorCode.NO_QUORUM, "Too few of the remaining replicas are responsive voters.");
            }
            return leader.changes().remove(node);
        });
    }

    private boolean votes(NodeId node) {
        return members().voters().stream().anyMatch(peer -> peer.node().equals(node));
    }

    private boolean isHealthy(Progress follower) {
        return follower.matchIndex >= replica.log.membersIndex()
                && follower.heardWithin(replica.config.electionTimeoutMax());
    }

    @Override
    public CompletableFuture<Void> admit(
            PeerId peer, @Nullable CopyThrottle throttle, Runnable check, Duration timeout) {
        return within(timeout, ErrorCode.TIMEOUT, () -> {
            Leader leader = readyLeader();
            check.run();
            return leader.changes().admit(peer, throttle != null);
        });
    }

    @Override
    public CompletableFuture<Void> admitLearner(PeerId peer, Duration timeout) {
        return within(timeout, ErrorCode.TIMEOUT, () -> readyLeader().changes().admitLearner(peer));
    }

    @Override
    public void interruptMove() {
        if (replica.leader != null) {
            replica.leader.changes().abort(MemberChanges.Admission::move, ErrorCode.NOT_READY);
        }
    }

    /** The simulation does not model when commit notices are sent. */
    @Override
    public void expectReaders(NodeId node, Duration period) {}

    /** Copies are neither throttled nor metered. */
    @Override
    public long moveSentBytes() {
        return 0;
    }

    @Override
    public CompletableFuture<Long> checkpoint(Duration timeout) {
        return CompletableFuture.completedFuture(replica.applier)
                .thenComposeAsync(applier -> call(applier::checkpoint), replica.process);
    }

    @Override
    public void purgeLog() {
        replica.soon(replica.applier::purge);
    }

    @Override
    public SnapshotReader snapshot(ByteBuffer held) throws IOException {
        return replica.machine.snapshot(held);
    }

    @Override
    public SnapshotReader snapshot(ByteBuffer held, NodeId receiver) throws IOException {
        return snapshot(held);
    }

    @Override
    public GroupStatus status() {
        if (replica.fenced()) {
            return new GroupStatus(leadership(), List.of(), List.of(), -1, -1, -1, -1, Map.of());
        }
        long lastIndex = replica.log.last().index();
        Map<PeerId, Long> lags = new HashMap<>();
        if (replica.leader != null) {
            replica.leader.followers().forEach((peer, follower) -> lags.put(peer, lastIndex - follower.commitIndex));
        }
        Applier applier = replica.applier;
        return new GroupStatus(
                leadership(),
                members().voters(),
                members().learners(),
                lastIndex,
                applier.commitIndex(),
                applier.appliedIndex(),
                applier.checkpointIndex(),
                lags);
    }

    private Leader leader() {
        Leader leader = replica.leader;
        if (leader == null) {
            throw new BrokerException(ErrorCode.NOT_LEADER, replica.self + " does not lead group " + id());
        }
        return leader;
    }

    private Leader readyLeader() {
        Leader leader = leader();
        if (!leader.ready()) {
            throw new BrokerException(ErrorCode.NOT_LEADER, "The leader of group " + id() + " is not ready.");
        }
        return leader;
    }

    private void checkOpen() {
        if (replica.fenced()) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + id() + " is closed on this broker");
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
        try {
            checkOpen();
            return call.get();
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> within(
            Duration timeout, ErrorCode late, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> bounded = new CompletableFuture<>();
        Scheduler.Cancellable timer = replica.process.after(
                timeout,
                () -> bounded.completeExceptionally(
                        new BrokerException(late, "A call of group " + id() + " timed out.")));
        var unused = call(call).whenComplete((value, failure) -> {
            timer.cancel();
            if (failure == null) {
                bounded.complete(value);
            } else {
                bounded.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
        return bounded;
    }

    /** Brokers keep sets of replicas, and all identity hash codes are equal here. */
    @Override
    public int hashCode() {
        return replica.id.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }
}
