package io.gq.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;
import io.gq.it.cluster.BrokerPorts;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients and a mirror keep running while their broker returns to a copy of its disk, and then while a standby takes over its address.
 * Each new history first grows on other ports, so that no client sees a log that is shorter than its position.
 */
@Tag("node")
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RunningClientsTest {

    private static final Path HOME =
            Path.of("target", "clusters", "running-clients").toAbsolutePath();
    private static final Duration POLL = Duration.ofMillis(20);
    private static final BrokerPorts PORTS = BrokerPorts.free();
    private static final String ADDRESS = "127.0.0.1:" + PORTS.grpc();
    private static final String KAFKA_ADDRESS = "127.0.0.1:" + Ports.free();
    private static final List<AutoCloseable> CLIENTS = new ArrayList<>();
    private static final Map<String, TransactionalProducer> WRITERS = new HashMap<>();

    private static int starts;
    private static ClusterFixture broker;
    private static ClusterFixture standby;
    private static GqClient client;
    private static RunningMirror mirror;
    private static Consumer overwritten;
    private static Consumer unaffected;
    private static Consumer member;
    private static KafkaConsumer<String, String> kafkaReader;
    private static KafkaProducer<String, String> kafkaWriter;

    @BeforeAll
    @Timeout(240)
    static void returnToACopy() throws Exception {
        DataFiles.deleteTree(HOME);
        standby = start("standby", false);
        broker = start("first", true);
        client = closedLater(GqClient.connect(ADDRESS));
        List.of("events", "grouped", "quiet", "epochs", "ledger", "other", "orders")
                .forEach(topic -> client.admin().createTopic(NewTopic.of(topic, 1, 1)));
        List.of("events", "grouped", "quiet", "epochs", "orders").forEach(topic -> write(broker, topic, "copied"));
        for (String id : List.of("complete", "records", "partition", "offsets", "everything")) {
            TransactionalProducer writer =
                    client.producer().transactionTimeout(Duration.ofMinutes(10)).buildTransactional(id);
            WRITERS.put(id, writer);
            writer.begin();
            if (!id.equals("everything")) {
                writer.send(ProducerRecord.ofText("ledger", id)).join();
                writer.sendOffsets(id, Map.of(new TopicPartition("quiet", 0), 0L));
            }
        }
        kafkaWriter = kafkaProducer(Map.of("transactional.id", "kafka"));
        kafkaWriter.initTransactions();
        member = closedLater(client.consumer()
                .start(OffsetReset.EARLIEST)
                .commitInterval(Duration.ZERO)
                .session(Duration.ofMinutes(5))
                .build());
        member.subscribe("readers", List.of("grouped"));
        awaitValues(() -> poll(member), "copied");
        member.commit();

        broker.close();
        DataFiles.copyTree(HOME.resolve("first"), HOME.resolve("copy"));
        broker = start("first", true);
        useTheHistoryToBeDiscarded();
        broker.close();

        try (ClusterFixture sameTerm = start("copy", false)) {
            write(sameTerm, "events", "new 1", "new 2");
            write(sameTerm, "grouped", "new 1", "new 2");
            write(sameTerm, "quiet", "new");
            write(sameTerm, "epochs");
        }
        try (ClusterFixture laterTerm = start("copy", false)) {
            write(laterTerm, "epochs", "new 1", "new 2");
        }
        broker = start("copy", true);
    }

    private static void useTheHistoryToBeDiscarded() throws Exception {
        WRITERS.get("records")
                .send(ProducerRecord.ofText("ledger", "discarded"))
                .join();
        WRITERS.get("partition")
                .send(ProducerRecord.ofText("other", "discarded"))
                .join();
        WRITERS.get("offsets").sendOffsets("offsets", Map.of(new TopicPartition("quiet", 0), 1L));
        WRITERS.get("everything")
                .send(ProducerRecord.ofText("ledger", "discarded"))
                .join();
        kafkaWriter.beginTransaction();
        send(kafkaWriter, "other", "discarded");

        write(broker, "events", "discarded");
        write(broker, "epochs", "discarded");
        write(broker, "grouped", "discarded");
        awaitValues(() -> poll(member), "discarded");
        member.commit();
        mirror = closedLater(new RunningMirror(
                "import-kafka",
                "--follow",
                "--interval",
                "100ms",
                "--topics",
                "events,orders",
                "--from",
                KAFKA_ADDRESS,
                "--bootstrap",
                standby.bootstrap()));
        overwritten = reader(client, "events");
        unaffected = reader(client, "quiet");
        kafkaReader = kafkaConsumer(Map.of());
        kafkaReader.assign(List.of(new org.apache.kafka.common.TopicPartition("epochs", 0)));
        awaitValues(() -> poll(overwritten), "copied", "discarded");
        awaitValues(() -> poll(unaffected), "copied");
        awaitValues(() -> poll(kafkaReader), "copied", "discarded");
        mirror.awaitOutput("2 mirroring");
        awaitStored(standby, "events", "copied", "discarded");
        awaitStored(standby, "orders", "copied");
    }

    @AfterAll
    static void stop() throws Exception {
        CLIENTS.add(broker);
        CLIENTS.add(standby);
        for (AutoCloseable part : CLIENTS) {
            if (part != null) {
                part.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"records", "partition", "offsets", "everything"})
    @Order(1)
    void shouldAbortATransactionThatHasLost(String part) {
        TransactionalProducer writer = WRITERS.get(part);

        assertThatThrownBy(writer::commit)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.outcomeUnknown()).isFalse())
                .hasMessageContaining("cluster has lost");

        writer.begin();
        var unused = writer.send(ProducerRecord.ofText("other", "again"));
        writer.commit();
    }

    @Test
    @Order(2)
    void shouldCommitATransactionThatIsCompleteInTheCopy() {
        WRITERS.get("complete").commit();

        awaitStored(broker, "ledger", "complete");
    }

    @Test
    @Order(2)
    void shouldRejectAKafkaCommitOfATransactionThatIsEntirelyLost() {
        assertThatThrownBy(kafkaWriter::commitTransaction).isInstanceOf(InvalidTxnStateException.class);
    }

    @Test
    @Order(2)
    void shouldReportReusedOffsetsToAConsumerUntilItSeeks() {
        awaitFailure(overwritten, ErrorCode.OFFSET_OUT_OF_RANGE, "reuse their offsets");

        overwritten.seek(new TopicPartition("events", 0), 1);
        awaitValues(() -> poll(overwritten), "new 1", "new 2");
        awaitValues(() -> poll(unaffected), "new");
    }

    @Test
    @Order(2)
    void shouldRejectADiscardedPositionAndContinueFromTheGroupsOffset() {
        assertThatThrownBy(member::commit).hasMessageContaining("has lost the offset 2");

        awaitValues(() -> poll(member), "new 1", "new 2");
        member.commit();
        member.close();
    }

    @Test
    @Order(2)
    void shouldRewindAKafkaConsumerToWhereALaterEpochStarts() {
        awaitValues(() -> poll(kafkaReader), "new 1", "new 2");
    }

    @Test
    @Order(2)
    void shouldStopMirroringASourceThatRepeatsItsEpochWithOtherRecords() {
        mirror.awaitOutput("events-0 differs");

        awaitStored(standby, "events", "copied", "discarded");
    }

    @Test
    @Order(3)
    void shouldLoseAndSkipNothingWhenAStandbyTakesOverTheAddress() throws Exception {
        mirror.close();
        KafkaProducer<String, String> survivor = kafkaProducer(Map.of());
        KafkaConsumer<String, String> kafkaMember =
                kafkaConsumer(Map.of("group.id", "shop", "heartbeat.interval.ms", "100"));
        kafkaMember.subscribe(List.of("orders"));
        send(survivor, "orders", "never mirrored");
        awaitValues(() -> poll(kafkaMember), "copied", "never mirrored");
        kafkaMember.commitSync();

        broker.close();
        Tool.Run promoted =
                Tool.GQ_ADMIN.run("promote", "--source-lost", "--topics", "orders", "--bootstrap", standby.bootstrap());
        assertThat(promoted.exit()).as(promoted.err()).isZero();
        write(standby, "orders", "new 1", "new 2");
        standby.close();
        standby = start("standby", true);
        send(survivor, "orders", "survivor");

        awaitStored(standby, "orders", "copied", "new 1", "new 2", "survivor");
        List<String> read = new ArrayList<>();
        patiently().untilAsserted(() -> {
            read.addAll(poll(kafkaMember));
            assertThat(read).contains("new 1", "new 2", "survivor");
        });
        awaitFailure(unaffected, ErrorCode.CLUSTER_MISMATCH, "cluster");
    }

    /** Each start is a cluster of its own, on a data directory that outlives it. */
    private static ClusterFixture start(String name, boolean atTheAddress) {
        starts++;
        return ClusterFixture.named("running-clients-" + starts + "-" + name)
                .nodes(1)
                .ports(node -> atTheAddress ? PORTS : BrokerPorts.free())
                .set("listeners.kafka.api", "kafka")
                .set("listeners.kafka.bind", atTheAddress ? KAFKA_ADDRESS : "127.0.0.1:" + Ports.free())
                .set("data_dir", HOME.resolve(name).toString())
                .set("groups.shards", "1")
                .start();
    }

    private static void write(ClusterFixture target, String topic, String... values) {
        try (GqClient fresh = GqClient.connect(target.bootstrap());
                Producer producer = fresh.producer().build();
                Consumer consumer = fresh.consumer().build()) {
            // Only a leader responds, so the partition has a new term even if nothing is written.
            consumer.endOffsets(List.of(new TopicPartition(topic, 0)), ReadLevel.LINEARIZABLE);
            List.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }

    private static Consumer reader(GqClient owner, String topic) {
        Consumer consumer = owner.consumer().start(OffsetReset.EARLIEST).build();
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    private static KafkaProducer<String, String> kafkaProducer(Map<String, String> more) {
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(kafkaConfig(more), new StringSerializer(), new StringSerializer());
        CLIENTS.add(() -> producer.close(Duration.ZERO));
        return producer;
    }

    private static KafkaConsumer<String, String> kafkaConsumer(Map<String, String> more) {
        Map<String, Object> config = kafkaConfig(more);
        config.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", "false"));
        return closedLater(new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()));
    }

    private static Map<String, Object> kafkaConfig(Map<String, String> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.putAll(Map.of(
                "bootstrap.servers", KAFKA_ADDRESS, "reconnect.backoff.max.ms", "100", "retry.backoff.max.ms", "100"));
        return config;
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, value))
                .get();
    }

    private static List<String> poll(Consumer consumer) {
        return consumer.poll(POLL).stream().map(ConsumedRecord::valueText).toList();
    }

    private static List<String> poll(KafkaConsumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
        return values;
    }

    private static void awaitStored(ClusterFixture target, String topic, String... expected) {
        try (GqClient fresh = GqClient.connect(target.bootstrap());
                Consumer consumer = reader(fresh, topic)) {
            awaitValues(() -> poll(consumer), expected);
        }
    }

    private static void awaitValues(Supplier<List<String>> poll, String... expected) {
        List<String> values = new ArrayList<>();
        patiently().until(() -> {
            values.addAll(poll.get());
            return values.contains(expected[expected.length - 1]);
        });
        assertThat(values).containsExactly(expected);
    }

    private static void awaitFailure(Consumer consumer, ErrorCode code, String message) {
        assertThatThrownBy(() -> patiently().until(() -> !poll(consumer).isEmpty()))
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    private static <T extends AutoCloseable> T closedLater(T part) {
        CLIENTS.add(part);
        return part;
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread().pollInterval(POLL).atMost(Duration.ofSeconds(40));
    }
}
