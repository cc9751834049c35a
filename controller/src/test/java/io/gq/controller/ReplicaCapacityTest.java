package io.gq.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaCapacityTest {
    private static final Map<NodeId, Integer> LIMITS = Map.of(new NodeId(1), 100, new NodeId(2), 10);

    private final TestCluster cluster = TestCluster.of(3);

    private ClusterImage at(int featureLevel) {
        return cluster.image.change(1).featureLevel(featureLevel).build();
    }

    private Proposal create(ClusterImage image, String name, int partitions) {
        return ReplicaCapacity.limit(
                image,
                cluster.proposals.createTopic(image, cluster.loads, new NewTopic(name, partitions, 3, Map.of())),
                LIMITS);
    }

    @Test
    void shouldAcceptPartitionsUpToTheSmallestCapacity() {
        ClusterImage full = create(at(3), "orders", 10).preview();
        Proposal addition = cluster.proposals.addPartitions(full, cluster.loads, TestCluster.named("orders"), 11);

        assertThatThrownBy(() -> ReplicaCapacity.limit(full, addition, LIMITS))
                .hasMessageContaining("broker 2 would hold 11 replicas, but it has capacity for 10");
    }

    @Test
    void shouldRejectTheSecondOfTwoConcurrentRequests() {
        Proposal first = create(at(3), "a", 6);
        Proposal second = create(at(3), "b", 6);

        Decision decision = CommandDecider.decide(first.preview(), second.command());

        assertThat(decision.error()).isEqualTo(ErrorCode.INVALID_PARTITIONS);
        assertThat(decision.image()).isSameAs(first.preview());
    }

    @Test
    void shouldCheckButNotLogTheLimitsBeforeAnUpgradeIsFinalized() {
        assertThat(create(at(2), "a", 10).command().getReplicasMaxMap()).isEmpty();
        assertThatThrownBy(() -> create(at(2), "a", 11)).hasMessageContaining("storage.replicas_max");
    }
}
