package io.gq.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The state that only Kafka clients create: groups of three protocols, group settings, Kafka's topic settings and deleted records. */
final class SampleKafkaState {

    private static final String TOPIC = "kafka";
    private static final ConfigResource SHARE_GROUP = new ConfigResource(ConfigResource.Type.GROUP, "shared");
    private static final ConfigEntry GROUP_SETTING = new ConfigEntry("share.auto.offset.reset", "earliest");
    private static final ConfigEntry TOPIC_SETTING = new ConfigEntry("min.insync.replicas", "1");
    private static final Duration POLL = Duration.ofMillis(200);

    private SampleKafkaState() {}

    static void store(Shell shell, String bootstrap) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)
                            .configs(Map.of(TOPIC_SETTING.name(), TOPIC_SETTING.value()))))
                    .all()
                    .get();
            shell.ok("gq produce kafka <<< deleted", "gq produce kafka <<< read");
            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(
                            Map.of(SHARE_GROUP, List.of(new AlterConfigOp(GROUP_SETTING, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
        Map.of("classic", "classic", "modern", "consumer").forEach((group, protocol) -> {
            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            bootstrap,
                            "group.id",
                            group,
                            "group.protocol",
                            protocol,
                            "auto.offset.reset",
                            "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.subscribe(List.of(TOPIC));
                await().pollInSameThread()
                        .atMost(SampleState.PATIENCE)
                        .until(() -> !consumer.poll(POLL).isEmpty());
                consumer.commitSync();
            }
        });
        assertThat(acceptNext(bootstrap)).containsExactly("read");
        shell.ok("gq produce kafka <<< unread");
    }

    static void checkSettings(String bootstrap) throws ExecutionException, InterruptedException {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            var configs =
                    admin.describeConfigs(List.of(topic, SHARE_GROUP)).all().get();
            assertThat(configs.get(topic).get(TOPIC_SETTING.name()).source())
                    .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
            assertThat(configs.get(SHARE_GROUP).get(GROUP_SETTING.name()).value())
                    .isEqualTo(GROUP_SETTING.value());
        }
    }

    /** Returns the next records of the share group, and accepts them. */
    static List<String> acceptNext(String bootstrap) {
        List<String> values = new ArrayList<>();
        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", SHARE_GROUP.name()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            await().pollInSameThread().atMost(SampleState.PATIENCE).until(() -> {
                consumer.poll(POLL).forEach(record -> values.add(record.value()));
                return !values.isEmpty();
            });
            consumer.commitSync();
        }
        return values;
    }
}
