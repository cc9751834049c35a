package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows of its group: who leads, who is a member, how far it is. Changes nothing, and asks nobody. Safe for use by many
 * threads.
 */
final class ReplicaView {

    private record Peer(RaftPeerId raftId, NodeId node) {}

    private final HostedGroup hosted;
    private final RaftPeerId self;
    private volatile @Nullable Peer lastLeader;

    ReplicaView(HostedGroup hosted, RaftPeerId self) {
        this.hosted = hosted;
        this.self = self;
    }

    Leadership leadership() {
        if (hosted.ended()) {
            return closed();
        }
        RaftServer.Division division;
        try {
            division = hosted.division();
        } catch (IOException e) {
            return closed();
        }
        DivisionInfo info = division.getInfo();
        if (!info.isAlive()) {
            return closed();
        }
        return new Leadership(role(division), info.getCurrentTerm(), leader(info), info.isLeaderReady());
    }

    private static Leadership closed() {
        return new Leadership(Leadership.Role.CLOSED, 0, Optional.empty(), false);
    }

    private Leadership.Role role(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        if (info.isLeader()) {
            return Leadership.Role.LEADER;
        }
        if (info.isCandidate()) {
            return Leadership.Role.CANDIDATE;
        }
        // A replica that nobody has promoted yet waits in this state.
        boolean staged = info.getLifeCycleState() == LifeCycle.State.STARTING;
        return staged || division.getRaftConf().getPeer(self, RaftPeerRole.LISTENER) != null
                ? Leadership.Role.LEARNER
                : Leadership.Role.FOLLOWER;
    }

    private Optional<NodeId> leader(DivisionInfo info) {
        RaftPeerId leader = info.getLeaderId();
        if (leader == null) {
            return Optional.empty();
        }
        Peer last = lastLeader;
        if (last == null || !last.raftId().equals(leader)) {
            last = new Peer(leader, PeerId.parse(leader.toString()).node());
            lastLeader = last;
        }
        return Optional.of(last.node());
    }

    /** Whom it voted for in its present term, as its disk has it; empty where it voted for none or that cannot be read. */
    Optional<NodeId> votedFor() {
        try {
            hosted.gate().checkOpen(); // Ratis has no storage yet while the group starts
            RaftPeerId voted = hosted.division()
                    .getRaftStorage()
                    .getMetadataFile()
                    .getMetadata()
                    .getVotedFor();
            return Optional.ofNullable(voted)
                    .map(RaftPeerId::toString)
                    .filter(id -> !id.isEmpty())
                    .map(id -> PeerId.parse(id).node());
        } catch (IOException | BrokerException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Empty where it is no follower with a vote. */
    Optional<VoterPosition> standing() {
        try {
            hosted.checkStands();
            hosted.gate().checkOpen(); // while the group starts Ratis calls it a follower, and has no log yet
            RaftServer.Division division = hosted.division();
            DivisionInfo info = division.getInfo();
            if (!info.isAlive() || role(division) != Leadership.Role.FOLLOWER) {
                return Optional.empty();
            }
            Set<NodeId> voters = new HashSet<>();
            for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
                voters.add(PeerId.parse(peer.getId().toString()).node());
            }
            return votes(division)
                    ? Optional.of(
                            new VoterPosition(leader(info), info.getCurrentTerm(), lastPosition(division), voters))
                    : Optional.empty();
        } catch (IOException | BrokerException | IllegalStateException e) { // the group is closing
            return Optional.empty();
        }
    }

    boolean votes(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(self));
    }

    LogPosition lastPosition(RaftServer.Division division) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? hosted.machine().checkpointed() : new LogPosition(last.getTerm(), last.getIndex());
    }

    LogPosition lastEntry() {
        try {
            hosted.gate().checkOpen();
            return lastPosition(hosted.division());
        } catch (IOException | IllegalStateException e) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + hosted.id() + " is starting or closing", e);
        }
    }

    GroupMembers members() {
        try {
            hosted.checkStands();
            RaftConfiguration configuration = hosted.division().getRaftConf();
            return new GroupMembers(
                    peers(configuration.getCurrentPeers()),
                    peers(configuration.getCurrentPeers(RaftPeerRole.LISTENER)));
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    List<PeerId> previousVoters() {
        try {
            return peers(hosted.division().getRaftConf().getPreviousPeers());
        } catch (IOException e) {
            return List.of(); // closed
        }
    }

    boolean hasCommittedMembers() {
        try {
            RaftServer.Division division = hosted.division();
            RaftConfiguration configuration = division.getRaftConf();
            return configuration.getPreviousPeers().isEmpty()
                    && configuration.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    private static List<PeerId> peers(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> PeerId.parse(peer.getId().toString())).toList();
    }

    GroupStatus status() {
        Leadership leadership = leadership();
        if (leadership.role() == Leadership.Role.CLOSED) {
            return new GroupStatus(leadership, List.of(), List.of(), -1, -1, -1, -1, Map.of());
        }
        try {
            RaftServer.Division division = hosted.division();
            RaftLog log = division.getRaftLog();
            GroupMembers members = members();
            RatisStateMachine machine = hosted.machine();
            LogPosition applied = machine.applied();
            long lastIndex = log.getNextIndex() - 1;
            return new GroupStatus(
                    leadership,
                    members.voters(),
                    members.learners(),
                    lastIndex,
                    log.getLastCommittedIndex(),
                    applied.index(),
                    machine.checkpointed().index(),
                    leadership.role() == Leadership.Role.LEADER ? lags(division, lastIndex) : Map.of());
        } catch (IllegalStateException e) { // Ratis has no log yet
            throw new BrokerException(
                    ErrorCode.NOT_READY, "group " + hosted.id() + " is still starting on this broker");
        } catch (IOException e) {
            throw Replies.exception(e);
        }
    }

    private Map<PeerId, Long> lags(RaftServer.Division division, long lastIndex) {
        Map<PeerId, Long> lags = new HashMap<>();
        for (CommitInfoProto info : division.getCommitInfos()) {
            String peer = info.getServer().getId().toStringUtf8();
            if (!peer.equals(self.toString())) {
                lags.put(PeerId.parse(peer), Math.max(0, lastIndex - info.getCommitIndex()));
            }
        }
        return lags;
    }
}
