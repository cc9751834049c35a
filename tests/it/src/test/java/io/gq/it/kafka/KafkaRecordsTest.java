package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.address;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static io.gq.it.kafka.TextClients.readTo;
import static io.gq.it.kafka.TextClients.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueRecord;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.RawKafkaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java clients and the SDK on the same topics. */
@ExtendWith(KafkaTestBroker.class)
class KafkaRecordsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final GqClient gq = GqClient.connect(KafkaTestBroker.grpcAddress());

    @AfterEach
    void close() {
        gq.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldCarryRecordsBetweenBothProtocols(Compression codec) {
        String topic = KafkaTestBroker.topic(1);
        String value = "größer als ein Block ".repeat(10_000);
        try (var kafka = TextClients.producer(address(), Map.of("compression.type", codec.label()));
                var sdk = gq.producer().compression(codec).build()) {
            ProducerRecord<String, String> sent = new ProducerRecord<>(topic, 0, 1234L, "key", value);
            sent.headers().add("h", "1".getBytes(UTF_8)).add("h", "2".getBytes(UTF_8));
            get(kafka.send(sent));
            sdk.sendAndWait(io.gq.client.producer.ProducerRecord.ofText(topic, "key", value)
                    .at(1234)
                    .header("h", "1")
                    .header("h", "2"));
            get(kafka.send(new ProducerRecord<>(topic, "", null)));
        }
        try (var kafka = TextClients.consumer(address(), topic, Map.of());
                var sdk = gq.consumer().build()) {
            var viaKafka = readTo(kafka, 3);
            assertThat(viaKafka).extracting(ConsumerRecord::key).containsExactly("key", "key", "");
            assertThat(viaKafka).extracting(ConsumerRecord::value).containsExactly(value, value, null);
            assertThat(viaKafka.subList(0, 2)).allSatisfy(read -> {
                assertThat(read.timestamp()).isEqualTo(1234);
                assertThat(read.headers())
                        .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
                        .containsExactly("h=1", "h=2");
            });
            sdk.assignTopics(List.of(topic));
            List<ConsumedRecord> viaSdk = new ArrayList<>();
            while (viaSdk.size() < 3) {
                viaSdk.addAll(sdk.poll(PATIENCE));
            }
            assertThat(viaSdk.subList(0, 2))
                    .extracting(read ->
                            List.of(read.keyText(), read.valueText(), read.timestampMs() + " " + read.headers()))
                    .containsOnly(List.of("key", value, "1234 [h=1, h=2]"));
            assertThat(viaSdk.get(2).value()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"__consumer_offsets", "__transaction_state", "__share_group_state"})
    void shouldNeverCreateKafkasInternalTopicsAutomatically(String name) {
        String ordinary = KafkaTestBroker.unusedName();
        try (RawKafkaClient client = new RawKafkaClient(address())) {
            for (List<String> names : List.of(List.of(name), List.of(name, ordinary))) {
                var request = new MetadataRequestData()
                        .setTopics(names.stream()
                                .map(one -> new MetadataRequestTopic().setName(one))
                                .toList());
                assertThat(client.call(request, 12, MetadataResponseData.class)
                                .topics()
                                .find(name)
                                .errorCode())
                        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            }
        }
        assertThatThrownBy(() -> gq.queues().createWithTopic(NewQueue.over(name, ordinary), 1))
                .hasMessageContaining("never created automatically");
        assertThatThrownBy(() -> gq.queues()
                        .create(NewQueue.builder(ordinary)
                                .topic(ordinary)
                                .deadLetterTopic(name)
                                .build()))
                .hasMessageContaining("never created automatically");

        assertThat(get(KafkaTestBroker.admin().listTopics().names()))
                .contains(ordinary)
                .doesNotContain(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "all"})
    void shouldKeepPipelinedRecordsInOrderOnAnAutoCreatedTopic(String acks) {
        String topic = KafkaTestBroker.unusedName();
        List<String> values =
                IntStream.range(0, 2000).mapToObj(Integer::toString).toList();
        try (var producer = TextClients.producer(address(), Map.of("acks", acks, "batch.size", 200))) {
            values.stream()
                    .map(value -> producer.send(record(topic, value)))
                    .toList()
                    .forEach(KafkaTestBroker::get);
        }
        try (var consumer = TextClients.consumer(address(), topic, Map.of())) {
            assertThat(readTo(consumer, values.size()))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(values);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read_uncommitted", "read_committed"})
    void shouldReadPastDelayedAndDeduplicatedBatches(String isolation) {
        String topic = KafkaTestBroker.topic(1, Map.of("gq.deduplication.enabled", "true"));
        try (var producer = TextClients.producer(address(), Map.of("compression.type", "lz4"));
                var consumer = TextClients.consumer(address(), topic, Map.of("isolation.level", isolation));
                var raw = new RawKafkaClient(address())) {
            get(producer.send(record(topic, "later", BrokerHeaders.DELIVER_AFTER, "3600000")));
            assertThat(readTo(consumer, 1)).isEmpty();
            for (int i = 0; i < 3; i++) {
                assertThat(get(producer.send(record(topic, "once", BrokerHeaders.ID, "a")))
                                .offset())
                        .isOne();
            }
            assertThat(readTo(consumer, 4)).extracting(ConsumerRecord::value).containsExactly("once");

            var fetched = raw.call(RecordRequests.of(topic).fetch(0), 11, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
            assertThat(RecordBatches.in(((MemoryRecords) fetched.records()).buffer()))
                    .extracting(batch ->
                            batch.baseOffset() + (batch.control() ? " marker " : " data ") + batch.recordsCount())
                    .containsExactly("1 data 1", "3 marker 1");

            assertThatThrownBy(() -> deleteAll(topic)).isInstanceOf(PolicyViolationException.class);
            gq.schedules().deliverNow(topic, 0, 0);
            assertThat(readTo(consumer, 5)).extracting(ConsumerRecord::value).containsExactly("later");

            var oneBatch = RecordRequests.of(topic).fetch(2).setMaxBytes(1);
            var afterGap = raw.call(oneBatch, 11, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
            assertThat(RecordBatches.in(((MemoryRecords) afterGap.records()).buffer()))
                    .singleElement()
                    .matches(batch -> batch.baseOffset() == 4 && !batch.control());
        }
    }

    @Test
    void shouldApplyPrioritiesAndJobIdsAndProtectUnsettledRecords() {
        String topic = KafkaTestBroker.unusedName();
        gq.queues()
                .createWithTopic(
                        NewQueue.builder(topic).jobs(true).priorities(true).build(), 1);
        try (var producer = TextClients.producer(address(), Map.of("linger.ms", 60_000));
                var worker = gq.queueConsumer(topic).build()) {
            var sent = Stream.of(
                            record(topic, "low", BrokerHeaders.ID, "a"),
                            record(topic, "duplicate", BrokerHeaders.ID, "a", BrokerHeaders.PRIORITY, "5"),
                            record(topic, "high", BrokerHeaders.ID, "b", BrokerHeaders.PRIORITY, "9"))
                    .map(producer::send)
                    .toList();
            producer.flush();
            sent.forEach(KafkaTestBroker::get);
            for (String expected : List.of("high", "low")) {
                QueueRecord job = worker.poll(PATIENCE, 1).get(0);
                assertThat(job.valueText()).isEqualTo(expected);
                assertThatThrownBy(() -> deleteAll(topic)).isInstanceOf(PolicyViolationException.class);
                worker.acknowledge(job).join();
            }
        }
        assertThat(deleteAll(topic)).isEqualTo(3);
    }

    @Test
    void shouldNameAnInvalidBrokerHeaderAndKeepTheProducerUsable() {
        String topic = KafkaTestBroker.topic(1);
        try (var producer = TextClients.producer(address(), Map.of("linger.ms", 60_000))) {
            var neighbor = producer.send(record(topic, "good"));
            var bad = producer.send(record(topic, "bad", BrokerHeaders.DELIVER_AFTER, "soon"));
            producer.flush();
            assertThatThrownBy(() -> get(bad))
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("gq-deliver-after: 'soon'");
            assertThatThrownBy(() -> get(neighbor)).isNotInstanceOf(InvalidRecordException.class);

            var resent = producer.send(record(topic, "good"));
            producer.flush();
            assertThat(get(resent).offset()).isZero();
        }
    }

    @Test
    void shouldKeepProducingWhenTheTopicIsRecreated() {
        String topic = KafkaTestBroker.topic(1);
        try (var producer = TextClients.producer(address(), Map.of())) {
            get(producer.send(record(topic, "before")));
            get(KafkaTestBroker.admin().deleteTopics(List.of(topic)).all());
            assertThat(get(producer.send(record(topic, "after"))).offset()).isZero();
        }
    }

    private static long deleteAll(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        return get(KafkaTestBroker.admin()
                        .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)))
                        .lowWatermarks()
                        .get(partition))
                .lowWatermark();
    }
}
