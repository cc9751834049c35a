package io.gq.broker.repair;

import io.gq.broker.host.ReplicaOpening;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.raft.Distrust;
import io.gq.raft.DistrustedHolding;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupTrust;
import io.gq.raft.PayloadExamination;
import io.gq.raft.Presence;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The replicas of this node that may not vote with what they hold, because they may lack records. Safe for use by many threads. */
public final class DistrustedReplicas {

    /**
     * Those of one Raft server.
     *
     * @param payloads looks at what they keep beside their Raft logs
     * @param reopen asks for a replica to be opened, in a while
     */
    public record Lane(GroupHost raft, PayloadExamination payloads, Consumer<GroupId> reopen) {

        GroupTrust groups() {
            return raft.distrusted();
        }
    }

    private final PeerId self;
    private final List<Lane> lanes;

    public DistrustedReplicas(PeerId self, List<Lane> lanes) {
        this.self = self;
        this.lanes = List.copyOf(lanes);
    }

    private Optional<Lane> lane(GroupId group) {
        return lanes.stream()
                .filter(lane -> lane.groups().why(group).isPresent())
                .findFirst();
    }

    /**
     * What the replica says of itself; empty where it is trusted.
     *
     * @param withHolding it also finds out what it holds whole; DAMAGED where that is nothing of use
     */
    public Optional<ReplicaStatus> describe(GroupId group, boolean withHolding) {
        return lane(group)
                .flatMap(lane -> lane.groups().why(group).map(why -> describe(group, lane, why, withHolding)));
    }

    private ReplicaStatus describe(GroupId group, Lane lane, Distrust why, boolean withHolding) {
        ReplicaStatus.Builder status = ReplicaStatus.newBuilder()
                .setNodeId(self.node().value())
                .setPeerId(self.toString())
                .setRole("DISTRUSTED")
                .setDamaged(why.damaged())
                .setError(text(ReplicaOpening.distrusted(group, why)));
        if (withHolding) {
            try {
                DistrustedHolding holding = lane.groups().holding(group, lane.payloads());
                checkSameStorage(group, holding);
                status.setTerm(holding.term())
                        .setLastTerm(holding.last().term())
                        .setLastIndex(holding.last().index())
                        .setLogStartOffset(holding.startOffset())
                        .setLogEndOffset(holding.endOffset());
                holding.voters().forEach(peer -> status.addVoters(peer.node().value()));
                holding.previousVoters()
                        .forEach(peer -> status.addPreviousVoters(peer.node().value()));
            } catch (BrokerException e) {
                if (e.code() != ErrorCode.REPLICA_DAMAGED) {
                    throw e;
                }
                status.setRole("DAMAGED").setError(text(e));
            }
        }
        return status.build();
    }

    /**
     * Opens the replica again with what it holds whole, as the voter it was.
     *
     * @throws BrokerException INVALID_REQUEST where it is trusted or holds something else
     */
    public void trust(GroupId group, LogPosition last) {
        Lane lane = lane(group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "the replica of group " + group + " on node " + self.node() + " is already trusted"));
        checkSameStorage(group, lane.groups().holding(group, lane.payloads()));
        lane.groups().trust(group, last, lane.payloads());
        lane.reopen().accept(group);
    }

    /** As {@link GroupHost#restartAlone}, which distrusts an open replica first. */
    public void restartAlone(GroupId group, LogPosition last, long knownTerm) {
        Lane lane = lanes.stream()
                .filter(candidate -> candidate.raft().presence(group) != Presence.NONE)
                .findFirst()
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST, "Node " + self.node() + " has no replica of group " + group + "."));
        lane.raft().restartAlone(group, last, knownTerm, lane.payloads());
        lane.reopen().accept(group);
    }

    /** An older copy of a data directory comes back as a new storage: it is no member of what its replicas belong to. */
    private void checkSameStorage(GroupId group, DistrustedHolding holding) {
        if (holding.voters().stream().anyMatch(voter -> voter.node().equals(self.node()) && !voter.equals(self))) {
            throw new BrokerException(
                    ErrorCode.REPLICA_DAMAGED,
                    "the replica of group " + group
                            + " comes from an older copy of the data directory and does not belong to " + self);
        }
    }

    private static String text(BrokerException e) {
        return e.code().label() + " " + e.code() + ": " + e.getMessage();
    }
}
