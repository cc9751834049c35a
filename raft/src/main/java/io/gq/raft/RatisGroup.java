package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.core.time.Scheduler;
import io.gq.raft.disk.ConfigurationFile;
import io.gq.raft.disk.SnapshotConfiguration;
import io.gq.raft.leader.Admission;
import io.gq.raft.leader.CopyThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.DirectAppends;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * A group hosted here. Safe for use by many threads; may be kept after the group was closed, when every call fails.
 *
 * <p>Futures of {@link #propose} complete on the thread that applies the group's entries, or the one that closes the group: what is
 * chained to them must be short.
 */
public final class RatisGroup implements ReplicatedGroup {

    private interface Call<T> {
        CompletableFuture<T> send() throws IOException;
    }

    private final HostedGroup hosted;
    private final RaftServer server;
    private final Scheduler scheduler;
    // Of this process alone: Ratis answers a request it has seen before from memory.
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final MembershipChanges membership;
    private final ReplicaView view;

    RatisGroup(HostedGroup hosted, RaftServer server, RaftHostKind kind, Scheduler scheduler) {
        this.hosted = hosted;
        this.server = server;
        this.scheduler = scheduler;
        this.membership = new MembershipChanges(hosted, server, kind, clientId, callIds::incrementAndGet);
        this.view = new ReplicaView(hosted, server.getId());
    }

    HostedGroup hosted() {
        return hosted;
    }

    @Override
    public GroupId id() {
        return hosted.id();
    }

    /** The machine behind this group, as its factory made it. */
    public StateMachine machine() {
        return hosted.machine().machine();
    }

    /**
     * A snapshot of the machine, after the configuration that goes with it: for the replica of another broker, which takes it apart again.
     *
     * @param held what that one holds already, see {@link StateMachine#held}
     */
    public SnapshotReader snapshot(ByteBuffer held) throws IOException {
        SnapshotReader snapshot = machine().snapshot(held);
        try {
            hosted.machine().members().storeDeferred();
            // Applied, so committed; and not older than the snapshot, whose position is fixed by now.
            LogEntryProto configuration = new ConfigurationFile(hosted.currentDirectory())
                    .read()
                    .orElseThrow(() -> new IOException("the Raft configuration is damaged"));
            return SnapshotConfiguration.before(configuration, snapshot);
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    /** Like {@link #snapshot(ByteBuffer)}. If the receiver's admission is throttled, reading blocks to keep the rate. */
    public SnapshotReader snapshot(ByteBuffer held, NodeId receiver) throws IOException {
        SnapshotReader snapshot = snapshot(held);
        return hosted.admission()
                .filter(running -> running.isMove() && running.peer().node().equals(receiver))
                .map(running -> running.throttled(snapshot, scheduler))
                .orElse(snapshot);
    }

    @Override
    public Leadership leadership() {
        return view.leadership();
    }

    @Override
    public CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
        return hosted.proposals().propose(command, payload, next -> {
            hosted.checkStands();
            DirectAppends.asLeader(hosted.division(), (term, index) -> {
                hosted.machine().verify(term, command);
                return next.at(term, index);
            });
        });
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        CompletableFuture<Void> barrier;
        try {
            hosted.checkStands();
            RatisStateMachine machine = hosted.machine();
            barrier = readIndex(hosted.division())
                    .thenCompose(machine::awaitApplied)
                    .thenRun(hosted::checkStands);
        } catch (IOException | RuntimeException e) {
            barrier = CompletableFuture.failedFuture(e);
        }
        return within("readBarrier", ErrorCode.NO_QUORUM, timeout, barrier);
    }

    /** Completes once this replica has applied the entries that it knows to be committed. Unlike a read barrier, it needs no leader. */
    public CompletableFuture<Void> replayed() {
        try {
            return hosted.machine()
                    .awaitApplied(hosted.division().getRaftLog().getLastCommittedIndex())
                    .copy();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** An index that covers everything acknowledged before the call, from whoever leads. */
    private CompletableFuture<Long> readIndex(RaftServer.Division division) throws IOException {
        if (division.getInfo().isLeader()) {
            return hosted.readRounds().confirm(division);
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null) {
            throw new BrokerException(
                    ErrorCode.LEADER_NOT_AVAILABLE, "group " + hosted.id() + " currently has no leader");
        }
        return server.getServerRpc()
                .async()
                .readIndexAsync(ReadIndexRequestProto.newBuilder()
                        .setServerRequest(rpcTo(server.getId(), leader))
                        .build())
                .handle((reply, failure) -> {
                    if (failure != null || !reply.getServerReply().getSuccess()) {
                        throw new BrokerException(
                                ErrorCode.LEADER_NOT_AVAILABLE,
                                leader + " is not the leader of group " + hosted.id() + ", or is not ready",
                                failure);
                    }
                    return reply.getReadIndex();
                });
    }

    private RaftRpcRequestProto rpcTo(RaftPeerId requestor, RaftPeerId target) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(requestor.toByteString())
                .setReplyId(target.toByteString())
                .setRaftGroupId(
                        RaftGroupIdProto.newBuilder().setId(hosted.raftId().toByteString()))
                .setCallId(callIds.incrementAndGet())
                .build();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to, Duration timeout) {
        return bounded("transferLeadership", ErrorCode.LEADER_NOT_AVAILABLE, timeout, () -> {
            RaftPeer target = voter(to)
                    .orElseThrow(() -> new BrokerException(
                            ErrorCode.INVALID_REQUEST,
                            "node: " + to + " (expected: a voter of group " + hosted.id() + ")"));
            return server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId,
                    server.getId(),
                    hosted.raftId(),
                    callIds.incrementAndGet(),
                    target.getId(),
                    timeout.toMillis()));
        });
    }

    /**
     * Gives leadership up, whoever takes it. A change of members that is under way is broken off: for a leader that cannot bring it to its
     * end, and cannot hand over because of it.
     */
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return bounded(
                "stepDown",
                ErrorCode.LEADER_NOT_AVAILABLE,
                timeout,
                () -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        clientId,
                        server.getId(),
                        hosted.raftId(),
                        callIds.incrementAndGet(),
                        null,
                        timeout.toMillis())));
    }

    /** Whether what is stored here is known not to be what was written: {@link RaftHost#condemn}. */
    public boolean condemned() {
        return hosted.condemned().isPresent();
    }

    /** Whom this replica voted for in its present term, as its disk has it; empty where it voted for none or that cannot be read. */
    public Optional<NodeId> votedFor() {
        return view.votedFor();
    }

    private Optional<RaftPeer> voter(NodeId node) throws IOException {
        return hosted.division().getRaftConf().getCurrentPeers().stream()
                .filter(peer -> PeerId.parse(peer.getId().toString()).node().equals(node))
                .findFirst();
    }

    /**
     * Stands for election at once, without waiting for a timeout and without asking first whether anybody would vote. Meant for the
     * preferred leader of a group that was just created, and for a follower whose leader is known to be dead.
     *
     * @return false where this replica may not stand now: it leads, stands already, or is no voter
     */
    public boolean startElection() {
        try {
            hosted.checkStands();
            hosted.gate().checkOpen();
            RaftServer.Division division = hosted.division();
            if (!view.votes(division)) {
                return false;
            }
            LogPosition last = view.lastPosition(division);
            if (last.term() < division.getInfo().getCurrentTerm()) {
                return Candidacy.stand(division); // Ratis' own call would refuse
            }
            RaftPeerId requestor = Optional.ofNullable(division.getInfo().getLeaderId())
                    .or(() -> division.getRaftConf().getCurrentPeers().stream()
                            .map(RaftPeer::getId)
                            .filter(id -> !id.equals(server.getId()))
                            .findFirst())
                    .orElse(server.getId());
            return server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(rpcTo(requestor, server.getId()))
                            .setLeaderLastEntry(TermIndex.valueOf(last.term(), Math.max(0, last.index()))
                                    .toProto())
                            .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | BrokerException e) {
            return false;
        }
    }

    /**
     * For a group from {@link RaftHost#found}: completes once its creation is durable, with whether it has voted for the first founder.
     * What is chained to it must be short.
     */
    public CompletableFuture<Boolean> firstVote() {
        return hosted.machine().firstVote();
    }

    /**
     * Leads term 1 without an election. The caller must know that a majority has completed {@link #firstVote} with true, and may call this
     * only once, in the process that created the replica.
     *
     * @return false if those votes are for another replica, or the group has moved on
     */
    public boolean leadFirstTerm() {
        try {
            hosted.checkStands();
            return Candidacy.leadFirstTerm(hosted.division());
        } catch (IOException | BrokerException e) {
            return false;
        }
    }

    /**
     * Begins the election timeout anew, as if the leader had been heard: while somebody else sees to it that the group is led. Cheap, for any
     * thread.
     */
    public void putOffElection() {
        try {
            Candidacy.putOff(hosted.division());
        } catch (IOException | BrokerException e) {
            // closed: it does not stand
        }
    }

    /** How this replica stands for an election; empty where it is no follower with a vote. Cheap, for any thread. */
    public Optional<VoterPosition> standing() {
        return view.standing();
    }

    /** The members of the configuration in force here; empty where this replica has not heard of one. */
    public GroupMembers members() {
        return view.members();
    }

    /** The old half of this replica's configuration if it is joint; otherwise empty. */
    public List<PeerId> previousVoters() {
        return view.previousVoters();
    }

    /** Whether {@link #members} is a committed configuration and not half of a joint one. */
    public boolean hasCommittedMembers() {
        return view.hasCommittedMembers();
    }

    /**
     * Commits a configuration without any incarnation of the node; leader only, and not the leader's own node. Nothing is changed where
     * there is none, but others are asked whether this leader still leads. Harmless when repeated.
     *
     * @return completes when that is committed, with its position: leaders of earlier terms may still count the node's old member, so it is to
     *     come back by {@link RaftHost#openEmpty} with this position; exceptionally with NOT_READY while another change is under way
     */
    public CompletableFuture<LogPosition> dismiss(NodeId node, Duration timeout) {
        return dismiss(node, () -> {}, timeout);
    }

    /**
     * @param check throws to reject the change. It runs on a ready leader, atomically with the start of the change, and must not block
     */
    public CompletableFuture<LogPosition> dismiss(NodeId node, Runnable check, Duration timeout) {
        return within("dismiss", ErrorCode.NO_QUORUM, timeout, call(() -> membership.dismiss(node, check)));
    }

    /**
     * Like {@link #dismiss(NodeId, Runnable, Duration)}, for a planned removal, which may also go from two voters to one.
     *
     * @param remaining the intended voters; the call fails with NO_QUORUM unless a majority of them are responsive voters
     */
    public CompletableFuture<LogPosition> retire(
            NodeId node, Collection<NodeId> remaining, Runnable check, Duration timeout) {
        return within("retire", ErrorCode.NO_QUORUM, timeout, call(() -> membership.retire(node, remaining, check)));
    }

    /** Whether this replica leads, and the peer votes in a configuration that is committed and not joint. */
    public boolean isCommittedVoter(PeerId peer) {
        try {
            return membership.isCommittedVoter(peer);
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    /** Whether this replica was opened empty and is still so far behind that its {@link #members} are obsolete. */
    public boolean isBehindDismissal() {
        try {
            return VotingRights.isSuspended(hosted.division());
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    /** Fails a throttled admission, which would block a leadership transfer. The new member keeps what it has copied. */
    public void interruptMove() {
        try {
            membership.abortAdmission(Admission::isMove);
        } catch (IOException e) {
            // closed, so the admission has failed already
        }
    }

    /** The bytes sent for the throttled admission that is in progress; 0 if there is none. */
    public long moveSentBytes() {
        return hosted.admission().map(Admission::sentBytes).orElse(0L);
    }

    /**
     * Makes a new member a voter; leader only. It is first brought up to date, by a snapshot where needed, without counting for any
     * majority. Harmless when repeated.
     *
     * @return completes when it is a voter; exceptionally with NOT_READY while another change is under way, then try again
     */
    public CompletableFuture<Void> admit(PeerId peer, Duration timeout) {
        return admit(peer, null, () -> {}, timeout);
    }

    /**
     * The admission continues after the timeout for as long as the member responds; calling again waits for it.
     *
     * @param throttle set for a move, which any other membership change interrupts
     * @param check as for {@link #dismiss(NodeId, Runnable, Duration)}
     */
    public CompletableFuture<Void> admit(
            PeerId peer, @Nullable CopyThrottle throttle, Runnable check, Duration timeout) {
        return bounded("admit", ErrorCode.TIMEOUT, timeout, () -> membership.admit(peer, throttle, check));
    }

    /**
     * Makes a new member a learner: it gets every entry and counts for no majority; leader only. Harmless when repeated.
     *
     * @return completes when the configuration that names it is committed
     */
    public CompletableFuture<Void> admitLearner(PeerId peer, Duration timeout) {
        return bounded("admitLearner", ErrorCode.TIMEOUT, timeout, () -> membership.admitLearner(peer));
    }

    /**
     * Takes a checkpoint now and purges what it makes superfluous in the Raft log, so that trimmed payload can leave the disk.
     *
     * @return the index up to which (inclusive) everything is durable in the machine
     */
    public CompletableFuture<Long> checkpoint(Duration timeout) {
        CompletableFuture<RaftClientReply> reply =
                call(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        clientId, server.getId(), hosted.raftId(), callIds.incrementAndGet(), timeout.toMillis(), 1)));
        return reply.handle((done, failure) -> {
            Replies.check(done, failure);
            return done.getLogIndex();
        });
    }

    /** Purges the log up to the last checkpoint, as far as the other members allow by now. Does not wait. */
    public void purgeLog() {
        hosted.machine().purgeLog();
    }

    /** How the group stands, as far as this replica knows. Not for every request: it walks over the members. */
    public GroupStatus status() {
        return view.status();
    }

    private CompletableFuture<Void> bounded(String name, ErrorCode late, Duration timeout, Call<RaftClientReply> call) {
        CompletableFuture<Void> result = call(call).handle((reply, failure) -> {
            Replies.check(reply, failure);
            return null;
        });
        return within(name, late, timeout, result);
    }

    private <T extends @Nullable Object> CompletableFuture<T> within(
            String name, ErrorCode late, Duration timeout, CompletableFuture<T> result) {
        CompletableFuture<T> bounded = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.after(
                timeout,
                () -> bounded.completeExceptionally(new BrokerException(
                        late, name + " of group " + hosted.id() + " timed out after " + timeout.toMillis() + " ms")));
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> {
            timer.cancel();
            if (failure == null) {
                bounded.complete(value);
            } else {
                bounded.completeExceptionally(Replies.exception(Replies.unwrap(failure)));
            }
        });
        return bounded;
    }

    private <T> CompletableFuture<T> call(Call<T> call) {
        try {
            hosted.checkStands();
            return call.send();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
