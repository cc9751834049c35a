package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.controller.image.Wire;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.it.tiering.MixedHistory.Row;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's share consumer on evicted records. Each test has its own topic, so that none of them is cached. */
@Tag("node")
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

    @Test
    void shouldFailAFetchAtAMissingObjectAndDeliverItsRecordsOnceItIsBack() throws Exception {
        TopicInfo topic = cluster.topics.create("holed", 1, 1, EAGER);
        cluster.produce("holed", 0, 500);
        cluster.awaitEvicted("holed");
        Path missing = cluster.objects(topic).get(0);
        Path aside = Files.move(missing, folder.resolve("aside"));
        UUID id = Wire.topicId(topic.getId()).value();
        Uuid topicId = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
        var fetch = new ShareFetchRequestData()
                .setGroupId("holed")
                .setMemberId(Uuid.randomUuid().toString())
                .setMaxRecords(1)
                .setMaxWaitMs(200);
        fetch.topics().add(new ShareFetchRequestData.FetchTopic().setTopicId(topicId));
        fetch.topics().find(topicId).partitions().add(new ShareFetchRequestData.FetchPartition());

        try (var consumer = join("holed", "implicit");
                RawKafkaClient kafka = new RawKafkaClient(cluster.brokers.kafkaBootstrap())) {
            await().pollInSameThread().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                // Kafka's consumer retries without showing the error.
                assertThat(kafka.call(fetch, 2, ShareFetchResponseData.class).responses())
                        .flatMap(response -> response.partitions())
                        .singleElement()
                        .satisfies(partition -> {
                            assertThat(partition.errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
                            assertThat(partition.errorMessage()).contains(missing + " is missing");
                        });
            });
            Files.move(aside, missing);

            List<Long> offsets = new ArrayList<>();
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return offsets.size() >= 500;
            });
            assertThat(offsets).isEqualTo(LongStream.range(0, 500).boxed().toList());
        }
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
