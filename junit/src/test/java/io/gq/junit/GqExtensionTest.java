package io.gq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class GqExtensionTest {

    private static final String TOPIC = "orders";

    @RegisterExtension
    static final GqExtension BROKERS = GqExtension.with("topics.retention=3d");

    @RepeatedTest(3)
    void shouldBeginEmptyInEachTest(GqBroker broker) {
        try (GqClient client = GqClient.connect(broker.bootstrap());
                Admin admin = client.admin();
                Producer producer = client.producer().build()) {
            assertThat(admin.listTopics()).isEmpty();

            admin.createTopic(NewTopic.of(TOPIC, 2, 1));
            producer.send(ProducerRecord.ofText(TOPIC, "one")).join();

            assertThat(read(client)).extracting(ConsumedRecord::valueText).containsExactly("one");
        }
    }

    @Test
    void shouldNotBundleTheAwsSdk() {
        assertThat(GqExtension.class.getResourceAsStream("/META-INF/gq-junit/index"))
                .asString(StandardCharsets.UTF_8)
                .contains("gq-objects")
                .doesNotContain("sdk-core", "httpclient5");
    }

    @Test
    void shouldServeKafkaClients(GqBroker broker) throws Exception {
        try (GqClient client = GqClient.connect(broker.bootstrap());
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(TOPIC, "one"))
                    .get();

            assertThat(read(client)).extracting(ConsumedRecord::valueText).containsExactly("one");
        }
    }

    @Test
    void shouldDropOldRecordsWhenTheClockIsMoved(GqBroker broker) {
        try (GqClient client = GqClient.connect(broker.bootstrap());
                Admin admin = client.admin();
                Producer producer = client.producer().build()) {
            admin.createTopic(NewTopic.of(TOPIC, 1, 1));
            producer.send(ProducerRecord.ofText(TOPIC, "old")).join();
            Instant before = broker.now();

            broker.advance(Duration.ofDays(10));
            producer.send(ProducerRecord.ofText(TOPIC, "new")).join();

            assertThat(broker.now()).isAfterOrEqualTo(before.plus(Duration.ofDays(10)));
            await().untilAsserted(() -> assertThat(read(client))
                    .extracting(ConsumedRecord::valueText)
                    .containsExactly("new"));
        }
    }

    @Test
    void shouldLeaveNothing() {
        GqBroker broker = GqBroker.start(List.of());
        Path home = broker.home();
        assertThat(home).isNotEmptyDirectory();

        broker.close();

        assertThat(Files.exists(home)).isFalse();
    }

    @Test
    void shouldAllowASecondClose() {
        GqBroker broker = GqBroker.start(List.of());
        broker.close();

        assertThatCode(broker::close).doesNotThrowAnyException();
    }

    @Test
    void shouldKeepLoggingToLogDirAfterAnotherBrokerHasClosed(@TempDir Path logs) {
        List<String> settings = List.of("log_dir=" + logs);
        try (GqBroker broker = GqBroker.start(settings);
                GqClient client = GqClient.connect(broker.bootstrap())) {
            GqBroker.start(settings).close();

            client.admin().createTopic(NewTopic.of("created-afterwards", 1, 1));
        }

        await().untilAsserted(
                        () -> assertThat(logs.resolve("broker.log")).content().contains("created-afterwards"));
    }

    @Test
    void shouldSayWhatIsWrongWithASetting() {
        assertThatThrownBy(() -> GqBroker.start(List.of("topics.partitions=none")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("topics.partitions");
    }

    private static List<ConsumedRecord> read(GqClient client) {
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assignTopics(List.of(TOPIC));
            return consumer.poll(Duration.ofSeconds(5));
        }
    }
}
