package io.gq.client.admin;

import io.gq.proto.v1.DescribeScalingResponse;
import java.util.List;
import java.util.Optional;

/**
 * The progress of drains, removals and rebalancing.
 *
 * @param imageVersion the version of the cluster metadata that this status shows
 * @param moves partitions that are moving now, for any reason
 * @param removed node ids that were removed and have not joined again
 */
public record ScalingStatus(
        long imageVersion, List<Member> brokers, boolean rebalancing, int moves, List<Integer> removed) {

    public ScalingStatus {
        brokers = List.copyOf(brokers);
        removed = List.copyOf(removed);
    }

    /**
     * A broker.
     *
     * @param state ACTIVE, DRAINING, DRAINED or REMOVING
     * @param voter whether it votes in the controller group, or is gaining or losing its vote
     * @param blocked why its drain cannot finish at present, or empty
     */
    public record Member(int node, String state, boolean alive, boolean voter, int replicas, String blocked) {}

    /** Returns the broker, or empty if it is not in the cluster. */
    public Optional<Member> broker(int node) {
        return brokers.stream().filter(member -> member.node() == node).findFirst();
    }

    /** Returns whether this status is recent enough to show the request that returned the plan. */
    public boolean reflects(ScalingPlan plan) {
        return imageVersion >= plan.imageVersion();
    }

    static ScalingStatus of(DescribeScalingResponse response) {
        List<Member> brokers = response.getBrokersList().stream()
                .map(member -> new Member(
                        member.getNodeId(),
                        member.getState(),
                        member.getAlive(),
                        member.getVoter(),
                        member.getReplicas(),
                        member.getBlocked()))
                .toList();
        return new ScalingStatus(
                response.getImageVersion(),
                brokers,
                response.getRebalancing(),
                response.getMoves(),
                response.getRemovedList());
    }
}
