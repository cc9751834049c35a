package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawKafkaClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Broker 1 leads in rack a, and broker 3 follows in rack c. Broker 2, in rack b, has follower reads turned off, so its heartbeats are
 * those of the previous release. tests/kafka/check-zones.sh has the faults under running consumers.
 */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaFollowerFetchTest {
    private static final String PASSWORD = "the password of the zones";
    private static final int VERSION = 16;
    private static final int LONG_POLL_MS = 600_000;
    private static final int LAST = Order.DEFAULT + 1;

    private static ClusterFixture cluster;
    private static FixtureBroker leader;
    private static FixtureBroker follower;
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        start(Profile.EMBEDDED);
    }

    private static void start(Profile profile) throws IOException {
        cluster = ClusterFixture.named("kafka-follower-fetch-" + profile.name().toLowerCase(Locale.ROOT))
                .profile(profile)
                .kafka()
                .set("balance.enabled", "true") // broker 1 must lead, even if it misses a first election
                .set("balance.delay", "2s")
                .set("fetch.follower_warmup", "0s")
                .set("fetch.wait_max", "10m") // longer than a test may take
                .build();
        Path password = Files.writeString(cluster.dir().resolve("password"), PASSWORD);
        cluster.brokers().forEach(broker -> broker.set("security.admin_password_file", password.toString()));
        leader = cluster.node(1);
        follower = cluster.node(3);
        leader.set("rack", "a");
        cluster.node(2).set("rack", "b");
        cluster.node(2).set("fetch.follower_reads", "false");
        follower.set("rack", "c");
        cluster.startAll();
        Map<String, Object> login = cluster.kafkaConfig(); // quotas need one in every mode
        login.put("security.protocol", "SASL_PLAINTEXT");
        login.put("sasl.mechanism", "PLAIN");
        login.put(
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=\"admin\" password=\"" + PASSWORD + "\";");
        admin = Admin.create(login);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldRedirectToTheFollowerWithoutWaitingForRecords() {
        RecordRequests topic = topic("redirected", "one");

        eventually(() -> {
            PartitionData redirect = fetch(leader, longPoll(topic.fetch(1)).setRackId("c"));
            assertThat(redirect.preferredReadReplica()).isEqualTo(3);
            assertThat(redirect.highWatermark()).isEqualTo(1);

            assertThat(fetch(leader, topic.fetch(0).setRackId("c")).records().sizeInBytes())
                    .isZero();
            assertServes(follower, topic.fetch(0).setRackId("c"));
        });
    }

    @Test
    void shouldServeAllOtherConsumersOnTheLeaderAlone() {
        RecordRequests topic = topic("kept", "one");

        for (String rack : List.of("", "a", "b", "elsewhere", "x".repeat(30_000))) {
            eventually(() -> {
                assertServes(leader, topic.fetch(0).setRackId(rack));
                for (FixtureBroker other : List.of(cluster.node(2), follower)) {
                    PartitionData rejected = fetch(other, topic.fetch(0).setRackId(rack));
                    assertThat(error(rejected)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                    assertThat(rejected.currentLeader().leaderId()).isEqualTo(1);
                }
            });
        }
    }

    @Test
    void shouldServeLedAndFollowedPartitionsInOneFetch() {
        Uuid id = get(admin.createTopics(
                        List.of(new NewTopic("mixed", Map.of(0, List.of(1, 3), 1, List.of(3, 1), 2, List.of(1, 2)))))
                .topicId("mixed"));
        FetchRequestData all = new RecordRequests("mixed", id).fetch(0, 0, 0).setRackId("c");

        eventually(() -> assertThat(call(follower, all).responses().get(0).partitions())
                .extracting(KafkaFollowerFetchTest::error)
                .containsExactly(Errors.NONE, Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER));
    }

    @Test
    void shouldCheckTheLeaderEpochOnTheFollower() {
        FetchRequestData request = topic("fenced", "one").fetch(0).setRackId("c");

        request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(0);
        eventually(() -> assertThat(error(fetch(follower, request))).isEqualTo(Errors.FENCED_LEADER_EPOCH));
        request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(1_000);
        eventually(() -> assertThat(error(fetch(follower, request))).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH));
    }

    @Test
    void shouldNameTheLeaderAsPreferredReplicaOnceTheFollowersReplicaIsRemoved() {
        RecordRequests topic = topic("removed", "one");
        try (var consumer = TextClients.consumer(cluster.kafkaBootstrap(), "removed", Map.of("client.rack", "c"))) {
            assertThat(TextClients.readTo(consumer, 1)).hasSize(1);
            get(admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("removed", 0), Optional.of(new NewPartitionReassignment(List.of(1)))))
                    .all());

            eventually(() -> {
                int epoch = fetch(follower, topic.fetch(1)).currentLeader().leaderEpoch();
                assertThat(epoch).isPositive();
                for (int version : List.of(11, VERSION)) {
                    try (RawKafkaClient client = new RawKafkaClient(follower.kafkaAddress())) {
                        assertSentToTheLeader(
                                only(client.call(inRackC(topic, epoch), version, FetchResponseData.class)));
                    }
                }
                // These consumers must refresh their metadata, which librdkafka omits after a redirect.
                assertThat(fetch(follower, inRackC(topic, epoch - 1)).preferredReadReplica())
                        .isEqualTo(-1);
                assertThat(fetch(follower, inRackC(topic, epoch).setRackId("")).preferredReadReplica())
                        .isEqualTo(-1);
            });
            produce("removed", "two");
            assertThat(TextClients.readTo(consumer, 2))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("two");
        }
    }

    @Test
    void shouldIncludeTheRackInLeaderHints() {
        RecordRequests topic = topic("hinted", "one");

        eventually(() -> {
            try (RawKafkaClient client = new RawKafkaClient(follower.kafkaAddress())) {
                var produce = topic.produce(0, RecordRequests.batch(1).build());
                assertThat(client.call(produce, 12, ProduceResponseData.class).nodeEndpoints())
                        .extracting(ProduceResponseData.NodeEndpoint::rack)
                        .containsExactly("a");
            }
            assertThat(call(follower, topic.fetch(0)).nodeEndpoints())
                    .extracting(FetchResponseData.NodeEndpoint::rack)
                    .containsExactly("a");
        });
    }

    @Test
    void shouldWaitForAnOffsetThatTheFollowerHasNotApplied() {
        RecordRequests topic = topic("ahead", "one");

        assertThat(error(fetch(follower, topic.fetch(2).setRackId("c")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        eventually(() -> {
            long ahead = fetch(leader, topic.fetch(0)).highWatermark() + 1;
            try (RawKafkaClient consumer = new RawKafkaClient(follower.kafkaAddress())) {
                consumer.send(longPoll(topic.fetch(ahead)).setRackId("c"), VERSION);
                produce("ahead", "skipped", "awaited");
                assertThat(offsets(only(consumer.receive(FetchResponseData.class))))
                        .containsExactly(ahead);
            }
        });
    }

    @Test
    void shouldReportAnOffsetOutOfRangeInsteadOfRedirecting() {
        RecordRequests topic = topic("range", "one", "two");
        get(admin.deleteRecords(Map.of(new TopicPartition("range", 0), RecordsToDelete.beforeOffset(1)))
                .all());

        for (long offset : List.of(0L, 100L)) {
            eventually(() -> {
                PartitionData rejected = fetch(leader, topic.fetch(offset).setRackId("c"));
                assertThat(error(rejected)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
                assertThat(rejected.preferredReadReplica()).isEqualTo(-1);
            });
        }
    }

    @Test
    void shouldReadOnlyCommittedTransactionsOnTheFollower() {
        RecordRequests topic = topic("transactions");
        FetchRequestData committed = topic.fetch(0).setRackId("c").setIsolationLevel((byte) 1);
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", "zones"))) {
            producer.initTransactions();
            producer.beginTransaction();
            get(producer.send(TextClients.record("transactions", "aborted")));
            producer.abortTransaction();
            producer.beginTransaction();
            get(producer.send(TextClients.record("transactions", "open")));

            eventually(() -> {
                PartitionData open = fetch(follower, committed);
                assertThat(open.highWatermark()).isEqualTo(3);
                assertThat(open.lastStableOffset()).isEqualTo(2);
                assertThat(offsets(open)).isEmpty();
                assertThat(offsets(fetch(follower, topic.fetch(0).setRackId("c"))))
                        .containsExactly(0L, 2L);
            });
            producer.commitTransaction();
        }

        eventually(() -> assertThat(offsets(fetch(follower, committed))).containsExactly(2L));
    }

    @Test
    void shouldDeliverADelayedRecordFromTheFollowerWhenItIsDue() {
        RecordRequests topic = topic("delays");
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of());
                var consumer = TextClients.consumer(cluster.kafkaBootstrap(), "delays", Map.of("client.rack", "c"))) {
            get(producer.send(TextClients.record("delays", "tomorrow", "gq-deliver-after", "86400000")));
            get(producer.send(TextClients.record("delays", "soon", "gq-deliver-after", "500")));

            assertThat(TextClients.readTo(consumer, 3))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("soon");
        }
        eventually(() -> assertThat(offsets(fetch(follower, topic.fetch(0).setRackId("c"))))
                .containsExactly(2L));
    }

    @Test
    void shouldCountBytesByWhetherTheConsumersRackMatches() {
        RecordRequests topic = topic("counted", "one");

        assertCounted(follower, topic.fetch(0).setRackId("c"), "same");
        assertCounted(leader, topic.fetch(0).setRackId("a"), "same");
        assertCounted(leader, topic.fetch(0).setRackId("b"), "other");
        assertCounted(leader, topic.fetch(0), "unknown");
    }

    @Test
    void shouldApplyTheConsumersQuotaOnTheFollower() {
        RecordRequests topic = topic("limited", "x".repeat(200_000));
        setQuota(100_000.0);
        try {
            eventually(() -> assertThat(
                            call(follower, topic.fetch(0).setRackId("c")).throttleTimeMs())
                    .isPositive());
        } finally {
            setQuota(null);
        }
    }

    /** Only this test needs processes and failure detection, so it replaces the cluster. */
    @Test
    @Order(LAST)
    void shouldSendConsumersBackToTheLeaderWhenTheFollowerIsCutOff() throws IOException {
        stop();
        start(Profile.SHIPPED);
        RecordRequests topic = topic("idle", "one");
        MetadataRequestData metadata =
                new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("idle")));
        try (RawKafkaClient consumer = new RawKafkaClient(follower.kafkaAddress())) {
            consumer.send(longPoll(topic.fetch(1)).setRackId("c"), VERSION);
            leader.pause();
            cluster.node(2).pause();

            assertThat(error(only(consumer.receive(FetchResponseData.class)))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            eventually(
                    () -> assertSentToTheLeader(fetch(follower, topic.fetch(0).setRackId("c"))));

            eventually(KafkaFollowerFetchTest::assertDisconnectsWithoutACoordinator);
            try (RawKafkaClient withoutRack = new RawKafkaClient(follower.kafkaAddress())) {
                for (RawKafkaClient client : List.of(consumer, withoutRack)) {
                    MetadataResponseData refreshed = client.call(metadata, 12, MetadataResponseData.class);
                    assertThat(refreshed.brokers())
                            .extracting(MetadataResponseBroker::nodeId)
                            .containsExactly(1, 2, 3);
                    assertThat(refreshed
                                    .topics()
                                    .find("idle")
                                    .partitions()
                                    .get(0)
                                    .leaderId())
                            .isEqualTo(1);
                }
            }
        } finally {
            leader.resume();
            cluster.node(2).resume();
        }
        eventually(() -> assertServes(follower, topic.fetch(0).setRackId("c")));
    }

    private static FetchRequestData inRackC(RecordRequests topic, int leaderEpoch) {
        FetchRequestData request = topic.fetch(1).setRackId("c");
        request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(leaderEpoch);
        return request;
    }

    private static void assertSentToTheLeader(PartitionData rejected) {
        assertThat(error(rejected)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(rejected.preferredReadReplica()).isEqualTo(1);
    }

    private static void assertDisconnectsWithoutACoordinator() {
        FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKey("readers");
        try (RawKafkaClient client = new RawKafkaClient(follower.kafkaAddress())) {
            assertThat(client.call(request, 3, FindCoordinatorResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
            assertThatThrownBy(() -> client.call(request, 3, FindCoordinatorResponseData.class))
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    /** Creates a partition with one batch per value, and waits until its leader redirects to the follower. */
    private static RecordRequests topic(String name, String... values) {
        Uuid id = get(admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1, 2, 3)))))
                .topicId(name));
        produce(name, values);
        RecordRequests topic = new RecordRequests(name, id);
        eventually(() -> {
            PartitionData redirect = fetch(leader, topic.fetch(0).setRackId("c"));
            assertThat(error(redirect)).isEqualTo(Errors.NONE);
            assertThat(redirect.preferredReadReplica()).isEqualTo(3);
        });
        return topic;
    }

    private static void produce(String topic, String... values) {
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            for (String value : values) {
                get(producer.send(TextClients.record(topic, value)));
            }
        }
    }

    private static void setQuota(@Nullable Double bytesPerSecond) {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "raw"));
        var limit = new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond);
        get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(limit))))
                .all());
    }

    private static void assertServes(FixtureBroker broker, FetchRequestData request) {
        PartitionData served = fetch(broker, request);
        assertThat(error(served)).isEqualTo(Errors.NONE);
        assertThat(served.preferredReadReplica()).isEqualTo(-1);
        assertThat(offsets(served)).containsExactly(0L);
    }

    private static void assertCounted(FixtureBroker broker, FetchRequestData request, String match) {
        String sample = "gq_kafka_fetch_bytes_total{client_rack=\"" + match + "\"";
        eventually(() -> {
            double before = broker.metric(sample).orElseThrow();
            int bytes = fetch(broker, request).records().sizeInBytes();
            assertThat(bytes).isPositive();
            assertThat(broker.metric(sample)).contains(before + bytes);
        });
    }

    /** With the shipped settings, a busy machine causes elections, after which the preferred leader returns. */
    private static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }

    private static FetchRequestData longPoll(FetchRequestData request) {
        return request.setMinBytes(1).setMaxWaitMs(LONG_POLL_MS);
    }

    private static FetchResponseData call(FixtureBroker broker, FetchRequestData request) {
        try (RawKafkaClient client = new RawKafkaClient(broker.kafkaAddress())) {
            return client.call(request, VERSION, FetchResponseData.class);
        }
    }

    private static PartitionData fetch(FixtureBroker broker, FetchRequestData request) {
        return only(call(broker, request));
    }

    private static PartitionData only(FetchResponseData response) {
        return response.responses().get(0).partitions().get(0);
    }

    private static Errors error(PartitionData partition) {
        return Errors.forCode(partition.errorCode());
    }

    /** The first offset of each batch that is not a marker. */
    private static List<Long> offsets(PartitionData partition) {
        List<Long> offsets = new ArrayList<>();
        for (var batch : ((MemoryRecords) partition.records()).batches()) {
            if (!batch.isControlBatch()) {
                offsets.add(batch.baseOffset());
            }
        }
        return offsets;
    }
}
