package io.gq.controller.image;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.proto.v1.RosterRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * The roles of the cluster's brokers. Empty below feature level 3.
 *
 * @param voters the brokers that should vote in the controller group; the group's Raft configuration follows
 * @param formerVoters no longer among the voters, but possibly still voting
 * @param draining brokers that take no replicas and give up those they have
 * @param removing draining brokers that are removed once they are drained
 * @param removed data directories that may never return. Their node ids may, with an empty directory
 */
public record Roster(
        List<NodeId> voters,
        List<NodeId> formerVoters,
        List<NodeId> draining,
        List<NodeId> removing,
        List<PeerId> removed,
        Rebalance rebalance) {

    public static final Roster EMPTY =
            new Roster(List.of(), List.of(), List.of(), List.of(), List.of(), new Rebalance(0, 0, List.of()));

    public Roster {
        voters = sorted(voters);
        formerVoters = sorted(formerVoters);
        draining = sorted(draining);
        removing = sorted(removing);
        removed = List.copyOf(removed);
    }

    /**
     * The latest rebalance.
     *
     * @param id the image version that requested it; 0 once it has ended
     * @param replicasMin the count to which it raises partitions, or 0
     * @param brokers those that were available for it and have not been drained since
     */
    public record Rebalance(long id, int replicasMin, List<NodeId> brokers) {
        public Rebalance {
            brokers = sorted(brokers);
        }

        public boolean active() {
            return id != 0;
        }
    }

    /** Every broker that may have a vote now. */
    public List<NodeId> possibleVoters() {
        return sorted(Stream.concat(voters.stream(), formerVoters.stream()).toList());
    }

    public Roster withVoters(List<NodeId> next) {
        List<NodeId> former =
                possibleVoters().stream().filter(node -> !next.contains(node)).toList();
        return new Roster(next, former, draining, removing, removed, rebalance);
    }

    public Roster withoutFormerVoters() {
        return new Roster(voters, List.of(), draining, removing, removed, rebalance);
    }

    public Roster withDrain(NodeId node, boolean remove) {
        return new Roster(
                voters,
                formerVoters,
                plus(draining, node),
                remove ? plus(removing, node) : removing,
                removed,
                new Rebalance(rebalance.id(), rebalance.replicasMin(), minus(rebalance.brokers(), node)));
    }

    public Roster withoutDrain(NodeId node) {
        return new Roster(voters, formerVoters, minus(draining, node), minus(removing, node), removed, rebalance);
    }

    public Roster withRemoved(PeerId peer) {
        return new Roster(voters, formerVoters, draining, removing, plus(removed, peer), rebalance)
                .withoutDrain(peer.node());
    }

    public Roster withRebalance(Rebalance next) {
        return new Roster(voters, formerVoters, draining, removing, removed, next);
    }

    RosterRecord toRecord() {
        return RosterRecord.newBuilder()
                .addAllVoters(AssignmentCodec.ids(voters))
                .addAllFormerVoters(AssignmentCodec.ids(formerVoters))
                .addAllDraining(AssignmentCodec.ids(draining))
                .addAllRemoving(AssignmentCodec.ids(removing))
                .addAllRemoved(removed.stream().map(PeerId::toString).toList())
                .setRebalanceId(rebalance.id())
                .setRebalanceReplicasMin(rebalance.replicasMin())
                .addAllRebalanceBrokers(AssignmentCodec.ids(rebalance.brokers()))
                .build();
    }

    static Roster fromRecord(RosterRecord stored) {
        return new Roster(
                AssignmentCodec.nodes(stored.getVotersList()),
                AssignmentCodec.nodes(stored.getFormerVotersList()),
                AssignmentCodec.nodes(stored.getDrainingList()),
                AssignmentCodec.nodes(stored.getRemovingList()),
                stored.getRemovedList().stream().map(PeerId::parse).toList(),
                new Rebalance(
                        stored.getRebalanceId(),
                        stored.getRebalanceReplicasMin(),
                        AssignmentCodec.nodes(stored.getRebalanceBrokersList())));
    }

    private static List<NodeId> sorted(List<NodeId> nodes) {
        return nodes.stream().distinct().sorted().toList();
    }

    private static <T> List<T> plus(List<T> items, T item) {
        return Stream.concat(items.stream(), Stream.of(item)).toList();
    }

    private static List<NodeId> minus(List<NodeId> nodes, NodeId node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }
}
