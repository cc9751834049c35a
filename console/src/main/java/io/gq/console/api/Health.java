package io.gq.console.api;

import io.gq.core.NodeId;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cluster's health, as the responding broker sees it. */
record Health(String status, String summary, List<Finding> problems) {

    record Finding(
            String kind,
            String message,
            String advice,
            @Nullable Integer broker) {}

    static Health of(ClusterDescription cluster) {
        List<Finding> problems = new ArrayList<>();
        List<NodeId> down = cluster.brokers().stream()
                .filter(broker -> !broker.alive())
                .map(BrokerDescription::node)
                .toList();
        String restart = "Start " + (down.size() == 1 ? "broker " : "brokers ")
                + down.stream().map(NodeId::toString).collect(Collectors.joining(", ")) + ", or repair the network.";
        int offline = cluster.leaderlessPartitions() - cluster.startingPartitions();
        if (offline > 0) {
            problems.add(new Finding(
                    "leaderless",
                    "No leader for " + offline + " of " + cluster.partitions() + " partitions.",
                    down.isEmpty()
                            ? "Wait for the elections, or see each partition's diagnosis."
                            : restart + " A partition accepts writes only while a majority of its replicas is up.",
                    null));
        }
        long votersUp = cluster.controllerVoters().stream()
                .filter(voter -> !down.contains(voter))
                .count();
        boolean quorum = votersUp > cluster.controllerVoters().size() / 2;
        if (cluster.controller() == null || !quorum) {
            problems.add(new Finding(
                    "no_controller",
                    cluster.controller() == null
                            ? "The controller has no leader, so topics and queues cannot be changed."
                            : "Most of the controller's voters are down. Unless it was recovered from one replica,"
                                    + " topics and queues cannot be changed.",
                    quorum ? "Wait for the election." : restart,
                    null));
        }
        boolean unavailable = !problems.isEmpty();
        for (BrokerDescription broker : cluster.brokers()) {
            int id = broker.node().value();
            if (!broker.alive()) {
                problems.add(new Finding(
                        "broker_down",
                        "Broker " + id + " is unreachable.",
                        "Start it, or check its log and network.",
                        id));
            } else if (broker.diskFull()) {
                problems.add(new Finding(
                        "disk_full",
                        "The disk of broker " + id + " is full.",
                        "Free disk space or lower the retention. Writes resume automatically.",
                        id));
            }
            if (broker.corruptReplicas() > 0) {
                problems.add(new Finding(
                        "replica_corrupt",
                        "Corrupt replicas on broker " + id + ": " + broker.corruptReplicas() + ".",
                        "Run the doctor for their partitions. A replica is rebuilt only if the others are a majority.",
                        id));
            }
        }
        if (cluster.brokers().stream().anyMatch(broker -> broker.featureLevel() > cluster.featureLevel())) {
            problems.add(new Finding(
                    "upgrade_pending",
                    "An upgrade has not been finalized.",
                    "Upgrade every broker, then run gq-admin finalize-upgrade.",
                    null));
        }
        String healthy = cluster.startingPartitions() == 0
                ? "All brokers are up and every partition has a leader."
                : "All brokers are up, and new partitions are electing their first leaders.";
        return problems.isEmpty()
                ? new Health("healthy", healthy, problems)
                : new Health(
                        unavailable ? "unavailable" : "degraded",
                        problems.get(0).message(),
                        problems);
    }
}
