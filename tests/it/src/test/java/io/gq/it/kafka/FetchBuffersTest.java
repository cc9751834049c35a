package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
        await().until(() -> lentBytes() == 0);
        assertThat(broker.liveObjects()).containsKey("io.netty.util.ResourceLeakDetector$DefaultResourceLeak");
        readOtherTopic();
        assertThat(broker.output()).doesNotContain("LEAK:");
    }

    @Test
    void shouldKeepTheResponseOfAStalledConsumerIntactWhileItsTopicIsDeleted() {
        RecordRequests topic = create("stalled", PARTITIONS, 's');
        try (RawKafkaClient stalled = stall(topic)) {
            get(admin.deleteTopics(List.of("stalled")).all());
            IntStream.range(0, 20).forEach(i -> readOtherTopic());

            List<PartitionData> partitions =
                    stalled.receive(FetchResponseData.class).responses().get(0).partitions();
            assertThat(partitions).hasSize(PARTITIONS).allSatisfy(partition -> assertHolds(partition, 's'));
        }
    }

    @Test
    void shouldReleaseTheResponseOfAConsumerThatDisconnects() {
        stall(create("disconnected", PARTITIONS, 'd')).close();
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
    private static RawKafkaClient stall(RecordRequests topic) {
        RawKafkaClient client = new RawKafkaClient(broker.kafkaAddress());
        client.send(topic.fetch(new long[PARTITIONS]), 12);
        await().during(Duration.ofMillis(300)).until(() -> lentBytes() > PARTITIONS * RECORD_BYTES);
        return client;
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
        return broker.metric("gq_fetch_buffer_bytes").orElseThrow();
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
