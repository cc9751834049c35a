package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Classic groups whose members use the standard format of subscriptions and assignments. */
class ClassicConsumersTest {

    private static final GroupService.Consumer CLIENT = new GroupService.Consumer("app", "host", "");
    private static final TopicId LOGS = SimulatedShard.topicId("logs");

    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);

    @BeforeEach
    void createTopic() {
        shard.topic("logs", 2);
    }

    @Test
    void shouldRebalanceOnStaticRestartOnlyIfTheTopicsChanged() {
        int generation = join(request("", "pod", "logs", 7)).generation();

        assertThat(join(request("", "pod", "logs", -1)).generation()).isEqualTo(generation);
        assertThat(join(request("", "pod", "other", -1)).generation()).isGreaterThan(generation);
    }

    @Test
    void shouldReplaceTheOnlyMemberAfterItsSessionInsteadOfItsRebalanceTimeout() {
        Join usual = request("", "", "logs", -1);
        Join patient =
                new Join("g", "", "", CLIENT, usual.session(), Duration.ofMinutes(5), "consumer", usual.protocols());
        Membership crashed = join(patient);

        CompletableFuture<ClassicGroupService.Joined> restarted = shard.leader().join(patient);
        shard.scheduler.advance(usual.session().plusSeconds(2));

        assertThat(restarted).isCompleted();
        assertThat(restarted.join().generation()).isGreaterThan(crashed.generation());
    }

    @Test
    void shouldAcceptOnlyCurrentAndReservedMemberIds() {
        Join anonymous = request("", "", "logs", -1);
        String evicted = shard.leader().reserveMemberId(anonymous);
        IntStream.range(0, MemberIds.RESERVED_MAX).forEach(i -> shard.leader().reserveMemberId(anonymous));
        String id = shard.leader().reserveMemberId(anonymous);

        assertFails(ErrorCode.UNKNOWN_MEMBER, () -> join(request(evicted, "", "logs", -1)));
        assertThat(join(request(id, "", "logs", -1)).member()).isEqualTo(id).startsWith("app-");

        shard.scheduler.advance(Duration.ofMinutes(1));
        assertFails(ErrorCode.UNKNOWN_MEMBER, () -> join(request(id, "", "logs", 1)));
    }

    @Test
    void shouldRejectAnotherProtocolBeforeJoinAndInSync() {
        Membership member = join(request("", "", "logs", -1));
        Join consumer = request("", "", "logs", -1);
        Join worker = new Join(
                "g", "", "", CLIENT, consumer.session(), consumer.rebalance(), "connect", consumer.protocols());

        assertFails(ErrorCode.PROTOCOL_MISMATCH, () -> shard.leader().reserveMemberId(worker));
        assertFails(
                ErrorCode.PROTOCOL_MISMATCH, () -> shard.await(shard.leader().sync(member, "", "sticky", Map.of())));
        assertThat(shard.leader().sync(member, "consumer", "range", Map.of())).isCompleted();
    }

    @Test
    void shouldRemoveStaticMemberByInstanceId() {
        join(request("", "pod", "logs", -1));

        assertFails(ErrorCode.MEMBER_FENCED, () -> shard.await(shard.leader().leave("g", "other", "pod")));
        assertFails(ErrorCode.UNKNOWN_MEMBER, () -> shard.await(shard.leader().leave("g", "", "other")));
        shard.await(shard.leader().leave("g", "", "pod"));

        assertThat(shard.leader().views(group -> true))
                .extracting(GroupView::state)
                .containsExactly(GroupView.State.EMPTY);
    }

    @Test
    void shouldDescribeOnlyAssignedPartitionsThatExist() {
        join(request("", "", "logs", -1));

        GroupService.Member member =
                shard.await(shard.leader().describe("g")).members().get(0);

        assertThat(member.subscription().topics()).containsExactly("logs");
        assertThat(member.partitions())
                .extracting(GroupService.MemberPartition::partition)
                .containsExactly(1);
        assertThat(shard.await(shard.leader().view("g")).assignor()).isEqualTo("range");
    }

    @Test
    void shouldDeleteOffsetsOfUnsubscribedAndDeletedTopics() {
        shard.topic("old", 1);
        shard.topic("deleted", 1);
        Membership member = join(request("", "", "logs", -1));
        shard.await(shard.leader()
                .commit(member, List.of(offset("logs", 0, ""), offset("old", 0, ""), offset("deleted", 0, ""))));

        Set<TopicId> skipped = shard.await(shard.leader()
                .deleteOffsets(
                        "g",
                        List.of(
                                new GroupService.Partitions(LOGS, List.of(0)),
                                new GroupService.Partitions(SimulatedShard.topicId("old"), List.of(0)))));
        shard.deleteTopic("deleted");
        shard.scheduler.advance(Duration.ofSeconds(2));

        assertThat(skipped).containsExactly(LOGS);
        assertThat(Descriptions.offsets(shard.replayed().group("g").orElseThrow()))
                .containsExactly(offset("logs", 0, ""));
    }

    @Test
    void shouldKeepRecordsSmallWhenEveryOffsetHasTheLargestMetadata() {
        List<GroupService.Offset> offsets = IntStream.range(0, 1_000)
                .mapToObj(partition -> offset("logs", partition, "m".repeat(GroupService.METADATA_MAX)))
                .toList();
        Membership outsider = new Membership("g", "", "", -1);
        assertFails(
                ErrorCode.MESSAGE_TOO_LARGE, () -> shard.await(shard.leader().commit(outsider, offsets)));
        for (int from = 0; from < offsets.size(); from += 100) {
            shard.await(shard.leader().commit(outsider, offsets.subList(from, from + 100)));
        }

        GroupMachine restored = new GroupMachine();
        GroupSnapshot.write(shard.leader().machine(), command -> {
            assertThat(command.build().getSerializedSize()).isLessThan(300 << 10);
            restored.apply(
                    restored.lastOffset() + 1, command.build().toByteString().asReadOnlyByteBuffer());
        });
        assertThat(Descriptions.offsets(restored.group("g").orElseThrow())).isEqualTo(offsets);
    }

    private static GroupService.Offset offset(String topic, int partition, String metadata) {
        return new GroupService.Offset(SimulatedShard.topicId(topic), topic, partition, 5, metadata);
    }

    private Membership join(Join join) {
        CompletableFuture<ClassicGroupService.Joined> joining = shard.leader().join(join);
        shard.scheduler.advance(Duration.ofSeconds(1));
        ClassicGroupService.Joined joined = shard.await(joining);
        Membership member = new Membership("g", joined.member(), join.instance(), joined.generation());
        ByteBuffer assignment =
                oneTopic("logs").putInt(3).putInt(-1).putInt(1).putInt(99).flip();
        shard.await(shard.leader().sync(member, "", "", Map.of(joined.member(), assignment)));
        return member;
    }

    private static Join request(String member, String instance, String topic, int lastGeneration) {
        ByteBuffer subscription =
                oneTopic(topic).putInt(-1).putInt(0).putInt(lastGeneration).flip();
        return new Join(
                "g",
                member,
                instance,
                CLIENT,
                SimulatedClassicMember.SESSION,
                SimulatedClassicMember.REBALANCE,
                "consumer",
                List.of(new ClassicGroupService.Protocol("range", subscription)));
    }

    private static ByteBuffer oneTopic(String topic) {
        return ByteBuffer.allocate(64)
                .putShort((short) 2)
                .putInt(1)
                .putShort((short) topic.length())
                .put(topic.getBytes(StandardCharsets.UTF_8));
    }
}
