package io.gq.cli.cluster;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.admin.BrokerDescription;
import io.gq.client.admin.ClusterDescription;
import io.gq.client.admin.MeshPeerDescription;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.ReplicaDescription;
import io.gq.core.service.LeaderDiagnosis;
import io.gq.core.service.ReplicaState;
import java.util.List;
import java.util.stream.Collectors;

/** The output of {@code describe-cluster}, as a table and as JSON. */
final class ClusterText {

    private ClusterText() {}

    static JsonObject json(ClusterDescription cluster) {
        return JsonObject.of("cluster_id", cluster.clusterId())
                .with("controller", cluster.controller())
                .with("controller_voters", cluster.controllerVoters())
                .with("image_version", cluster.imageVersion())
                .with("feature_level", cluster.featureLevel())
                .with("topics", cluster.topics())
                .with("partitions", cluster.partitions())
                .with("leaderless_partitions", cluster.leaderlessPartitions())
                .with("starting_partitions", cluster.startingPartitions())
                .with("healthy", cluster.healthy())
                .with(
                        "brokers",
                        cluster.brokers().stream().map(ClusterText::json).toList())
                .with("answered_by", cluster.answeredBy())
                .with("mesh", cluster.mesh().stream().map(ClusterText::json).toList());
    }

    private static JsonObject json(BrokerDescription broker) {
        return JsonObject.of("node", broker.node())
                .with("address", broker.address())
                .with("rack", broker.rack())
                .with("alive", broker.alive())
                .with("incarnation", broker.incarnation())
                .with("replicas", broker.replicas())
                .with("leaders", broker.leaders())
                .with("version", broker.version())
                .with("feature_level", broker.featureLevel())
                .with("disk_full", broker.diskFull())
                .with("corrupt_replicas", broker.corruptReplicas());
    }

    private static JsonObject json(MeshPeerDescription peer) {
        return JsonObject.of("node", peer.node())
                .with("state", peer.state())
                .with("silent_ms", peer.silentMs())
                .with("limit_ms", peer.limitMs())
                .with("gap_max_ms", peer.gapMaxMs())
                .with("deaths", peer.deaths());
    }

    static String text(ClusterDescription cluster) {
        Table table = new Table("NODE", "ADDRESS", "STATE", "REPLICAS", "LEADERS", "VERSION", "DISK", "RACK");
        for (BrokerDescription b : cluster.brokers()) {
            table.row(
                    b.node(),
                    b.address(),
                    b.alive() ? "alive" : "DOWN",
                    b.replicas(),
                    b.leaders(),
                    b.version().isEmpty() ? "-" : b.version() + " (level " + b.featureLevel() + ")",
                    disk(b),
                    b.rack());
        }
        String voters = cluster.controllerVoters().stream().map(String::valueOf).collect(Collectors.joining(","));
        return "cluster " + cluster.clusterId() + ": " + (cluster.healthy() ? "healthy" : "UNHEALTHY") + "\n"
                + "controller " + (cluster.controller() == 0 ? "none" : cluster.controller()) + " (voters " + voters
                + "), topics " + cluster.topics() + ", partitions "
                + cluster.partitions() + ", without leader " + cluster.leaderlessPartitions()
                + (cluster.startingPartitions() == 0 ? "" : " (" + cluster.startingPartitions() + " just created)")
                + ", feature level " + cluster.featureLevel() + "\n"
                + table.text()
                + mesh(cluster) + problems(cluster);
    }

    private static String disk(BrokerDescription broker) {
        if (!broker.alive()) {
            return "-";
        }
        return broker.diskFull() ? "FULL" : "ok";
    }

    /** One line for each reason why the cluster is unhealthy. */
    private static String problems(ClusterDescription cluster) {
        StringBuilder text = new StringBuilder();
        if (cluster.controller() == 0) {
            text.append("The controller has no leader. A majority of its voters must be running.\n");
        }
        for (BrokerDescription broker : cluster.brokers()) {
            if (!broker.alive()) {
                text.append("Broker " + broker.node() + " is down or unreachable.\n");
            } else if (broker.diskFull()) {
                text.append("The disk of broker " + broker.node()
                        + " is full. Free disk space or shorten retention; writes resume automatically.\n");
            }
            if (broker.corruptReplicas() > 0) {
                text.append("Corrupt replicas on broker " + broker.node() + ": " + broker.corruptReplicas()
                        + ". Run gq-admin doctor for their partitions.\n");
            }
        }
        int leaderless = cluster.offlinePartitions();
        if (leaderless > 0) {
            text.append(leaderless + (leaderless == 1 ? " partition has" : " partitions have")
                    + " no leader. Run gq-admin why-no-leader TOPIC PARTITION for the cause.\n");
        }
        return text.toString();
    }

    private static String mesh(ClusterDescription cluster) {
        if (cluster.mesh().isEmpty()) {
            return "";
        }
        Table table = new Table("NODE", "STATE", "LAST HEARTBEAT MS", "TIMEOUT MS", "LONGEST GAP MS", "FAILURES");
        for (MeshPeerDescription peer : cluster.mesh()) {
            table.row(
                    peer.node(),
                    peer.state(),
                    peer.silentMs() < 0 ? "-" : peer.silentMs(),
                    peer.limitMs(),
                    peer.gapMaxMs(),
                    peer.deaths());
        }
        return "failure detector of broker " + cluster.answeredBy() + "\n" + table.text();
    }

    static LeaderDiagnosis diagnose(String topic, PartitionDescription partition, List<ReplicaDescription> replicas) {
        return LeaderDiagnosis.of(
                topic,
                new LeaderDiagnosis.Placement(partition.partition(), partition.leader(), partition.replicas()),
                replicas.stream()
                        .map(replica -> new ReplicaState(
                                replica.node(),
                                replica.role(),
                                replica.follows(),
                                replica.term(),
                                replica.lastIndex(),
                                replica.logStartOffset(),
                                replica.highWatermark(),
                                replica.bytes(),
                                replica.diskFull(),
                                replica.error(),
                                replica.tier()))
                        .toList());
    }
}
