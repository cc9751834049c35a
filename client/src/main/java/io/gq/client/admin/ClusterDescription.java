package io.gq.client.admin;

import java.util.List;

/**
 * The status of the cluster, as seen by the responding broker.
 *
 * @param controller the node id of the controller leader, or 0 if none is known
 * @param imageVersion the version of the cluster metadata on which the response is based
 * @param answeredBy the node id of the responding broker, or 0 if it was not reported
 * @param mesh the other brokers' status according to that broker's failure detector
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
        List<MeshPeerDescription> mesh) {

    public ClusterDescription {
        brokers = List.copyOf(brokers);
        controllerVoters = List.copyOf(controllerVoters);
        mesh = List.copyOf(mesh);
    }

    /** Returns true if the controller and all partitions have a leader and every broker is alive and has disk space. */
    public boolean healthy() {
        return controller != 0
                && leaderlessPartitions == 0
                && brokers.stream().allMatch(broker -> broker.alive() && !broker.diskFull());
    }
}
