package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.leader.Admission;
import io.gq.raft.leader.CopyThrottle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PooledDivision;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes who is a member of a group, one voter at a time; on the group's leader.
 *
 * <p>If Ratis fails in the middle of a change, its record of the request blocks every later one for the rest of the term. The leader then
 * steps down.
 */
final class MembershipChanges {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanges.class);
    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(5);

    private final HostedGroup hosted;
    private final RaftServer server;
    private final RaftHostKind kind;
    private final ClientId clientId;
    private final LongSupplier callIds;

    MembershipChanges(
            HostedGroup hosted, RaftServer server, RaftHostKind kind, ClientId clientId, LongSupplier callIds) {
        this.hosted = hosted;
        this.server = server;
        this.kind = kind;
        this.clientId = clientId;
        this.callIds = callIds;
    }

    /** @return the position of a committed configuration without the node, in a term in which this leader was then confirmed */
    CompletableFuture<LogPosition> dismiss(NodeId node, Runnable check) throws IOException {
        return remove(node, division -> {
            check.run();
            Collection<RaftPeer> present = division.getRaftConf().getCurrentPeers();
            long others = present.stream().filter(peer -> !is(peer, node)).count();
            if (others < present.size() && 2 * others <= present.size()) {
                // one of them would be left to decide alone; a second damaged replica waits until the first is back
                throw new BrokerException(
                        ErrorCode.NOT_READY,
                        "cannot remove " + node + " from group " + hosted.id() + ": the rest of its " + present.size()
                                + " voters would not form a majority");
            }
        });
    }

    CompletableFuture<LogPosition> retire(NodeId node, Collection<NodeId> remaining, Runnable check)
            throws IOException {
        return remove(node, division -> {
            check.run();
            boolean votes = division.getRaftConf().getCurrentPeers().stream().anyMatch(peer -> is(peer, node));
            long healthy = remaining.stream()
                    .filter(other -> isHealthyVoter(division, other))
                    .count();
            if (votes && 2 * healthy <= remaining.size()) {
                throw new BrokerException(
                        ErrorCode.NO_QUORUM,
                        "Cannot remove node " + node + " from group " + hosted.id() + ": only " + healthy
                                + " of the remaining replicas " + remaining + " are responsive voters.");
            }
        });
    }

    private boolean isHealthyVoter(RaftServer.Division division, NodeId node) {
        RaftConfiguration configuration = division.getRaftConf();
        return node(server.getId().toString()).equals(node)
                || hosted.readRounds().appenders().stream()
                        .filter(LogAppender::isRunning)
                        .map(LogAppender::getFollower)
                        .anyMatch(follower -> node(follower.getId().toString()).equals(node)
                                && configuration.getPeer(follower.getId()) != null
                                && follower.getMatchIndex() >= configuration.getLogEntryIndex()
                                && follower.getLastRpcResponseTime().elapsedTimeMs()
                                        <= division.properties().maxRpcTimeoutMs());
    }

    private CompletableFuture<LogPosition> remove(NodeId node, Consumer<RaftServer.Division> check) throws IOException {
        if (node(server.getId().toString()).equals(node)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "node " + node + " is the leader; transfer leadership before removing it");
        }
        RaftServer.Division division = hosted.division();
        CompletableFuture<RaftClientReply> removed;
        synchronized (division) {
            checkLeads(division);
            check.accept(division);
            abortAdmission(running -> running.isMove() || running.peer().node().equals(node));
            removed = change((voters, learners) -> {
                voters.removeIf(peer -> is(peer, node));
                learners.removeIf(peer -> is(peer, node));
            });
        }
        return removed.thenCompose(reply -> {
            Replies.check(reply, null);
            return confirmedWithout(node);
        });
    }

    /** A caller's check reads the state machine, which is current only on a leader that is ready. */
    private static void checkLeads(RaftServer.Division division) throws IOException {
        if (!division.getInfo().isLeaderReady()) {
            RaftPeerId leader =
                    division.getInfo().isLeader() ? null : division.getInfo().getLeaderId();
            throw new NotLeaderException(
                    division.getMemberId(), division.getRaftConf().getPeer(leader), null);
        }
    }

    void abortAdmission(Predicate<Admission> which) throws IOException {
        RaftServer.Division division = hosted.division();
        synchronized (division) {
            if (hosted.admission().filter(which).isPresent()) {
                PooledDivision.abortStaging(division);
            }
        }
    }

    boolean isCommittedVoter(PeerId peer) throws IOException {
        RaftServer.Division division = hosted.division();
        synchronized (division) {
            RaftConfiguration configuration = division.getRaftConf();
            return division.getInfo().isLeaderReady()
                    && stable(configuration)
                    && configuration.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex()
                    && configuration.getCurrentPeers().stream().anyMatch(voter -> is(voter, peer));
        }
    }

    /**
     * A leader that was deposed without knowing it may remember a configuration that is no longer in force, and find that there is
     * nothing to change.
     */
    private CompletableFuture<LogPosition> confirmedWithout(NodeId node) {
        try {
            RaftServer.Division division = hosted.division();
            long term = division.getInfo().getCurrentTerm();
            return hosted.readRounds().confirm(division).thenApply(index -> {
                RaftConfiguration configuration = division.getRaftConf();
                if (division.getInfo().getCurrentTerm() != term) {
                    throw Replies.exception(new NotLeaderException(division.getMemberId(), null, null));
                }
                if (!stable(configuration)
                        || configuration.getLogEntryIndex()
                                > division.getRaftLog().getLastCommittedIndex()
                        || configuration.getAllPeers().stream().anyMatch(peer -> is(peer, node))) {
                    throw Replies.exception(new ReconfigurationInProgressException("configuration: " + configuration));
                }
                return new LogPosition(term, configuration.getLogEntryIndex());
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    CompletableFuture<RaftClientReply> admit(PeerId peer, @Nullable CopyThrottle throttle, Runnable check)
            throws IOException {
        RaftServer.Division division = hosted.division();
        synchronized (division) {
            checkLeads(division);
            check.run();
            // Ratis runs one change at a time, and a repair is more urgent than a move.
            abortAdmission(running -> running.isMove() && !running.peer().equals(peer));
            Admission running = hosted.admission().orElse(null);
            if (running != null && !running.peer().equals(peer)) {
                throw new ReconfigurationInProgressException("peer " + running.peer() + " is being added");
            }
            return running != null
                    ? running.result()
                    : start(new Admission(peer, throttle, division.getRaftLog().getNextIndex()));
        }
    }

    private CompletableFuture<RaftClientReply> start(Admission admission) {
        CompletableFuture<RaftClientReply> result = admission.result();
        hosted.admitting(admission);
        try {
            var unused = addVoter(admission.peer())
                    .handle((reply, failure) ->
                            failure == null ? result.complete(reply) : result.completeExceptionally(failure));
        } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private CompletableFuture<RaftClientReply> addVoter(PeerId peer) throws IOException {
        Optional<RaftPeer> present = hosted.division().getRaftConf().getCurrentPeers().stream()
                .filter(voter -> is(voter, peer.node()))
                .findFirst();
        if (present.isPresent() && !is(present.get(), peer)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot add peer " + peer + " until its earlier incarnation "
                            + present.get().getId() + " is removed");
        }
        return change((voters, learners) -> {
            if (learners.stream().anyMatch(learner -> is(learner, peer))) {
                // A leader elected during the change would fail, because Ratis would give it two appenders for the
                // peer.
                throw new BrokerException(
                        ErrorCode.NOT_READY, "learner " + peer + " must be removed before it is added as a voter");
            }
            if (present.isEmpty()) {
                voters.add(kind.raftPeer(peer));
            }
        });
    }

    CompletableFuture<RaftClientReply> admitLearner(PeerId peer) throws IOException {
        return change((voters, learners) -> {
            if (Stream.concat(voters.stream(), learners.stream()).noneMatch(member -> is(member, peer))) {
                learners.add(kind.raftPeer(peer));
            }
        });
    }

    private CompletableFuture<RaftClientReply> change(BiConsumer<List<RaftPeer>, List<RaftPeer>> change)
            throws IOException {
        RaftServer.Division division = hosted.division();
        RaftConfiguration present = division.getRaftConf();
        List<RaftPeer> voters = new ArrayList<>(present.getCurrentPeers());
        List<RaftPeer> learners = new ArrayList<>(present.getCurrentPeers(RaftPeerRole.LISTENER));
        change.accept(voters, learners);
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId,
                server.getId(),
                hosted.raftId(),
                callIds.getAsLong(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(List.copyOf(present.getCurrentPeers()))
                        .setListenersInCurrentConf(List.copyOf(present.getCurrentPeers(RaftPeerRole.LISTENER)))
                        .setServersInNewConf(voters)
                        .setListenersInNewConf(learners)
                        .build());
        return PooledDivision.setConfiguration(division, request).whenComplete((reply, failure) -> {
            if (failure != null && Replies.unwrap(failure) instanceof IllegalStateException inTheMiddle) {
                stepDown(inTheMiddle);
            }
        });
    }

    private void stepDown(IllegalStateException cause) {
        LOG.warn("membership change failed partway, stepping down as leader group={}", hosted.id(), cause);
        try {
            CompletableFuture<?> unused = server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId,
                    server.getId(),
                    hosted.raftId(),
                    callIds.getAsLong(),
                    null,
                    STEP_DOWN_TIMEOUT.toMillis()));
        } catch (IOException e) {
            LOG.debug("does not lead any more group={}", hosted.id(), e);
        }
    }

    private static boolean stable(RaftConfiguration configuration) {
        return configuration.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty()
                && configuration.getPreviousPeers(RaftPeerRole.LISTENER).isEmpty();
    }

    private static boolean is(RaftPeer peer, PeerId id) {
        return peer.getId().toString().equals(id.toString());
    }

    private static boolean is(RaftPeer peer, NodeId node) {
        return node(peer.getId().toString()).equals(node);
    }

    private static NodeId node(String peer) {
        return PeerId.parse(peer).node();
    }
}
