package io.gq.broker.service;

import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts each broker's replicas and leaders only after a change, because every metadata response contains them. Thread-safe. */
final class BrokerShares {

    static final class Counts {
        private final ClusterImage image;
        private final long leadersVersion;
        private final Map<NodeId, Integer> replicas = new HashMap<>();
        private final Map<NodeId, Integer> led = new HashMap<>();

        private Counts(ClusterImage image, LeaderTable leaders) {
            this.image = image;
            this.leadersVersion = leaders.version();
            for (TopicImage topic : image.topics()) {
                for (PartitionImage partition : topic.partitions()) {
                    partition.assignment().hosts().forEach(node -> replicas.merge(node, 1, Integer::sum));
                    leaders.leaderOf(partition.group()).ifPresent(leader -> led.merge(leader.node(), 1, Integer::sum));
                }
            }
        }

        int replicas(NodeId node) {
            return replicas.getOrDefault(node, 0);
        }

        int leaders(NodeId node) {
            return led.getOrDefault(node, 0);
        }
    }

    private final LeaderTable leaders;
    private volatile @Nullable Counts latest;

    BrokerShares(LeaderTable leaders) {
        this.leaders = leaders;
    }

    @SuppressWarnings("ReferenceEquality") // images are immutable, and comparing them would cost as much as counting
    Counts in(ClusterImage image) {
        Counts counts = latest;
        if (counts == null || counts.image != image || counts.leadersVersion != leaders.version()) {
            counts = new Counts(image, leaders);
            latest = counts;
        }
        return counts;
    }
}
