package io.gq.core.service;

import io.gq.core.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster at a glance.
 *
 * @param controller the controller's leader; null if none is known
 * @param leaderlessPartitions those of which no leader is known
 * @param startingPartitions those of the leaderless ones that were just created and are electing their first leader
 * @param controllerVoters who votes in the controller group
 * @param answeredBy the node whose view this is
 * @param mesh how that node sees the others
 */
public record ClusterDescription(
        String clusterId,
        @Nullable NodeId controller,
        long imageVersion,
        int featureLevel,
        List<BrokerDescription> brokers,
        int topics,
        int partitions,
        int leaderlessPartitions,
        int startingPartitions,
        List<NodeId> controllerVoters,
        NodeId answeredBy,
        List<MeshPeer> mesh) {

    public ClusterDescription {
        brokers = List.copyOf(brokers);
        controllerVoters = List.copyOf(controllerVoters);
        mesh = List.copyOf(mesh);
    }

    /** Describes a cluster without starting partitions. */
    public ClusterDescription(
            String clusterId,
            @Nullable NodeId controller,
            long imageVersion,
            int featureLevel,
            List<BrokerDescription> brokers,
            int topics,
            int partitions,
            int leaderlessPartitions,
            List<NodeId> controllerVoters,
            NodeId answeredBy,
            List<MeshPeer> mesh) {
        this(
                clusterId,
                controller,
                imageVersion,
                featureLevel,
                brokers,
                topics,
                partitions,
                leaderlessPartitions,
                0,
                controllerVoters,
                answeredBy,
                mesh);
    }

    /**
     * Another broker in the liveness mesh.
     *
     * @param state UNKNOWN, ALIVE, DEAD or STALLED
     * @param silentMs since it was last heard; -1: never
     * @param limitMs silence after which it is considered dead
     * @param gapMaxMs the longest gap between its beacons of late
     * @param deaths how often it was considered dead since the answering node started
     */
    public record MeshPeer(NodeId node, String state, long silentMs, long limitMs, long gapMaxMs, long deaths) {}
}
