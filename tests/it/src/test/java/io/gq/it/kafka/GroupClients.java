package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients for one group and topic. All consumers are polled from the test's thread. */
final class GroupClients implements AutoCloseable {

    static final Duration POLL = Duration.ofMillis(20);

    final String topic;
    final String group;
    /** The values that members have read, including duplicates. */
    final List<String> read = new ArrayList<>();

    final List<String> written = new ArrayList<>();

    private final String bootstrap;
    private final int partitions;
    private final List<Member> members = new ArrayList<>();
    private final List<KafkaShareConsumer<String, String>> shareConsumers = new ArrayList<>();

    enum Protocol {
        EAGER,
        COOPERATIVE,
        CONSUMER;

        Map<String, Object> settings() {
            return this == CONSUMER
                    ? Map.of("group.protocol", "consumer")
                    : Map.of(
                            "group.protocol",
                            "classic",
                            "heartbeat.interval.ms",
                            100,
                            "partition.assignment.strategy",
                            (this == EAGER ? RangeAssignor.class : CooperativeStickyAssignor.class).getName());
        }
    }

    /** Commits before it gives up partitions, so a correct handover duplicates nothing. */
    final class Member implements ConsumerRebalanceListener {
        final KafkaConsumer<String, String> consumer;
        final List<TopicPartition> revoked = new ArrayList<>();

        private Member(Protocol protocol, Map<String, Object> overrides) {
            Map<String, Object> settings = settings(overrides);
            settings.putAll(protocol.settings());
            settings.put("auto.offset.reset", "earliest");
            consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            members.add(this);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> lost) {
            revoked.addAll(lost);
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> added) {}

        void close() {
            members.remove(this);
            consumer.close();
        }
    }

    GroupClients(String bootstrap, String topic, int partitions) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.group = "of-" + topic;
        this.partitions = partitions;
    }

    static GroupClients onNewTopic(int partitions) {
        return new GroupClients(KafkaTestBroker.address(), KafkaTestBroker.topic(partitions), partitions);
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    TopicPartition partition(int index) {
        return new TopicPartition(topic, index);
    }

    void configure(Admin admin, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    /** Writes consecutive numbers to the partitions in turn. */
    void produce(int count) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                String value = Integer.toString(written.size());
                sent.add(producer.send(new ProducerRecord<>(topic, written.size() % partitions, null, value)));
                written.add(value);
            }
        }
        for (Future<RecordMetadata> one : sent) {
            one.get();
        }
    }

    Member unsubscribed(Protocol protocol) {
        return new Member(protocol, Map.of());
    }

    Member join(Protocol protocol) {
        return join(protocol, Map.of());
    }

    Member join(Protocol protocol, Map<String, Object> settings) {
        Member member = new Member(protocol, settings);
        member.consumer.subscribe(List.of(topic), member);
        return member;
    }

    void pollUntil(Callable<Boolean> condition) {
        until(() -> {
            members.forEach(member -> member.consumer.poll(POLL).forEach(record -> read.add(record.value())));
            return condition.call();
        });
    }

    void awaitBalanced() {
        pollUntil(() -> members.stream()
                .allMatch(member -> member.consumer.assignment().size() == partitions / members.size()));
    }

    void produceAndRead(int count) throws Exception {
        produce(count);
        pollUntil(() -> read.containsAll(written));
        assertThat(read).containsExactlyInAnyOrderElementsOf(written);
    }

    KafkaShareConsumer<String, String> share() {
        var consumer = new KafkaShareConsumer<>(
                settings(Map.of("share.acknowledgement.mode", "explicit", "max.poll.records", 10)),
                new StringDeserializer(),
                new StringDeserializer());
        shareConsumers.add(consumer);
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Waits for the next records, and leaves them unacknowledged. */
    static List<ConsumerRecord<String, String>> acquire(KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        until(() -> {
            consumer.poll(POLL).forEach(records::add);
            return !records.isEmpty();
        });
        return records;
    }

    /** Polls once, and commits an acknowledgement for each record. */
    void process(
            KafkaShareConsumer<String, String> consumer,
            Function<ConsumerRecord<String, String>, AcknowledgeType> handler) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
            read.add(record.value());
            consumer.acknowledge(record, handler.apply(record));
        }
        assertThat(consumer.commitSync().values())
                .allSatisfy(failure -> assertThat(failure).isEmpty());
    }

    void acceptUntil(KafkaShareConsumer<String, String> consumer, Callable<Boolean> condition) {
        until(() -> {
            process(consumer, record -> AcknowledgeType.ACCEPT);
            return condition.call();
        });
    }

    private Map<String, Object> settings(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap, "group.id", group, "fetch.max.wait.ms", 50, "retry.backoff.ms", 20));
        settings.putAll(overrides);
        return settings;
    }

    @Override
    public void close() {
        List.copyOf(members).forEach(Member::close);
        shareConsumers.forEach(KafkaShareConsumer::close);
    }
}
