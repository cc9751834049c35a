package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.it.load.ReplicaScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Log compaction on three brokers. */
@Tag("cluster")
class CompactionTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    static final Map<String, String> EAGER =
            Map.of("cleanup_policy", "compact", "max_compaction_lag_ms", "1", "delete_retention_ms", "100");

    /** Idle followers start to compact after a heartbeat, which the profile's long election timeouts would delay by 15 s. */
    private final ClusterFixture cluster = ClusterFixture.named("compaction")
            .set("raft.election_timeout_min", "4s")
            .set("raft.election_timeout_max", "8s")
            .start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldVerifyAndServeWhileOneReplicaHasPausedItsCleaner() {
        Topics topics = new Topics(cluster);
        AdminTool admin = new AdminTool(cluster);
        topics.create("paused", 1, 3, EAGER);
        FixtureBroker paused = topics.followers("paused", 0).get(0);
        String node = Integer.toString(paused.node());
        assertThat(admin.run("set-config", "--broker", node, "compaction.bytes_per_second=0")
                        .exit())
                .isZero();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            assertThatThrownBy(() -> producer.sendAndWait(ProducerRecord.ofText("paused", "no key")))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_REQUIRED));
            producer.sendAndWait(ProducerRecord.ofText("paused", "k", "1"));
            producer.sendAndWait(ProducerRecord.ofText("paused", "k", "2").deliverAfter(Duration.ofMillis(200)));
            FixtureBroker leader = topics.leader("paused", 0);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(records(leader, "paused")).containsExactly("k=2"));

            assertThat(records(paused, "paused")).contains("k=1");
            Tool.Run verified = admin.run("verify", "paused");
            assertThat(verified.exit()).as(verified.out() + verified.err()).isZero();
            assertThat(verified.out()).contains("a replica is still compacting");
            assertThat(leader.metric("gq_compaction_removed_records_total").orElseThrow())
                    .isPositive();

            consumer.assignTopics(List.of("paused"));
            consumer.seekToStart(consumer.partitionsOf("paused"));
            List<String> values = new ArrayList<>();
            await().pollInSameThread().atMost(LONG).until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.valueText()));
                return !values.isEmpty();
            });
            assertThat(values).containsExactly("2");
        } finally {
            var unused = admin.run("set-config", "--broker", node, "--reset", "compaction.bytes_per_second");
        }
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(records(paused, "paused")).containsExactly("k=2"));
    }

    static List<String> records(FixtureBroker broker, String topic) {
        try (RawClient client = new RawClient(broker.address())) {
            return ReplicaScan.of(client, "replica", new TopicPartition(topic, 0)).stream()
                    .flatMap(scan -> scan.rows().stream())
                    .map(row -> row.key() + "=" + row.value())
                    .toList();
        }
    }
}
