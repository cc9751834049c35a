package io.gq.client.admin;

import io.gq.proto.v1.PlannedLoad;
import io.gq.proto.v1.ScalingPlanResponse;
import java.util.List;

/**
 * The moves that a drain, removal or rebalance is expected to make. The controller plans again if the cluster changes.
 *
 * @param imageVersion the version of the cluster metadata after the request
 */
public record ScalingPlan(long imageVersion, List<Move> moves, List<Share> brokers) {

    public ScalingPlan {
        moves = List.copyOf(moves);
        brokers = List.copyOf(brokers);
    }

    /**
     * A change of one partition's replicas. Both lists start with the preferred leader.
     *
     * @param bytes the bytes to copy
     */
    public record Move(String topic, int partition, List<Integer> from, List<Integer> to, long bytes) {
        public Move {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }

        /** Returns the number of new replicas, which is 0 if only the preferred leader changes. */
        public int copies() {
            return (int) to.stream().filter(node -> !from.contains(node)).count();
        }
    }

    /** A broker's load before and after the moves. */
    public record Share(int node, Load before, Load after) {}

    /** A broker's replicas, preferred leaders and stored bytes. */
    public record Load(int replicas, int leaders, long bytes) {}

    static ScalingPlan of(ScalingPlanResponse response) {
        return new ScalingPlan(
                response.getImageVersion(),
                response.getMovesList().stream()
                        .map(move -> new Move(
                                move.getTopic(),
                                move.getPartition(),
                                move.getFromList(),
                                move.getToList(),
                                move.getBytes()))
                        .toList(),
                response.getBrokersList().stream()
                        .map(share -> new Share(share.getNodeId(), load(share.getBefore()), load(share.getAfter())))
                        .toList());
    }

    private static Load load(PlannedLoad load) {
        return new Load(load.getReplicas(), load.getLeaders(), load.getBytes());
    }
}
