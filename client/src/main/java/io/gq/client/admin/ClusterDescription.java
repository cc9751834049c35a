package io.gq.client.admin;

import java.util.List;

/**
 * The status of the cluster, as seen by the responding broker.
 *
 * @param controller the node id of the controller leader, or 0 if none is known
 * @param imageVersion the version of the cluster metadata on which the response is based
 * @param answeredBy the node id of the responding broker, or 0 if it was not reported
 * @param mesh the other brokers' status according to that broker's failure detector
 * @param startingPartitions those of the leaderless partitions that were just created, and are electing their first leader
 */
public record ClusterDescription(
        String clusterId,
        int controller,
        long imageVersion,
        int featureLevel,
        List<BrokerDescription> brokers,
        int topics,
        int partitions,
        int leaderlessPartitions,
        List<Integer> controllerVoters,
        int answeredBy,
        List<MeshPeerDescription> mesh,
        int startingPartitions) {

    public ClusterDescription {
        brokers = List.copyOf(brokers);
        controllerVoters = List.copyOf(controllerVoters);
        mesh = List.copyOf(mesh);
    }

    /** Describes a cluster without starting partitions. */
    public ClusterDescription(
            String clusterId,
            int controller,
            long imageVersion,
            int featureLevel,
            List<BrokerDescription> brokers,
            int topics,
            int partitions,
            int leaderlessPartitions,
            List<Integer> controllerVoters,
            int answeredBy,
            List<MeshPeerDescription> mesh) {
        this(
                clusterId,
                controller,
                imageVersion,
                featureLevel,
                brokers,
                topics,
                partitions,
                leaderlessPartitions,
                controllerVoters,
                answeredBy,
                mesh,
                0);
    }

    /** Returns the number of partitions that have no leader and are not starting. */
    public int offlinePartitions() {
        return leaderlessPartitions - startingPartitions;
    }

    /** Returns true if the controller has a leader, no partition is offline, and every broker is alive, with disk space and no corrupt replica. */
    public boolean healthy() {
        return controller != 0
                && offlinePartitions() == 0
                && brokers.stream()
                        .allMatch(broker -> broker.alive() && !broker.diskFull() && broker.corruptReplicas() == 0);
    }
}
