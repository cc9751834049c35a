package io.gq.it.kafka;

import static io.gq.it.kafka.GroupClients.until;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawKafkaClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a schema registry such as Karapace needs from a broker, through Kafka's Java client. */
@Tag("node")
class KafkaSchemaRegistryTest {

    private static final String TOPIC = "_schemas";
    private static final String GROUP = "schema-registry";
    private static final String FIRST = "{\"host\":\"registry1\",\"port\":8085,\"master_eligibility\":true}";
    private static final String SECOND = "{\"host\":\"registry2\",\"port\":8085,\"master_eligibility\":true}";

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("schema-registry")
                .nodes(1)
                .kafka()
                .set("storage.cleanup_interval", "200ms")
                .set("groups.shards", "1")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldReadToTheLastOffsetAfterWeeksWithoutARegistration() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
            get(admin.createTopics(List.of(topic)).all());

            var described = get(admin.describeTopics(List.of(TOPIC)).allTopicNames());
            assertThat(described.get(TOPIC).partitions()).hasSize(1);
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            var settings = get(admin.describeConfigs(List.of(resource)).all());
            assertThat(settings.get(resource).get("cleanup.policy").value()).isEqualTo("compact");
        }
        write("schema-1", "a schema");
        write("config-a", "FULL");
        write("config-a", null);
        write("config-b", null);

        // The tombstone at offset 2 disappears only after its retention, which has then passed for the last one too.
        await().pollInSameThread().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            cluster.node(1).advance(Duration.ofDays(2));
            assertThat(readToTheEnd()).containsExactly("schema-1@0", "config-b@3");
        });
    }

    @Test
    void shouldElectAWriterInAGroupWithOpaqueMetadata() {
        try (RawKafkaClient first = new RawKafkaClient(cluster.kafkaBootstrap());
                RawKafkaClient second = new RawKafkaClient(cluster.kafkaBootstrap())) {
            String firstId = newMember(first, FIRST);
            JoinGroupResponseData alone = first.call(join(firstId, FIRST), 5, JoinGroupResponseData.class);
            assertThat(sync(first, alone, FIRST)).isEqualTo(FIRST);

            second.send(join(newMember(second, SECOND), SECOND), 5);
            until(() -> heartbeat(first, alone) == Errors.REBALANCE_IN_PROGRESS);
            JoinGroupResponseData leader = first.call(join(firstId, FIRST), 5, JoinGroupResponseData.class);
            JoinGroupResponseData follower = second.receive(JoinGroupResponseData.class);

            assertThat(follower.leader()).isEqualTo(firstId);
            assertThat(leader.members())
                    .map(member -> new String(member.metadata(), UTF_8))
                    .containsExactlyInAnyOrder(FIRST, SECOND);
            assertThat(sync(first, leader, SECOND)).isEqualTo(SECOND);
            assertThat(sync(second, follower, "")).isEqualTo(SECOND);
            assertThat(heartbeat(second, follower)).isEqualTo(Errors.NONE);
        }
    }

    private static void write(String key, @Nullable String value) {
        try (KafkaProducer<String, String> producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            get(producer.send(new ProducerRecord<>(TOPIC, key, value)));
        }
    }

    private static List<String> readToTheEnd() {
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        try (KafkaConsumer<String, String> consumer = TextClients.consumer(cluster.kafkaBootstrap(), TOPIC, Map.of())) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            assertThat(end).isEqualTo(4);
            return TextClients.readTo(consumer, end).stream()
                    .map(record -> record.key() + "@" + record.offset())
                    .toList();
        }
    }

    private static String newMember(RawKafkaClient client, String identity) {
        return await().pollInSameThread()
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> client.call(join("", identity), 5, JoinGroupResponseData.class),
                        response -> response.errorCode() == Errors.MEMBER_ID_REQUIRED.code())
                .memberId();
    }

    private static JoinGroupRequestData join(String member, String identity) {
        var request = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setSessionTimeoutMs(60_000)
                .setRebalanceTimeoutMs(60_000)
                .setProtocolType("sr");
        request.protocols().add(new JoinGroupRequestProtocol().setName("v0").setMetadata(identity.getBytes(UTF_8)));
        return request;
    }

    /** Returns the member's assignment. Only the leader knows the members, and notifies each of them of the writer. */
    private static String sync(RawKafkaClient client, JoinGroupResponseData joined, String writer) {
        var request = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setAssignments(joined.members().stream()
                        .map(member -> new SyncGroupRequestAssignment()
                                .setMemberId(member.memberId())
                                .setAssignment(writer.getBytes(UTF_8)))
                        .toList());
        return new String(client.call(request, 3, SyncGroupResponseData.class).assignment(), UTF_8);
    }

    private static Errors heartbeat(RawKafkaClient client, JoinGroupResponseData joined) {
        var request = new HeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
        return Errors.forCode(
                client.call(request, 3, HeartbeatResponseData.class).errorCode());
    }
}
