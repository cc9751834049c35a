package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.core.time.Scheduler;
import io.gq.raft.disk.SnapshotConfiguration;
import io.gq.raft.leader.Admission;
import io.gq.raft.leader.CopyThrottle;
import io.gq.raft.transport.IoThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.DirectAppends;
import org.apache.ratis.server.impl.PooledDivision;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * A group hosted here. Safe for use by many threads; may be kept after the group was closed, when every call fails.
 *
 * <p>Futures of {@link #propose} complete on the thread that applies the group's entries, or the one that closes the group: what is
 * chained to them must be short.
 */
public final class RatisGroup implements GroupReplica {

    private interface Call<T> {
        CompletableFuture<T> send() throws IOException;
    }

    private final HostedGroup hosted;
    private final RaftServer server;
    private final IoThreads io;
    private final Scheduler scheduler;
    // Of this process alone: Ratis answers a request it has seen before from memory.
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final MembershipChanges membership;
    private final ReplicaView view;
    private volatile boolean firstTermAllowed;

    RatisGroup(HostedGroup hosted, RaftServer server, RaftHostKind kind, IoThreads io, Scheduler scheduler) {
        this.hosted = hosted;
        this.server = server;
        this.io = io;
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

    @Override
    public StateMachine machine() {
        return hosted.machine().machine();
    }

    @Override
    public SnapshotReader snapshot(ByteBuffer held) throws IOException {
        SnapshotReader snapshot = machine().snapshot(held);
        try {
            hosted.machine().members().storeDeferred();
            // Applied, so committed; and not older than the snapshot, whose position is fixed by now.
            LogEntryProto configuration = hosted.machine()
                    .members()
                    .read()
                    .orElseThrow(() -> new IOException("the Raft configuration is damaged"));
            return SnapshotConfiguration.before(configuration, snapshot);
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    @Override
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

    @Override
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
        return transfer("transferLeadership", timeout, () -> {
            RaftPeer target = voter(to)
                    .orElseThrow(() -> new BrokerException(
                            ErrorCode.INVALID_REQUEST,
                            "node: " + to + " (expected: a voter of group " + hosted.id() + ")"));
            RaftServer.Division division = hosted.division();
            return server.transferLeadershipAsync(transferRequest(target.getId(), timeout))
                    .whenComplete((reply, failure) -> PooledDivision.forgetFailedTransfer(division));
        });
    }

    @Override
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return transfer("stepDown", timeout, () -> server.transferLeadershipAsync(transferRequest(null, timeout)));
    }

    private TransferLeadershipRequest transferRequest(@Nullable RaftPeerId to, Duration timeout) {
        return new TransferLeadershipRequest(
                clientId, server.getId(), hosted.raftId(), callIds.incrementAndGet(), to, timeout.toMillis());
    }

    @Override
    public boolean condemned() {
        return hosted.condemned().isPresent();
    }

    @Override
    public Optional<NodeId> votedFor() {
        return view.votedFor();
    }

    private Optional<RaftPeer> voter(NodeId node) throws IOException {
        return hosted.division().getRaftConf().getCurrentPeers().stream()
                .filter(peer -> PeerId.parse(peer.getId().toString()).node().equals(node))
                .findFirst();
    }

    @Override
    public void executeElectionStep(Runnable step) {
        if (hosted.voteMayWait()) {
            io.votes().execute(step);
        } else {
            io.loop(0).execute(() -> io.inRound(step)); // the loop of the connections that carry votes
        }
    }

    @Override
    public boolean isWrittenWithin(Duration period) {
        return hosted.machine().isWrittenWithin(period);
    }

    @Override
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
        } catch (IOException | BrokerException | IllegalStateException e) { // the vote failed, or the group is closing
            return false;
        }
    }

    @Override
    public CompletableFuture<Boolean> firstVote() {
        return hosted.machine().firstVote();
    }

    /** The replica has never existed on this disk before, so it cannot have led term 1. */
    void allowFirstTerm() {
        firstTermAllowed = true;
    }

    @Override
    public boolean leadFirstTerm() {
        try {
            hosted.checkStands();
            return firstTermAllowed && firstVote().getNow(false) && Candidacy.leadFirstTerm(hosted.division());
        } catch (IOException | BrokerException | IllegalStateException | CompletionException e) { // the group is ending
            return false;
        }
    }

    @Override
    public void putOffElection() {
        try {
            Candidacy.putOff(hosted.division());
        } catch (IOException | BrokerException e) {
            // closed: it does not stand
        }
    }

    @Override
    public Optional<VoterPosition> standing() {
        return view.standing();
    }

    @Override
    public LogPosition lastEntry() {
        return view.lastEntry();
    }

    @Override
    public GroupMembers members() {
        return view.members();
    }

    @Override
    public List<PeerId> previousVoters() {
        return view.previousVoters();
    }

    @Override
    public boolean hasCommittedMembers() {
        return view.hasCommittedMembers();
    }

    @Override
    public CompletableFuture<LogPosition> dismiss(NodeId node, Runnable check, Duration timeout) {
        return within("dismiss", ErrorCode.NO_QUORUM, timeout, call(() -> membership.dismiss(node, check)));
    }

    @Override
    public CompletableFuture<LogPosition> retire(
            NodeId node, Collection<NodeId> remaining, Runnable check, Duration timeout) {
        return within("retire", ErrorCode.NO_QUORUM, timeout, call(() -> membership.retire(node, remaining, check)));
    }

    @Override
    public boolean isCommittedVoter(PeerId peer) {
        try {
            return membership.isCommittedVoter(peer);
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    @Override
    public boolean isBehindDismissal() {
        try {
            return VotingRights.isSuspended(hosted.division());
        } catch (IOException | IllegalStateException e) { // the group is closing
            throw Replies.exception(e);
        }
    }

    @Override
    public void interruptMove() {
        try {
            membership.abortAdmission(Admission::isMove);
        } catch (IOException e) {
            // closed, so the admission has failed already
        }
    }

    @Override
    public long moveSentBytes() {
        return hosted.admission().map(Admission::sentBytes).orElse(0L);
    }

    @Override
    public CompletableFuture<Void> admit(
            PeerId peer, @Nullable CopyThrottle throttle, Runnable check, Duration timeout) {
        return bounded("admit", ErrorCode.TIMEOUT, timeout, () -> membership.admit(peer, throttle, check));
    }

    @Override
    public CompletableFuture<Void> admitLearner(PeerId peer, Duration timeout) {
        return bounded("admitLearner", ErrorCode.TIMEOUT, timeout, () -> membership.admitLearner(peer));
    }

    @Override
    public CompletableFuture<Long> checkpoint(Duration timeout) {
        return within(
                "checkpoint", ErrorCode.TIMEOUT, timeout, call(() -> PooledDivision.checkpoint(hosted.division())));
    }

    @Override
    public void purgeLog() {
        hosted.machine().purgeLog();
    }

    @Override
    public void expectReaders(NodeId node, Duration period) {
        hosted.readers().expect(node, period);
    }

    @Override
    public GroupStatus status() {
        return view.status();
    }

    private CompletableFuture<Void> transfer(String name, Duration timeout, Call<RaftClientReply> call) {
        return hosted.transfers().watch(bounded(name, ErrorCode.LEADER_NOT_AVAILABLE, timeout, call));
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
