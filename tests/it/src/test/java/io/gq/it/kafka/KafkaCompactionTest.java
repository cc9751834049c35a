package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.admin;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Compacted topics through Kafka's Java client. */
@Tag("node")
@ExtendWith(KafkaTestBroker.class)
class KafkaCompactionTest {

    @Test
    void shouldReadBackTheSettingsOfAWindowedChangelog() {
        Map<String, String> settings = Map.of(
                "cleanup.policy", "delete",
                "retention.ms", "172800000",
                "message.timestamp.type", "CreateTime",
                "min.compaction.lag.ms", "86400000",
                "max.compaction.lag.ms", Long.toString(Long.MAX_VALUE),
                "delete.retention.ms", "1000",
                "min.cleanable.dirty.ratio", "0.01");
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, KafkaTestBroker.topic(1, settings));
        AlterConfigOp append =
                new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.APPEND);

        get(admin().incrementalAlterConfigs(Map.of(topic, List.of(append))).all());

        Config config = get(admin().describeConfigs(List.of(topic)).all()).get(topic);
        settings.forEach((name, value) -> assertThat(config.get(name).value())
                .isEqualTo(name.equals("cleanup.policy") ? "compact,delete" : value));
    }

    @Test
    void shouldReadThinnedBatchesAndTombstones() {
        String topic = KafkaTestBroker.topic(1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
        try (KafkaProducer<String, String> producer =
                TextClients.producer(KafkaTestBroker.address(), Map.of("compression.type", "lz4", "linger.ms", 1000))) {
            var keyless = producer.send(new ProducerRecord<>(topic, "no key"));
            producer.flush();
            assertThatThrownBy(() -> get(keyless)).isInstanceOf(InvalidRecordException.class);
            for (String key : List.of("a", "b", "a", "c")) {
                var unused = producer.send(new ProducerRecord<>(topic, key, "value"));
            }
            producer.flush();
            var unused = producer.send(new ProducerRecord<>(topic, "c", null));
            producer.flush();
        }

        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            try (KafkaConsumer<String, String> consumer =
                    TextClients.consumer(KafkaTestBroker.address(), topic, Map.of())) {
                assertThat(TextClients.readTo(consumer, 5))
                        .extracting(record -> record.key() + "@" + record.offset())
                        .containsExactly("b@1", "a@2", "c@4");
            }
        });
    }
}
