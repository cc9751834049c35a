package io.gq.core.service;

import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Drains and removes brokers, and rebalances replicas. Works on any broker. A call records the request in the controller's log, and the
 * controller's leader carries it out; {@link #status} shows the progress. Thread-safe, and every call is safe to retry.
 *
 * <p>Changes fail with UNSUPPORTED_VERSION below feature level 3, and with SCALING_REJECTED if the broker is unknown or the change would
 * lose a quorum or lower a replica count. A dry run makes the same checks and changes nothing.
 */
public interface ScalingService {

    /** Responds from memory at any feature level. Throws NOT_READY until this broker has current metadata. */
    Status status(Principal principal);

    /** Moves all replicas and the controller vote off a broker, and excludes it from placement. */
    CompletableFuture<Plan> drain(Principal principal, NodeId node, boolean dryRun);

    /** Ends a drain or an unfinished removal. Moves that have started continue. */
    CompletableFuture<Void> undrain(Principal principal, NodeId node);

    /** Drains a broker, which may be down, and then removes it from the cluster. */
    CompletableFuture<Plan> remove(Principal principal, NodeId node, boolean dryRun);

    /**
     * Evens out replicas, preferred leaders and bytes.
     *
     * @param replicasMin partitions with fewer replicas are raised to this count; 0 changes no count
     */
    CompletableFuture<Plan> rebalance(Principal principal, int replicasMin, boolean dryRun);

    /** Starts no further moves for the current rebalance. Moves that have started continue. */
    CompletableFuture<Void> cancelRebalance(Principal principal);

    /** Whether a broker takes replicas. */
    enum State {
        ACTIVE,
        DRAINING,
        /** Has no replicas and no vote. */
        DRAINED,
        /** Draining, and removed once it is drained. */
        REMOVING
    }

    /**
     * @param imageVersion of the metadata that this status shows
     * @param moves partitions that are moving now, for any reason
     * @param removed node ids that were removed and have not joined again
     */
    record Status(long imageVersion, List<Member> brokers, boolean rebalancing, int moves, List<NodeId> removed) {
        public Status {
            brokers = List.copyOf(brokers);
            removed = List.copyOf(removed);
        }
    }

    /**
     * @param voter whether it votes in the controller group, or is gaining or losing its vote
     * @param replicas includes those that are being added or removed
     * @param blocked why its drain cannot finish at present, or empty
     */
    record Member(NodeId node, State state, boolean alive, boolean voter, int replicas, String blocked) {}

    /**
     * The expected moves. The controller plans again if the cluster changes.
     *
     * @param imageVersion a status of at least this version reflects the request
     */
    record Plan(long imageVersion, List<Move> moves, List<Share> brokers) {
        public Plan {
            moves = List.copyOf(moves);
            brokers = List.copyOf(brokers);
        }
    }

    /**
     * Both lists start with the preferred leader.
     *
     * @param bytes to copy; 0 if only the preferred leader changes
     */
    record Move(TopicPartition partition, List<NodeId> from, List<NodeId> to, long bytes) {
        public Move {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }
    }

    /** A broker's load before and after a plan. */
    record Share(NodeId node, Load before, Load after) {}

    /** @param leaders partitions that prefer the broker as leader */
    record Load(int replicas, int leaders, long bytes) {}
}
