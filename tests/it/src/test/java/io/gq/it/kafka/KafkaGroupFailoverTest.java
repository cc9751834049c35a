package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.CoordinatorTopic;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import io.gq.it.kafka.GroupClients.Member;
import io.gq.it.kafka.GroupClients.Protocol;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kafka's Java consumers while their coordinator is killed. */
@Tag("cluster")
@Tag("long")
class KafkaGroupFailoverTest {

    private static final int PARTITIONS = 6;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("kafka-group-failover")
                .profile(Profile.SHIPPED)
                .nodes(3)
                .kafka()
                .set("groups.shards", "2")
                .start();
    }

    @BeforeEach
    void restartKilledBroker() {
        cluster.brokers().stream().filter(broker -> !broker.alive()).forEach(FixtureBroker::start);
        cluster.awaitReady();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"EAGER", "CONSUMER"})
    void shouldKeepAssignmentsAndOffsets(Protocol protocol) throws Exception {
        try (GroupClients clients = clients("failover-" + protocol)) {
            Member first = clients.join(protocol);
            Member second = clients.join(protocol);
            clients.awaitBalanced();
            clients.produceAndRead(60);
            first.consumer.commitSync();
            first.revoked.clear();
            second.revoked.clear();

            coordinator(clients).kill();

            assertThat(first.consumer.committed(first.consumer.assignment()).values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(10L, 10L, 10L);
            clients.produceAndRead(60);
            first.consumer.commitSync();
            second.consumer.commitSync();
            assertThat(first.revoked).isEmpty();
            assertThat(second.revoked).isEmpty();

            clients.join(protocol);
            clients.awaitBalanced();
            clients.produceAndRead(60);
        }
    }

    @Test
    void shouldNotRedeliverAcceptedShareRecords() throws Exception {
        try (GroupClients clients = clients("failover-share");
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            clients.configure(admin, Map.of("share.auto.offset.reset", "earliest"));
            clients.produce(60);
            var consumer = clients.share();
            clients.acceptUntil(consumer, () -> clients.read.containsAll(clients.written));

            coordinator(clients).kill();
            clients.produce(60);
            clients.acceptUntil(consumer, () -> clients.read.containsAll(clients.written));

            assertThat(clients.read).containsExactlyInAnyOrderElementsOf(clients.written);
            assertThat(admin.listShareGroupOffsets(Map.of(clients.group, new ListShareGroupOffsetsSpec()))
                            .all()
                            .get()
                            .get(clients.group)
                            .values())
                    .extracting(SharePartitionOffsetInfo::startOffset)
                    .hasSize(PARTITIONS)
                    .containsOnly(20L);
            clients.acceptUntil(
                    consumer,
                    () -> admin.describeShareGroups(List.of(clients.group))
                                    .all()
                                    .get()
                                    .get(clients.group)
                                    .members()
                                    .size()
                            == 1);
        }
    }

    private static GroupClients clients(String topic) {
        new Topics(cluster).create(topic, PARTITIONS, 3);
        return new GroupClients(cluster.kafkaBootstrap(), topic, PARTITIONS);
    }

    private static FixtureBroker coordinator(GroupClients clients) {
        Topics topics = new Topics(cluster);
        int shards = topics.info(CoordinatorTopic.NAME).getPartitionsCount();
        return topics.leader(CoordinatorTopic.NAME, CoordinatorTopic.shardOf(clients.group, shards));
    }
}
