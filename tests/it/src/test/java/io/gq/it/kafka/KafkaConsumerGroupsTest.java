package io.gq.it.kafka;

import static io.gq.it.kafka.GroupClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.consumer.CommittedOffset;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.it.kafka.GroupClients.Member;
import io.gq.it.kafka.GroupClients.Protocol;
import io.gq.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kafka's Java consumer and admin client, with each group protocol. */
@Tag("node")
@ExtendWith(KafkaTestBroker.class)
class KafkaConsumerGroupsTest {

    private final Admin admin = KafkaTestBroker.admin();
    private final GroupClients clients = GroupClients.onNewTopic(2);
    private final String group = clients.group;

    @BeforeEach
    void shortenHeartbeats() throws Exception {
        clients.configure(admin, Map.of("consumer.heartbeat.interval.ms", "100"));
    }

    @AfterEach
    void close() {
        clients.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadEachRecordOnceWhileMembersJoinAndLeave(Protocol protocol) throws Exception {
        Member first = clients.join(protocol);
        clients.produceAndRead(10);

        Member second = clients.join(protocol, Map.of("client.id", "second"));
        clients.awaitBalanced();
        clients.produceAndRead(10);
        assertThat(first.revoked).hasSize(protocol == Protocol.EAGER ? 2 : 1);

        first.close();
        clients.produceAndRead(10);
        second.consumer.commitSync();
        clients.produce(6);

        assertThat(describe().type()).isEqualTo(protocol == Protocol.CONSUMER ? GroupType.CONSUMER : GroupType.CLASSIC);
        assertThat(describe().members())
                .singleElement()
                .satisfies(member ->
                        assertThat(member.assignment().topicPartitions()).isEqualTo(second.consumer.assignment()));
        assertThat(Tool.GQ_ADMIN
                        .run("describe-group", group, "--bootstrap", KafkaTestBroker.grpcAddress())
                        .out())
                .containsPattern(" 0 +15 +18 +3 .* second ")
                .containsPattern(" 1 +15 +18 +3 .* second ");
    }

    @ParameterizedTest
    @EnumSource(names = {"EAGER", "CONSUMER"})
    void shouldRestartStaticMemberWithoutRebalance(Protocol protocol) throws Exception {
        Map<String, Object> instance = Map.of("group.instance.id", "pod-0");
        Member before = clients.join(protocol, instance);
        clients.awaitBalanced();
        Member other = clients.join(protocol);
        clients.awaitBalanced();
        clients.produceAndRead(4);
        Set<TopicPartition> assigned = Set.copyOf(before.consumer.assignment());

        before.close();
        Member after = clients.join(protocol, instance);
        clients.produceAndRead(4);
        assertThat(after.consumer.assignment()).isEqualTo(assigned);
        assertThat(other.revoked).isEmpty();

        after.close();
        admin.removeMembersFromConsumerGroup(
                        group, new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("pod-0"))))
                .all()
                .get();
        clients.produceAndRead(4);
    }

    @Test
    @Tag("long")
    void shouldReadEachRecordOnceWhenRebalancesOverlap() throws Exception {
        RandomGenerator random = Seeds.of(848).random();
        try (GroupClients churning = GroupClients.onNewTopic(12)) {
            churning.configure(admin, Map.of("consumer.heartbeat.interval.ms", "100"));
            List<Member> members = new ArrayList<>();
            for (int step = 0; step < 60 || members.size() != 3; step++) {
                if (members.size() < 1 + random.nextInt(6)) {
                    members.add(churning.join(Protocol.CONSUMER));
                } else {
                    members.remove(random.nextInt(members.size())).close();
                }
                churning.produce(12);
                AtomicInteger polls = new AtomicInteger(random.nextInt(5));
                churning.pollUntil(() -> polls.decrementAndGet() < 0);
            }

            churning.awaitBalanced();
            churning.produceAndRead(12);
        }
    }

    @Test
    void shouldAssignNewTopicsThatMatchTheRegularExpression() throws Exception {
        Member member = clients.unsubscribed(Protocol.CONSUMER);
        member.consumer.subscribe(new SubscriptionPattern(clients.topic + "(-later)?"));
        clients.produceAndRead(2);

        admin.createTopics(List.of(new NewTopic(clients.topic + "-later", 1, (short) 1)))
                .all()
                .get();

        clients.pollUntil(() -> member.consumer.assignment().contains(new TopicPartition(clients.topic + "-later", 0)));
    }

    @Test
    void shouldRejectOtherProtocolsUntilTheGroupIsEmpty() throws Exception {
        Member classic = clients.join(Protocol.EAGER);
        clients.produceAndRead(2);
        Member rejected = clients.join(Protocol.CONSUMER);
        assertThatThrownBy(() -> clients.pollUntil(() -> false)).hasMessageContaining("must use the same protocol");
        assertThatThrownBy(() -> GroupClients.acquire(clients.share())).hasMessageContaining("not a share group");
        rejected.close();
        classic.close();

        clients.join(Protocol.CONSUMER);
        clients.produceAndRead(2);
        clients.join(Protocol.EAGER);
        assertThatThrownBy(() -> clients.pollUntil(() -> false)).isInstanceOf(InconsistentGroupProtocolException.class);
    }

    @Test
    void shouldHaveTheSameOffsetsThroughBothProtocols() throws Exception {
        clients.produce(20);
        try (GqClient gq = GqClient.connect(KafkaTestBroker.grpcAddress())) {
            admin.alterConsumerGroupOffsets(group, Map.of(clients.partition(0), new OffsetAndMetadata(3, "größe ✓")))
                    .all()
                    .get();
            assertThat(gq.groups().committed(group).values()).containsExactly(new CommittedOffset(3, "größe ✓"));

            gq.groups()
                    .setCommitted(
                            group,
                            Map.of(new io.gq.core.TopicPartition(clients.topic, 1), new CommittedOffset(7, "native")));
            admin.deleteConsumerGroupOffsets(group, Set.of(clients.partition(0)))
                    .all()
                    .get();
            assertThat(committed()).isEqualTo(Map.of(clients.partition(1), new OffsetAndMetadata(7, "native")));
        }

        admin.deleteTopics(List.of(clients.topic)).all().get();
        admin.createTopics(List.of(new NewTopic(clients.topic, 2, (short) 1)))
                .all()
                .get();
        assertThat(committed()).as("offsets of a recreated topic").isEmpty();
    }

    @Test
    void shouldResumeFromCommittedOffsetsWhoseLeaderEpochIsOwnOrForeign() throws Exception {
        clients.produce(2);
        TopicPartition own = clients.partition(0);
        TopicPartition foreign = clients.partition(1);
        Optional<Integer> epoch = admin.listOffsets(Map.of(own, OffsetSpec.latest()))
                .partitionResult(own)
                .get()
                .leaderEpoch();
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(
                                own,
                                new OffsetAndMetadata(1, epoch, ""),
                                foreign,
                                new OffsetAndMetadata(1, Optional.of(1_000), "")))
                .all()
                .get();

        assertThat(committed().get(own).leaderEpoch()).isPresent().isEqualTo(epoch);
        assertThat(committed().get(foreign).leaderEpoch()).isEmpty();
        Member member = clients.join(Protocol.EAGER);
        clients.produce(2);
        clients.pollUntil(() -> member.consumer.assignment().size() == 2
                && member.consumer.position(own) == 2
                && member.consumer.position(foreign) == 2);
    }

    @Test
    void shouldNotRewindFromAnOffsetWithKafkasFirstLeaderEpoch() throws Exception {
        clients.produce(2);
        TopicPartition partition = clients.partition(0);
        var imported = new OffsetAndMetadata(1, Optional.of(0), "");
        admin.alterConsumerGroupOffsets(group, Map.of(partition, imported))
                .all()
                .get();

        assertThat(committed()).containsEntry(partition, imported);
        clients.join(Protocol.EAGER);
        clients.produce(2);
        clients.pollUntil(() -> clients.read.contains("2"));
        assertThat(clients.read).doesNotContain("0");
    }

    @Test
    void shouldProtectTheOffsetsOfAnActiveGroup() throws Exception {
        Member member = clients.join(Protocol.CONSUMER);
        clients.produceAndRead(2);
        TopicPartition partition = clients.partition(0);

        assertThatThrownBy(() ->
                        member.consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1, "x".repeat(4097)))))
                .isInstanceOf(OffsetMetadataTooLarge.class);
        assertThatThrownBy(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(0)))
                        .all()::get)
                .hasCauseInstanceOf(UnknownMemberIdException.class);
        assertThatThrownBy(admin.deleteConsumerGroupOffsets(group, Set.of(partition))
                        .all()::get)
                .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        assertThatThrownBy(admin.deleteConsumerGroups(List.of(group)).all()::get)
                .hasCauseInstanceOf(GroupNotEmptyException.class);

        member.close();
        admin.deleteConsumerGroups(List.of(group)).all().get();
        assertThatThrownBy(this::describe).hasCauseInstanceOf(GroupIdNotFoundException.class);
        assertThat(committed()).isEmpty();
    }

    @Test
    void shouldKeepMemberWhoseConnectionClosesDuringItsJoin() throws Exception {
        try (RawKafkaClient staying = new RawKafkaClient(KafkaTestBroker.address())) {
            String id = GroupSamples.newGroup(staying);
            var joined = staying.call(GroupSamples.joinRequest(id, ""), 3, JoinGroupResponseData.class);
            var heartbeat = new HeartbeatRequestData()
                    .setGroupId(id)
                    .setMemberId(joined.memberId())
                    .setGenerationId(joined.generationId());
            try (RawKafkaClient closing = new RawKafkaClient(KafkaTestBroker.address())) {
                closing.send(GroupSamples.joinRequest(id, "").setGroupInstanceId("pod-0"), 9);
                until(() ->
                        staying.call(heartbeat, 4, HeartbeatResponseData.class).errorCode()
                                == Errors.REBALANCE_IN_PROGRESS.code());
            }
            clients.produce(1); // gives the broker time to notice the disconnect

            assertThat(staying.call(GroupSamples.joinRequest(id, joined.memberId()), 9, JoinGroupResponseData.class)
                            .members())
                    .hasSize(2);
        }
    }

    @Test
    void shouldKeepRestartedStaticLeaderFromAssigning() {
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            var join =
                    GroupSamples.joinRequest(GroupSamples.newGroup(client), "").setGroupInstanceId("pod-0");
            var first = client.call(join, 5, JoinGroupResponseData.class);
            var sync = new SyncGroupRequestData()
                    .setGroupId(join.groupId())
                    .setMemberId(first.memberId())
                    .setGenerationId(first.generationId());
            assertThat(client.call(sync, 3, SyncGroupResponseData.class).errorCode())
                    .isZero();

            var restarted = client.call(join, 5, JoinGroupResponseData.class);

            assertThat(restarted.leader()).isEqualTo(first.memberId()).isNotEqualTo(restarted.memberId());
            assertThat(restarted.members()).isEmpty();
            assertThat(client.call(join, 9, JoinGroupResponseData.class).skipAssignment())
                    .isTrue();
        }
    }

    private ConsumerGroupDescription describe() throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .describedGroups()
                .get(group)
                .get();
    }

    private Map<TopicPartition, OffsetAndMetadata> committed() throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }
}
