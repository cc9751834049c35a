package io.gq.broker.metrics;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.host.LocalMember;
import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.raft.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The state of replication, computed at each scrape. The number of series depends only on the number of brokers. */
public record ReplicationGauges(
        NodeId self, HostedPartitions hosted, ImageHolder images, LocalMember member, Predicate<NodeId> alive) {

    public void register(BrokerMetrics metrics) {
        metrics.gauge(
                "gq_controller_leader",
                "1 if this broker leads the controller, otherwise 0",
                Map.of(),
                () -> member.controllerLeader().filter(self::equals).isPresent() ? 1 : 0);
        metrics.gauge(
                "gq_partitions_under_replicated",
                "Partitions led by this broker with a replica that is down or not yet a voter",
                Map.of(),
                this::underReplicated);
        metrics.gauges(
                "gq_replica_lag_entries",
                "Largest lag in Raft entries of each broker's replicas, in the partitions that this broker leads",
                this::lags);
    }

    private long underReplicated() {
        ClusterImage image = images.image();
        long count = 0;
        for (Map.Entry<GroupId, GroupStatus> led : led().entrySet()) {
            long voting = led.getValue().voters().stream()
                    .map(PeerId::node)
                    .distinct()
                    .filter(alive)
                    .count();
            int assigned = image.group(led.getKey())
                    .map(group -> group.partition().replicas().size())
                    .orElse(0);
            count += voting < assigned ? 1 : 0;
        }
        return count;
    }

    private List<BrokerMetrics.Labelled> lags() {
        Map<NodeId, Long> largest = new TreeMap<>(Map.of(self, 0L));
        for (GroupStatus status : led().values()) {
            for (PeerId voter : status.voters()) {
                largest.merge(voter.node(), status.lags().getOrDefault(voter, 0L), Math::max);
            }
        }
        return largest.entrySet().stream()
                .map(lag -> new BrokerMetrics.Labelled(
                        Map.of("replica", lag.getKey().toString()),
                        lag.getValue().doubleValue()))
                .toList();
    }

    private Map<GroupId, GroupStatus> led() {
        Map<GroupId, GroupStatus> led = new HashMap<>();
        for (HostedPartition partition : hosted.all()) {
            try {
                if (partition.leadsReady()) {
                    led.put(partition.id(), partition.group().status());
                }
            } catch (BrokerException closed) {
                // A replica that closes during the scrape no longer leads.
            }
        }
        return led;
    }
}
