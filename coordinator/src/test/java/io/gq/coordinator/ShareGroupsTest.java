package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService.HeartbeatResult;
import io.gq.core.service.ShareGroupService;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupsTest {

    private static final List<String> TOPICS = List.of("logs");
    private static final GroupService.Consumer CLIENT = new GroupService.Consumer("app", "host", "");
    private static final TopicId LOGS = SimulatedShard.topicId("logs");

    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);

    @BeforeEach
    void createTopic() {
        shard.topic("logs", 2);
    }

    @Test
    void shouldAssignAllPartitionsOnceTheQueueExists() {
        HeartbeatResult joined = heartbeat("a", 0, TOPICS);
        assertThat(joined.assignment()).isEmpty();

        shard.shareQueues("g", "logs");
        HeartbeatResult assigned = heartbeat("a", joined.epoch(), null);

        assertThat(assigned.assignment()).containsExactly(new GroupService.Assigned(LOGS, "logs", 0, List.of(0, 1)));
        assertThat(heartbeat("a", joined.epoch(), null))
                .as("after a lost response")
                .isEqualTo(assigned);
        assertThat(heartbeat("a", assigned.epoch(), null).assignment()).isNull();
        assertFails(ErrorCode.STALE_MEMBER_EPOCH, () -> heartbeat("a", 99, null));
        assertThat(heartbeat("b", 0, TOPICS).assignment()).isEqualTo(assigned.assignment());
    }

    @Test
    void shouldLearnMembersAgainAfterFailover() {
        shard.shareQueues("g", "logs");
        HeartbeatResult before = heartbeat("a", 0, TOPICS);

        shard.changeLeader();

        assertFails(ErrorCode.UNKNOWN_MEMBER, () -> heartbeat("a", before.epoch(), null));
        assertThat(heartbeat("a", before.epoch(), TOPICS).assignment()).isEqualTo(before.assignment());
    }

    @Test
    void shouldBecomeEmptyWhenMembersLeaveOrExpire() {
        shard.shareQueues("g", "logs");
        heartbeat("a", 0, TOPICS);
        heartbeat("b", 0, TOPICS);

        heartbeat("a", -1, null);
        assertThat(shard.await(shard.leader().view("g")).members())
                .extracting(GroupView.Member::id)
                .containsExactly("b");
        assertFails(ErrorCode.GROUP_NOT_EMPTY, () -> shard.leader().shares().requireEmpty("g"));

        shard.scheduler.advance(Duration.ofMinutes(1));
        assertThat(shard.leader().views(group -> true))
                .extracting(GroupView::state)
                .containsExactly(GroupView.State.EMPTY);
    }

    @Test
    void shouldNotShareItsNameWithConsumerGroup() {
        Runnable commit = () -> shard.await(
                shard.leader().commit("g", "", 0, List.of(new GroupService.Offset(LOGS, "logs", 0, 1, ""))));
        heartbeat("a", 0, TOPICS);
        assertFails(ErrorCode.PROTOCOL_MISMATCH, commit);

        heartbeat("a", -1, null);
        commit.run();
        assertFails(ErrorCode.PROTOCOL_MISMATCH, () -> heartbeat("a", 0, TOPICS));
    }

    @Test
    void shouldRejectMembersBeforeTheUpgradeAndAboveTheLimit() {
        shard.featureLevel(2);
        assertFails(ErrorCode.UNSUPPORTED_VERSION, () -> heartbeat("a", 0, TOPICS));

        shard.featureLevel(3);
        IntStream.range(0, ShareGroups.MEMBERS_MAX).forEach(i -> heartbeat("m" + i, 0, TOPICS));
        assertFails(ErrorCode.MESSAGE_TOO_LARGE, () -> heartbeat("a", 0, TOPICS));
    }

    private HeartbeatResult heartbeat(String member, int epoch, @Nullable List<String> topics) {
        var heartbeat =
                new ShareGroupService.Heartbeat(new ShareGroupService.Member("g", member), epoch, CLIENT, topics);
        shard.leader().shares().register(heartbeat);
        return shard.leader().shares().assign(heartbeat);
    }
}
