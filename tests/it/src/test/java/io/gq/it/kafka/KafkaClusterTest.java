package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static io.gq.it.kafka.RecordRequests.batch;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.group.GroupSummary;
import io.gq.core.CoordinatorTopic;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.it.cluster.Topics;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Kafka clients on three brokers. The last two tests kill them. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static ClusterFixture cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("kafka")
                .profile(Profile.PROCESSES)
                .kafka()
                .set("moves.bytes_per_second", "64KB")
                .start();
        admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldRedirectProducersAndConsumersToTheLeader() {
        Uuid id = get(admin.createTopics(List.of(new NewTopic("placed", Map.of(0, List.of(2)))))
                .topicId("placed"));
        RecordRequests topic = new RecordRequests("placed", id);
        try (RawKafkaClient other = new RawKafkaClient(cluster.node(3).kafkaAddress())) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                var produced = other.call(topic.produce(0, batch(1).build()), 13, ProduceResponseData.class);
                assertThat(RecordRequests.only(produced).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
                assertThat(RecordRequests.only(produced).currentLeader().leaderId())
                        .isEqualTo(2);
                assertThat(cluster.node(2).kafkaAddress())
                        .endsWith(":" + produced.nodeEndpoints().find(2).port());
            });
            var fetched = other.call(topic.fetch(0), 16, FetchResponseData.class);
            assertThat(fetched.responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .currentLeader()
                            .leaderId())
                    .isEqualTo(2);
            assertThat(cluster.node(2).kafkaAddress())
                    .endsWith(":" + fetched.nodeEndpoints().find(2).port());
        }
    }

    @Test
    void shouldListAGroupWhoseCoordinatorMovesBetweenTheRequestsToTwoBrokers() {
        new Topics(cluster).create("listed", 1, 3);
        get(admin.alterConsumerGroupOffsets("moving", Map.of(new TopicPartition("listed", 0), new OffsetAndMetadata(0)))
                .all());
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            assertThat(client.groups().list()).extracting(GroupSummary::group).containsOnlyOnce("moving");
            var shards = client.admin().topic(CoordinatorTopic.NAME).partitions();
            var shard = shards.get(CoordinatorTopic.shardOf("moving", shards.size()));
            int next = shard.leader() % 3 + 1;
            await().atMost(PATIENCE).until(() -> !listsGroup(next, "moving"));

            client.admin()
                    .transferLeader(new io.gq.core.TopicPartition(CoordinatorTopic.NAME, shard.partition()), next);

            assertThat(client.groups().list()).extracting(GroupSummary::group).containsOnlyOnce("moving");
            assertThat(get(admin.listGroups().all()))
                    .extracting(GroupListing::groupId)
                    .containsOnlyOnce("moving");
        }
    }

    private static boolean listsGroup(int node, String group) {
        try (RawKafkaClient client = new RawKafkaClient(cluster.node(node).kafkaAddress())) {
            return await()
                    .atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(
                            () -> client.call(new ListGroupsRequestData(), 5, ListGroupsResponseData.class),
                            response -> response.errorCode() != Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                    .groups()
                    .stream()
                    .anyMatch(listed -> listed.groupId().equals(group));
        }
    }

    @Test
    @Tag("long")
    void shouldReassignListAndCancel() {
        get(admin.createTopics(List.of(new NewTopic("moved", Map.of(0, List.of(1), 1, List.of(2)))))
                .all());
        TopicPartition slow = new TopicPartition("moved", 0);
        TopicPartition empty = new TopicPartition("moved", 1);
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            for (int i = 0; i < 10; i++) { // minutes of copying at the cluster's rate limit
                get(producer.send(TextClients.record("moved", "x".repeat(900_000))));
            }
        }
        var toThird = Optional.of(new NewPartitionReassignment(List.of(3)));
        get(admin.alterPartitionReassignments(Map.of(slow, toThird, empty, toThird))
                .all());

        var listed = get(admin.listPartitionReassignments(Set.of(slow)).reassignments());
        assertThat(listed).containsOnlyKeys(slow);
        assertThat(listed.get(slow).addingReplicas()).containsExactly(3);
        assertThat(listed.get(slow).removingReplicas()).containsExactly(1);
        get(admin.alterPartitionReassignments(Map.of(slow, Optional.empty())).all());

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(get(admin.listPartitionReassignments().reassignments())).isEmpty();
            assertThat(get(admin.describeTopics(List.of("moved")).allTopicNames())
                            .get("moved")
                            .partitions())
                    .flatExtracting(partition -> partition.replicas())
                    .extracting(Node::id)
                    .containsExactly(1, 3);
        });
    }

    @Test
    void shouldSpreadTheTopicsOfOneRequestOverTheBrokers() {
        // Broker 3 now has the least load, so each topic on its own would choose it.
        get(admin.createTopics(List.of(new NewTopic("ballast", Map.of(0, List.of(1, 2), 1, List.of(2, 1)))))
                .all());
        List<String> names = IntStream.range(0, 15).mapToObj(i -> "spread-" + i).toList();

        get(admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all());

        Map<Integer, Long> counts = await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> get(admin.describeTopics(names).allTopicNames()), Objects::nonNull)
                .values()
                .stream()
                .collect(groupingBy(
                        topic -> topic.partitions().get(0).replicas().get(0).id(), counting()));
        get(admin.deleteTopics(names).all());
        assertThat(counts).hasSizeGreaterThan(1);
    }

    @Test
    void shouldElectThePreferredLeader() {
        TopicPartition partition = new TopicPartition("elected", 0);
        get(admin.createTopics(List.of(new NewTopic("elected", Map.of(0, List.of(1, 2, 3)))))
                .all());
        try (GqClient gq = GqClient.connect(cluster.bootstrap())) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> gq.admin().transferLeader(new io.gq.core.TopicPartition("elected", 0), 2));

            // The broker that receives the request may not have learned of the transfer yet.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(get(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                                    .partitions()))
                            .containsEntry(partition, Optional.empty()));
        }
        await().atMost(PATIENCE)
                .until(() -> new Topics(cluster).leader("elected", 0).equals(cluster.node(1)));
    }

    @Test
    void shouldDescribeTheControllersQuorum() {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            var quorum = get(admin.describeMetadataQuorum().quorumInfo());
            assertThat(quorum.leaderId())
                    .isEqualTo(get(admin.describeCluster().controller()).id());
            assertThat(quorum.nodes()).containsOnlyKeys(1, 2, 3);
            assertThat(quorum.voters()).hasSize(3).allMatch(voter -> voter.logEndOffset() == quorum.highWatermark());
        });
    }

    @Test
    void shouldCreateNoTopicByDefaultAndCountRequests() {
        FixtureBroker broker = cluster.node(1);
        try (RawKafkaClient client = new RawKafkaClient(broker.kafkaAddress())) {
            var request = new MetadataRequestData()
                    .setTopics(List.of(new MetadataRequestTopic().setName("absent")))
                    .setAllowAutoTopicCreation(true);
            assertThat(client.call(request, 12, MetadataResponseData.class)
                            .topics()
                            .find("absent")
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(broker.metric("gq_kafka_connections").orElseThrow()).isPositive();
            assertThat(broker.metric("gq_kafka_request_seconds_count{api=\"Metadata\"")
                            .orElseThrow())
                    .isPositive();
            client.sendBytes(new byte[4]);
            assertThat(client.awaitClosed()).isTrue();
            assertThat(broker.metric("gq_kafka_invalid_requests_total")).hasValue(1.0);
        }
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE - 1)
    void shouldContinueAfterAFailoverButReportNoEndOffsetWithoutAQuorum() {
        Topics topics = new Topics(cluster);
        topics.create("orders", 1, 3);
        List<String> values =
                IntStream.range(0, 3000).mapToObj(Integer::toString).toList();
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("batch.size", 200));
                var consumer = TextClients.consumer(cluster.kafkaBootstrap(), "orders", Map.of())) {
            get(producer.send(TextClients.record("orders", "first")));
            assertThat(TextClients.readTo(consumer, 1)).hasSize(1);
            FixtureBroker leader = topics.leader("orders", 0);
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (String value : values) {
                sent.add(producer.send(TextClients.record("orders", value)));
                if (sent.size() == values.size() / 2) {
                    leader.kill();
                }
            }
            sent.forEach(KafkaTestBroker::get);
            assertThat(TextClients.readTo(consumer, 1L + values.size()))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(values);
        }

        FixtureBroker successor = topics.leader("orders", 0);
        RecordRequests orders = new RecordRequests("orders", Uuid.ZERO_UUID);
        try (RawKafkaClient client = new RawKafkaClient(successor.kafkaAddress())) {
            assertThat(orders.listOffset(client, 7, -1).offset()).isEqualTo(1L + values.size());
            cluster.brokers().stream()
                    .filter(broker -> broker.alive() && !broker.equals(successor))
                    .forEach(FixtureBroker::kill);
            assertThat(orders.listOffset(client, 7, -1).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
            assertThat(client.call(new ListGroupsRequestData(), 5, ListGroupsResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        }
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE)
    void shouldServeNoClientAfterARestartUntilItsMetadataIsCurrent() {
        cluster.killAll();
        FixtureBroker alone = cluster.node(1);
        alone.start();
        try (RawKafkaClient client = await().atMost(PATIENCE)
                .ignoreException(UncheckedIOException.class)
                .until(() -> new RawKafkaClient(alone.kafkaAddress()), Objects::nonNull)) {
            assertThat(client.awaitClosed()).isTrue();
        }
    }
}
