package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TopicRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches of both protocols, from a broker in which Netty's leak detector tracks every buffer. */
@Tag("node")
class FetchBuffersTest {
    private static final int PARTITIONS = 8;
    private static final int RECORD_BYTES = 900_000;

    private static ClusterFixture cluster;
    private static FixtureBroker broker;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("fetch-buffers")
                .profile(Profile.PROCESSES)
                .nodes(1)
                .kafka()
                .build();
        broker = cluster.node(1);
        broker.property("io.netty.leakDetection.level", "paranoid");
        cluster.startAll();
        admin = Admin.create(cluster.kafkaConfig());
        create("other", 1, 'o');
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    /** The detector reports a buffer at the first allocation after its collection. */
    @AfterEach
    void checkThatEveryBufferIsReleased() {
        await().until(() -> lentBytes() == 0 && openFiles() == 0);
        assertThat(broker.liveObjects()).containsKey("io.netty.util.ResourceLeakDetector$DefaultResourceLeak");
        readOtherTopic();
        assertThat(broker.output()).doesNotContain("LEAK:");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheResponseOfAStalledConsumerIntactWhileItsTopicIsDeleted(boolean sendfile) {
        RecordRequests topic = create("stalled-" + sendfile, PARTITIONS, 's');
        try (RawKafkaClient stalled = stall(topic, sendfile)) {
            get(admin.deleteTopics(List.of(topic.topic())).all());
            IntStream.range(0, 20).forEach(i -> readOtherTopic());

            List<PartitionData> partitions =
                    stalled.receive(FetchResponseData.class).responses().get(0).partitions();
            assertThat(partitions).hasSize(PARTITIONS).allSatisfy(partition -> assertHolds(partition, 's'));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReleaseTheResponseOfAConsumerThatDisconnects(boolean sendfile) {
        stall(create("disconnected-" + sendfile, PARTITIONS, 'd'), sendfile).close();
    }

    @Test
    void shouldServeOthersWhileAStalledConsumerIsSentMoreThanTheBudgetFromFiles() {
        try (GqClient client = cluster.connect();
                RawKafkaClient unused = stall(create("over-budget", PARTITIONS, 'b'), true)) {
            client.admin().alterConfig(List.of(), Map.of("fetch.process_bytes_max", "4MB"), List.of());
            try {
                readOtherTopic();
            } finally {
                client.admin().alterConfig(List.of(), Map.of(), List.of("fetch.process_bytes_max"));
            }
        }
    }

    @Test
    void shouldStartNoFurtherFetchOfAStalledConsumer() {
        RecordRequests topic = create("pipelined", PARTITIONS, 'p');
        try (RawKafkaClient stalled = stall(topic, true)) {
            stalled.send(topic.fetch(new long[PARTITIONS]), 12);

            await().during(Duration.ofMillis(500)).until(() -> openFiles() == PARTITIONS);
        }
    }

    @Test
    void shouldSendNoMarkersAndNoOpenOrAbortedRecordsFromFiles() {
        RecordRequests topic = create("transactions", 1, 'a');
        setSendfile(true);
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", "t"));
                RawKafkaClient client = new RawKafkaClient(broker.kafkaAddress())) {
            producer.initTransactions();
            producer.beginTransaction();
            get(producer.send(new ProducerRecord<>(topic.topic(), "b".repeat(RECORD_BYTES))));
            assertThat(letters(client, topic, true)).isEqualTo("a");

            producer.abortTransaction();
            producer.beginTransaction();
            get(producer.send(new ProducerRecord<>(topic.topic(), "c".repeat(RECORD_BYTES))));
            producer.commitTransaction();
            produce(topic.topic(), 1, 'd');

            assertThat(letters(client, topic, true)).isEqualTo("acd");
            assertThat(letters(client, topic, false)).isEqualTo("abcd");
        }
    }

    /** Reads partition 0 to its end. Returns each batch's letter, or an exclamation mark for a control batch. */
    private static String letters(RawKafkaClient client, RecordRequests topic, boolean committed) {
        StringBuilder letters = new StringBuilder();
        for (long offset = 0, previous = -1; offset > previous; ) {
            previous = offset;
            FetchRequestData fetch = topic.fetch(offset).setIsolationLevel((byte) (committed ? 1 : 0));
            fetch.topics().get(0).partitions().get(0).setPartitionMaxBytes(4 << 20);
            PartitionData partition = client.call(fetch, 12, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
            for (var batch : ((MemoryRecords) partition.records()).batches()) {
                letters.append(
                        batch.isControlBatch()
                                ? '!'
                                : (char) batch.iterator().next().value().get());
                offset = batch.nextOffset();
            }
        }
        return letters.toString();
    }

    @Test
    void shouldReleaseTheReadsOfLongPollsThatContinueOrAreAbandoned() {
        RecordRequests topic = create("polled", 1, 'p');
        int minBytes = 3 * RECORD_BYTES;
        FetchRequestData poll = topic.fetch(0).setMinBytes(minBytes).setMaxWaitMs(30_000);
        poll.topics().get(0).partitions().get(0).setPartitionMaxBytes(4 << 20);
        FetchRequest grpcPoll = FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder()
                        .setTopic(TopicRef.newBuilder().setName("polled")))
                .setMinBytes(minBytes)
                .setMaxWaitMs(30_000)
                .build();
        try (RawKafkaClient waiting = new RawKafkaClient(broker.kafkaAddress());
                RawClient grpc = broker.connect()) {
            waiting.send(poll, 12);
            Future<?> cancelled = BrokerGrpc.newFutureStub(grpc.channel()).fetch(grpcPoll);
            try (RawKafkaClient gone = new RawKafkaClient(broker.kafkaAddress())) {
                gone.send(poll, 12);
                produce("polled", 1, 'p');
            }
            assertThat(cancelled.cancel(true)).isTrue();
            produce("polled", 1, 'p');

            assertHolds(
                    waiting.receive(FetchResponseData.class)
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0),
                    'p');
        }
    }

    /** Leaves a response unread that is larger than the sockets' buffers. */
    private static RawKafkaClient stall(RecordRequests topic, boolean sendfile) {
        setSendfile(sendfile);
        RawKafkaClient client = new RawKafkaClient(broker.kafkaAddress());
        if (sendfile) {
            awaitSendfile(client, topic);
        }
        client.send(topic.fetch(new long[PARTITIONS]), 12);
        await().during(Duration.ofMillis(300))
                .until(() -> sendfile ? openFiles() == PARTITIONS : lentBytes() > PARTITIONS * RECORD_BYTES);
        return client;
    }

    /** On a busy machine, an earlier call may have been slow enough to pause it. */
    private static void awaitSendfile(RawKafkaClient client, RecordRequests topic) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            double sent = metric("gq_kafka_sendfile_bytes_total");
            double slow = metric("gq_kafka_sendfile_slow_calls_total");
            client.call(topic.fetch(0), 12, FetchResponseData.class);
            return metric("gq_kafka_sendfile_bytes_total") > sent
                    && metric("gq_kafka_sendfile_slow_calls_total") == slow;
        });
    }

    private static void setSendfile(boolean enabled) {
        try (GqClient client = cluster.connect()) {
            client.admin().alterConfig(List.of(), Map.of("fetch.sendfile", String.valueOf(enabled)), List.of());
        }
    }

    private static void readOtherTopic() {
        try (RawKafkaClient kafka = new RawKafkaClient(broker.kafkaAddress());
                RawClient grpc = broker.connect()) {
            FetchRequestData fetch = new RecordRequests("other", Uuid.ZERO_UUID).fetch(0);
            assertHolds(
                    kafka.call(fetch, 12, FetchResponseData.class)
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0),
                    'o');
            assertHolds(
                    grpc.fetch("other", 0, 0, ReadLevel.READ_LEVEL_LEADER)
                            .getBatches()
                            .asReadOnlyByteBuffer(),
                    'o');
        }
    }

    private static void assertHolds(PartitionData partition, char letter) {
        assertHolds(((MemoryRecords) partition.records()).buffer(), letter);
    }

    private static void assertHolds(ByteBuffer batches, char letter) {
        assertThat(batches.remaining()).isGreaterThan(RECORD_BYTES);
        assertThat(batches.get(batches.position() + RECORD_BYTES / 2)).isEqualTo((byte) letter);
        for (RecordBatch batch : RecordBatches.in(batches)) {
            assertThat(batch.computeCrc()).isEqualTo(batch.crc());
        }
    }

    private static double lentBytes() {
        return metric("gq_fetch_buffer_bytes");
    }

    private static double openFiles() {
        return metric("gq_fetch_open_files");
    }

    private static double metric(String name) {
        return broker.metric(name).orElseThrow();
    }

    private static RecordRequests create(String name, int partitions, char letter) {
        Uuid id = get(admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .topicId(name));
        produce(name, partitions, letter);
        return new RecordRequests(name, id);
    }

    private static void produce(String topic, int partitions, char letter) {
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            for (int partition = 0; partition < partitions; partition++) {
                get(producer.send(new ProducerRecord<>(
                        topic, partition, null, String.valueOf(letter).repeat(RECORD_BYTES))));
            }
        }
    }
}
