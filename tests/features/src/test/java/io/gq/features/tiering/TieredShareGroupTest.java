package io.gq.features.tiering;

import static io.gq.features.tiering.TieredCluster.EAGER;
import static io.gq.features.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.features.tiering.MixedHistory.Row;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's share consumer on evicted records. Each test has its own topic, so that none of them is cached. */
@Tag("node")
@Order(1)
class TieredShareGroupTest {

    @TempDir
    static Path folder;

    private static TieredCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster =
                new TieredCluster(ClusterFixture.named("tiered-share").nodes(1).kafka(), folder.resolve("store"));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldDeliverEachCommittedRecordOnceAndNoAbortedOne() throws Exception {
        List<Row> committed = evicted("once").committed();

        try (var consumer = join("once", "implicit")) {
            assertThat(MixedHistory.read(consumer::poll, committed.size()))
                    .containsExactlyInAnyOrderElementsOf(committed);
            assertCommits(consumer);
            assertThat(consumer.poll(Duration.ofMillis(500))).isEmpty();
        }
    }

    @Test
    void shouldRedeliverReleasedRecords() throws Exception {
        List<Row> committed = evicted("released").committed();
        List<Row> accepted = new ArrayList<>();

        try (var consumer = join("released", "explicit")) {
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
                        for (ConsumerRecord<String, String> record : records) {
                            if (record.offset() % 7 == 0
                                    && record.deliveryCount().orElseThrow() == 1) {
                                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                            } else {
                                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                                accepted.add(Row.of(record));
                            }
                        }
                        assertCommits(consumer);
                        return accepted.size() >= committed.size();
                    });
        }

        assertThat(accepted).containsExactlyInAnyOrderElementsOf(committed);
    }

    private static MixedHistory evicted(String topic) throws Exception {
        cluster.topics.create(topic, 1, 1, EAGER);
        return MixedHistory.evicted(cluster, topic);
    }

    /** Joins a group that has the topic's name and starts at its first record. */
    private static KafkaShareConsumer<String, String> join(String topic, String acknowledgementMode) throws Exception {
        try (Admin admin = Admin.create(cluster.brokers.kafkaConfig())) {
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), List.of(earliest)))
                    .all()
                    .get();
        }
        Map<String, Object> config = new HashMap<>(cluster.brokers.kafkaConfig());
        config.putAll(Map.of("group.id", topic, "share.acknowledgement.mode", acknowledgementMode));
        var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void assertCommits(KafkaShareConsumer<String, String> consumer) {
        assertThat(consumer.commitSync().values())
                .allSatisfy(failure -> assertThat(failure).isEmpty());
    }
}
