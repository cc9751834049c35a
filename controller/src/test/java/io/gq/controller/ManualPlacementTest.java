package io.gq.controller;

import static io.gq.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.PartitionImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManualPlacementTest {
    private final TestCluster cluster = TestCluster.of(4);

    @Test
    void shouldPlaceNewPartitionsOnTheNamedBrokers() {
        cluster.take(ManualPlacement.apply(cluster.image, creation(), List.of(nodes(4, 2))));
        Proposal addition =
                cluster.proposals.addPartitions(cluster.image, cluster.loads, TestCluster.named("orders"), 3);
        cluster.take(ManualPlacement.apply(cluster.image, addition, List.of(nodes(4, 2), nodes(2, 1))));

        assertThat(cluster.topic("orders").partitions())
                .extracting(PartitionImage::replicas)
                .isEqualTo(List.of(nodes(4, 2), nodes(4, 2), nodes(2, 1)));
    }

    @Test
    void shouldRejectUnknownDeadOrRepeatedBrokersAndWrongCounts() {
        cluster.setAlive(3, false);
        for (List<List<NodeId>> placement : List.of(
                List.of(nodes(1, 9)),
                List.of(nodes(1, 3)),
                List.of(nodes(1, 1)),
                List.of(nodes(1)),
                List.of(nodes(1, 2), nodes(1, 2)))) {
            assertThatThrownBy(() -> ManualPlacement.apply(cluster.image, creation(), placement))
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REPLICAS));
        }
    }

    private Proposal creation() {
        return cluster.proposals.createTopic(cluster.image, cluster.loads, new NewTopic("orders", 1, 2, Map.of()));
    }
}
