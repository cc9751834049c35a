package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs a cluster of its own, in which no consumer group has been used yet. */
@Tag("cluster")
@Tag("long")
class CoordinatorReplicasTest {

    @Test
    void shouldReplicateGroupsToABrokerThatWasDownAtFirstUse() {
        try (ClusterFixture cluster = ClusterFixture.named("coordinator-replicas")
                        .profile(Profile.SHIPPED)
                        .set("groups.shards", "3")
                        .start();
                GqClient client = GqClient.connect(cluster.bootstrap())) {
            Topics topics = new Topics(cluster);
            topics.create("orders", 1, 3);
            Map<TopicPartition, Long> offsets = Map.of(new TopicPartition("orders", 0), 0L);
            cluster.node(3).kill();
            await("the controller marks the broker as down")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> new AdminTool(cluster)
                            .run("create-topic", "probe", "--replicas", "3", "--validate-only")
                            .err()
                            .contains("INVALID_REPLICAS"));

            client.groups().setOffsets("billing", offsets);

            assertThat(topics.info(CoordinatorTopic.NAME).getPartitionsList())
                    .hasSize(3)
                    .allSatisfy(shard -> assertThat(shard.getReplicasList()).containsExactlyInAnyOrder(1, 2, 3));
            cluster.node(3).start();
            cluster.awaitReady();
            cluster.node(1).kill();
            assertThat(client.groups().describe("billing").offsets()).isEqualTo(offsets);
        }
    }
}
