package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What deleted partitions leave in the brokers' heaps. */
@Tag("cluster")
class TopicChurnTest {

    private static final int PARTITIONS = 100;

    @Test
    void shouldKeepNoObjectForADeletedPartition() {
        try (ClusterFixture cluster =
                ClusterFixture.named("topic-churn").profile(Profile.PROCESSES).start()) {
            Topics topics = new Topics(cluster);
            FixtureBroker broker = cluster.node(1);
            churn(topics, "first");
            Map<String, Long> before = broker.liveObjects();

            churn(topics, "second");

            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() ->
                            assertThat(growth(before, broker.liveObjects())).isEmpty());
        }
    }

    private static void churn(Topics topics, String name) {
        topics.create(name, PARTITIONS, 3);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topics.append(name, partition, Topics.bytes("value"));
        }
        topics.delete(name);
    }

    private static Map<String, Long> growth(Map<String, Long> before, Map<String, Long> after) {
        Map<String, Long> grown = new TreeMap<>();
        after.forEach((type, count) -> grown.put(type, count - before.getOrDefault(type, 0L)));
        grown.keySet().removeIf(type -> !type.startsWith("io.gq.") && !type.startsWith("org.apache.ratis.server."));
        grown.remove(GroupId.class.getName()); // the bounded lists of recent changes are still filling
        grown.values().removeIf(count -> count < PARTITIONS / 4);
        return grown;
    }
}
