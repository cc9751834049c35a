package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.KafkaGroupService.Heartbeat;
import io.gq.core.service.KafkaGroupService.HeartbeatResult;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConsumerHeartbeatsTest {

    private static final Duration REBALANCE_TIMEOUT = Duration.ofSeconds(10);
    private static final GroupService.Consumer CLIENT = new GroupService.Consumer("app", "host", "");
    private static final TopicId LOGS = SimulatedShard.topicId("logs");

    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);

    @BeforeEach
    void createTopic() {
        shard.topic("logs", 2);
    }

    @Test
    void shouldNotReleasePartitionWhileOwnedPartitionsAreUnchanged() {
        Member first = new Member("a", "");
        first.report(0, 1);
        Member second = new Member("b", "");

        poll(first, second);
        assertThat(first.assigned).containsExactly(0);
        assertThat(second.assigned).isEmpty();
        assertThat(view().state()).isEqualTo(GroupView.State.RECONCILING);
        assertThat(first.commit(1)).as("the commit before revocation").isNull();

        first.report(0);
        poll(first, second);
        assertThat(second.assigned).containsExactly(1);
        assertThat(view().state()).isEqualTo(GroupView.State.STABLE);
        assertThat(first.commit(1).code()).isEqualTo(ErrorCode.MEMBER_FENCED);
    }

    @Test
    void shouldNotReleasePartitionThatWasAssignedAfterTheLastReport() {
        Member first = new Member("a", "");
        Member second = new Member("b", "");

        poll(first, second);

        assertThat(second.assigned).isEmpty();
    }

    @Test
    void shouldNotReleasePartitionOnReportThatPredatesTheRevocation() {
        Member first = new Member("a", "");
        int oldEpoch = first.epoch;
        Member second = new Member("b", "");

        first.report();
        poll(first, second);
        first.send(oldEpoch, List.of());
        poll(first, second);

        assertThat(second.assigned).isEmpty();
    }

    @Test
    void shouldReleaseNothingUntilTheMemberReportsToTheNewLeader() {
        Member first = new Member("a", "");
        first.report(0, 1);
        Member second = new Member("b", "");
        poll(first, second);

        shard.changeLeader();
        assertFails(ErrorCode.NOT_READY, () -> poll(first));
        poll(first, second);
        assertThat(second.assigned).isEmpty();

        first.report(0);
        poll(second);
        assertThat(second.assigned).containsExactly(1);
    }

    @Test
    void shouldEvictMemberThatExceedsItsRebalanceTimeout() {
        Member first = new Member("a", "");
        Member second = new Member("b", "");
        poll(first);

        shard.scheduler.advance(REBALANCE_TIMEOUT);
        assertFails(ErrorCode.UNKNOWN_MEMBER, () -> poll(first));

        poll(second);
        assertThat(second.assigned).containsExactly(0, 1);
    }

    @Test
    void shouldKeepPartitionsOfStaticMemberAcrossRestartAndFailover() {
        Member before = new Member("a", "pod");
        Member other = new Member("b", "");
        poll(before);
        before.report(before.assigned.get(0));
        assertFails(ErrorCode.INSTANCE_IN_USE, () -> new Member("c", "pod"));

        int epoch = before.epoch;
        before.send(KafkaGroupService.TEMPORARY_LEAVE_EPOCH, null);
        shard.changeLeader();
        poll(other);
        assertThat(other.assigned).hasSize(1);

        Member after = new Member("c", "pod");
        assertThat(after.assigned).isEqualTo(before.assigned);
        assertFails(ErrorCode.MEMBER_FENCED, () -> before.send(epoch, null));

        after.send(KafkaGroupService.LEAVE_EPOCH, null);
        poll(other);
        assertThat(other.assigned).hasSize(2);
    }

    @Test
    void shouldShareGroupWithNativeConsumer() {
        SimulatedMember own = new SimulatedMember(shard, "n", "", Duration.ZERO, "logs");
        shard.scheduler.advance(Duration.ofSeconds(1));
        Member kafka = new Member("a", "");
        poll(kafka);

        assertThat(own.reading).containsExactly(new SimulatedMember.Place(LOGS, 1 - kafka.assigned.get(0)));
    }

    @Test
    void shouldRejectInvalidJoinsWithoutWriting() {
        assertFails(ErrorCode.INVALID_PATTERN, () -> join("a", "", "(", null));
        assertFails(ErrorCode.UNKNOWN_ASSIGNOR, () -> join("a", "", null, "sticky"));
        shard.featureLevel(2);
        assertFails(ErrorCode.UNSUPPORTED_VERSION, () -> join("a", "", null, null));

        assertThat(shard.records()).isZero();
    }

    @Test
    void shouldRejectEpochThatWasNeverIssued() {
        Member member = new Member("a", "");
        member.epoch++;

        assertFails(ErrorCode.STALE_MEMBER_EPOCH, () -> poll(member));
        assertFails(
                ErrorCode.STALE_MEMBER_EPOCH, () -> assertThat(member.commit(0)).isNull());
    }

    private GroupView view() {
        return shard.await(shard.leader().view("g"));
    }

    private HeartbeatResult join(String id, String instance, @Nullable String pattern, @Nullable String assignor) {
        return shard.await(shard.leader()
                .heartbeat(new Heartbeat(
                        "g",
                        id,
                        instance,
                        0,
                        CLIENT,
                        REBALANCE_TIMEOUT,
                        List.of("logs"),
                        pattern,
                        assignor,
                        List.of())));
    }

    /** Sends several heartbeats in which nothing has changed. */
    private void poll(Member... members) {
        for (int round = 0; round < 3; round++) {
            shard.scheduler.advance(Duration.ofMillis(100));
            for (Member member : members) {
                member.send(member.epoch, null);
            }
        }
    }

    private final class Member {
        final String id;
        final String instance;
        int epoch;
        List<Integer> assigned = List.of();

        Member(String id, String instance) {
            this.id = id;
            this.instance = instance;
            receive(join(id, instance, null, null));
            poll(this);
        }

        void report(Integer... partitions) {
            send(epoch, List.of(new GroupService.Partitions(LOGS, List.of(partitions))));
        }

        void send(int sentEpoch, @Nullable List<GroupService.Partitions> owned) {
            receive(shard.await(shard.leader()
                    .heartbeat(new Heartbeat("g", id, instance, sentEpoch, CLIENT, null, null, null, null, owned))));
        }

        void receive(HeartbeatResult result) {
            epoch = result.epoch();
            if (result.assignment() != null) {
                assigned = result.assignment().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList();
            }
        }

        @Nullable
        BrokerException commit(int partition) {
            return shard.await(shard.leader()
                            .commit(
                                    new Membership("g", id, instance, epoch),
                                    List.of(new GroupService.Offset(LOGS, "logs", partition, 1, ""))))
                    .get(0);
        }
    }
}
