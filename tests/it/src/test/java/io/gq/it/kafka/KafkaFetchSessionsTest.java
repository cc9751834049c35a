package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawKafkaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 leads every partition. The long polls outlast a test, so only a watch can end them. */
@Tag("cluster")
class KafkaFetchSessionsTest {
    private static final int PARTITIONS = 24;
    private static final int LONG_POLL_MS = 600_000;

    /** A session parks its first partitions. */
    private static final int PARKED = 2;

    private static ClusterFixture cluster;
    private static FixtureBroker leader;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("kafka-fetch-sessions")
                .kafka()
                .set("fetch.wait_max", "10m")
                .start();
        leader = cluster.node(1);
        admin = Admin.create(cluster.kafkaConfig());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @AfterEach
    void checkThatSessionsEndWithTheirConnections() {
        await().until(() -> sessionBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 12, 18})
    void shouldEndALongPollWithOnlyThePartitionThatReceivedARecord(int version) {
        RecordRequests topic = topic("woken-" + version, List.of(1));
        try (Session session = new Session(topic, version)) {
            assertThat(sessionBytes()).isPositive();
            session.send(longPoll());
            produce(topic, PARKED);

            PartitionData woken = session.receiveOne();
            assertThat(woken.partitionIndex()).isEqualTo(PARKED);
            assertThat(woken.records().sizeInBytes()).isPositive();

            session.send(new FetchRequestData().setTopics(at(topic, PARKED, 1)));
            assertThat(session.receive()).isEmpty();
        }
    }

    @Test
    void shouldWaitForTheMinimumAcrossIdlePartitions() {
        RecordRequests topic = topic("minimum", List.of(1));
        try (Session session = new Session(topic, 18)) {
            session.send(longPoll().setMinBytes(25_000));
            IntStream.range(0, 3).forEach(partition -> produce(topic, partition));
            assertThat(session.receive())
                    .extracting(PartitionData::partitionIndex)
                    .containsExactly(0, 1, 2);
        }
    }

    @Test
    void shouldDeliverATransactionToAnIdlePartitionOnceItIsCommitted() {
        RecordRequests topic = topic("committed", List.of(1));
        try (Session session = new Session(topic, 18);
                var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            get(producer.send(new ProducerRecord<>(topic.topic(), PARKED, null, "open")));
            session.send(new FetchRequestData().setIsolationLevel((byte) 1));
            assertThat(session.receiveOne().records().sizeInBytes()).isZero();

            session.send(longPoll().setIsolationLevel((byte) 1));
            producer.commitTransaction();
            assertThat(session.receiveOne().records().sizeInBytes()).isPositive();
        }
    }

    @Test
    void shouldEndALongPollWhenAnIdlePartitionGetsAnotherLeader() {
        RecordRequests topic = topic("moved", List.of(1, 2, 3));
        TopicPartition moved = new TopicPartition(topic.topic(), PARKED);
        try (Session session = new Session(topic, 18)) {
            session.send(longPoll());
            get(admin.alterPartitionReassignments(
                            Map.of(moved, Optional.of(new NewPartitionReassignment(List.of(2, 1, 3)))))
                    .all());
            get(admin.electLeaders(ElectionType.PREFERRED, Set.of(moved)).partitions());

            PartitionData rejected = session.receiveOne();
            assertThat(rejected.partitionIndex()).isEqualTo(PARKED);
            assertThat(Errors.forCode(rejected.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Test
    void shouldEndALongPollWhenTheTopicIsDeleted() {
        RecordRequests topic = topic("deleted", List.of(1));
        try (Session session = new Session(topic, 18)) {
            session.send(longPoll());
            get(admin.deleteTopics(List.of(topic.topic())).all());
            assertThat(session.receive()).isNotEmpty().allMatch(partition -> partition.errorCode() != 0);
        }
    }

    @Test
    void shouldGiveKafkasConsumerEveryRecordInOrder() {
        RecordRequests topic = topic("consumed", List.of(1));
        Map<Integer, List<String>> sent = new HashMap<>();
        Map<Integer, List<String>> received = new HashMap<>();
        Random random = new Random(1);
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("linger.ms", 0));
                var consumer = TextClients.consumer(cluster.kafkaBootstrap(), topic.topic(), Map.of())) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic.topic(), partition))
                    .toList();
            consumer.assign(all);
            all.forEach(partition -> consumer.seek(partition, 0));
            Runnable poll = () -> consumer.poll(Duration.ofMillis(1))
                    .forEach(record -> received.computeIfAbsent(record.partition(), none -> new ArrayList<>())
                            .add(record.value()));
            for (int i = 0; i < 300; i++) {
                int partition = random.nextInt(PARTITIONS);
                sent.computeIfAbsent(partition, none -> new ArrayList<>()).add("record " + i);
                get(producer.send(new ProducerRecord<>(topic.topic(), partition, null, "record " + i)));
                poll.run();
            }
            await().pollInSameThread().untilAsserted(() -> {
                poll.run();
                assertThat(received).isEqualTo(sent);
                assertThat(sessionBytes()).isPositive();
            });
        }
    }

    private static double sessionBytes() {
        return leader.metric("gq_kafka_fetch_session_bytes").orElseThrow();
    }

    private static RecordRequests topic(String name, List<Integer> replicas) {
        Map<Integer, List<Integer>> placement =
                IntStream.range(0, PARTITIONS).boxed().collect(Collectors.toMap(i -> i, i -> replicas));
        return new RecordRequests(
                name,
                get(admin.createTopics(List.of(new NewTopic(name, placement))).topicId(name)));
    }

    private static void produce(RecordRequests topic, int partition) {
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            get(producer.send(new ProducerRecord<>(topic.topic(), partition, null, "x".repeat(10_000))));
        }
    }

    private static FetchRequestData longPoll() {
        return new FetchRequestData().setMinBytes(1).setMaxWaitMs(LONG_POLL_MS);
    }

    private static List<FetchTopic> at(RecordRequests topic, int partition, long offset) {
        FetchTopic one = topic.fetch(offset).topics().get(0);
        one.partitions().get(0).setPartition(partition);
        return List.of(one);
    }

    /** A session with all partitions of a topic, at offset 0. */
    private static final class Session implements AutoCloseable {
        private final RawKafkaClient client = new RawKafkaClient(leader.kafkaAddress());
        private final int version;
        private final int id;
        private int epoch;

        Session(RecordRequests topic, int version) {
            this.version = version;
            FetchRequestData full = topic.fetch(new long[PARTITIONS]).setSessionEpoch(0);
            id = await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .until(
                            () -> client.call(full, version, FetchResponseData.class),
                            response -> partitions(response).stream()
                                            .filter(one -> one.errorCode() == 0)
                                            .count()
                                    == PARTITIONS)
                    .sessionId();
            assertThat(id).isPositive();
        }

        void send(FetchRequestData request) {
            client.send(request.setSessionId(id).setSessionEpoch(++epoch), version);
        }

        List<PartitionData> receive() {
            FetchResponseData response = client.receive(FetchResponseData.class);
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
            assertThat(response.sessionId()).isEqualTo(id);
            return partitions(response);
        }

        PartitionData receiveOne() {
            List<PartitionData> partitions = receive();
            assertThat(partitions).hasSize(1);
            return partitions.get(0);
        }

        private static List<PartitionData> partitions(FetchResponseData response) {
            return response.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .toList();
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
