package io.gq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.coordinator.SimulatedMember.Place;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GroupCoordinatorTest {

    private static final Duration AT_ONCE = Duration.ZERO;
    private static final Duration SOON = Duration.ofMillis(200);

    private SimulatedShard shard;

    @BeforeEach
    void start() {
        shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);
        shard.topic("logs", 4);
    }

    @Test
    void shouldShareOutPartitionsWhenMembersJoin() {
        SimulatedMember first = member("a");
        shard.scheduler.advance(SOON);
        assertThat(first.reading).hasSize(4);

        SimulatedMember second = member("b");
        shard.scheduler.advance(SOON);

        assertThat(first.reading).hasSize(2);
        assertThat(second.reading).hasSize(2).doesNotContainAnyElementsOf(first.reading);
        assertThat(reason(second.reading.iterator().next())).isEqualTo("b joined");
    }

    @Test
    void shouldDisturbNobodyElseWhileAMemberTakesLongToStop() {
        SimulatedMember slow = new SimulatedMember(shard, "slow", "", Duration.ofMinutes(3), "logs");
        shard.scheduler.advance(SOON);
        SimulatedMember second = member("b");
        shard.scheduler.advance(Duration.ofMinutes(1));

        assertThat(slow.reading).hasSize(2);
        assertThat(slow.stopping).hasSize(2);
        assertThat(second.reading).isEmpty();
        assertThat(slow.joined()).as("its session is alive all the time").isOne();

        shard.scheduler.advance(Duration.ofMinutes(3));
        assertThat(second.reading).hasSize(2);
    }

    @Test
    void shouldHandOverSoonWhenAProcessIsKilledAndAfterItsSessionWhenItStandsStill() {
        SimulatedMember killed = member("a");
        SimulatedMember frozen = member("b");
        SimulatedMember left = member("c");
        shard.scheduler.advance(SOON);

        killed.kill();
        shard.scheduler.advance(Duration.ofSeconds(3));
        assertThat(frozen.reading.size() + left.reading.size()).isEqualTo(4);

        frozen.freeze();
        shard.scheduler.advance(Duration.ofSeconds(5));
        assertThat(left.reading).hasSizeLessThan(4);
        shard.scheduler.advance(Duration.ofSeconds(11));
        assertThat(left.reading).hasSize(4);
    }

    @Test
    void shouldKeepPartitionsOfAStaticMemberWhileItRestarts() {
        SimulatedMember other = member("b");
        SimulatedMember before = new SimulatedMember(shard, "a1", "worker-1", AT_ONCE, "logs");
        shard.scheduler.advance(SOON);
        Set<Place> others = Set.copyOf(other.reading);
        int epoch = before.epoch();
        before.freeze();

        SimulatedMember after = new SimulatedMember(shard, "a2", "worker-1", AT_ONCE, "logs");
        shard.scheduler.advance(SOON);

        assertThat(after.reading).containsExactlyInAnyOrderElementsOf(before.reading);
        assertThat(other.reading).isEqualTo(others);
        CompletableFuture<List<BrokerException>> late =
                commit("a1", epoch, before.reading.iterator().next(), 7);
        shard.scheduler.advance(SOON);
        assertThat(late).isCompletedExceptionally();
        assertThatThrownBy(late::join).hasMessageContaining("Member a1 is not in group");
    }

    @Test
    void shouldKeepPartitionsOfADisconnectedStaticMemberForItsWholeSession() {
        SimulatedMember other = member("b");
        SimulatedMember killed = new SimulatedMember(shard, "a", "worker-1", AT_ONCE, "logs");
        shard.scheduler.advance(SOON);

        killed.kill();
        shard.scheduler.advance(Duration.ofSeconds(9));
        assertThat(other.reading).hasSize(2);

        shard.scheduler.advance(Duration.ofSeconds(2));
        assertThat(other.reading).hasSize(4);
    }

    @Test
    void shouldCommitForPartitionsThatTheMemberHasAndForNoOthers() {
        SimulatedMember first = member("a");
        shard.scheduler.advance(SOON);
        int epochBefore = first.epoch();
        SimulatedMember second = member("b");
        shard.scheduler.advance(SOON);
        Place kept = first.reading.iterator().next();
        Place lost = second.reading.iterator().next();

        CompletableFuture<List<BrokerException>> ofKept = commit("a", epochBefore, kept, 5);
        CompletableFuture<List<BrokerException>> ofLost = commit("a", epochBefore, lost, 5);
        shard.scheduler.advance(SOON);

        assertThat(ofKept.join()).as("a join elsewhere fences nobody").containsOnlyNulls();
        assertThat(ofLost.join())
                .singleElement()
                .satisfies(refused -> assertThat(refused.code()).isEqualTo(ErrorCode.MEMBER_FENCED));
        assertThat(shard.leader().committed("g").join())
                .containsExactly(new GroupService.Offset(kept.topic(), "logs", kept.partition(), 5, "m"));
    }

    @Test
    void shouldRejectACommitIfTheGroupLacksAnEarlierOne() {
        SimulatedMember member = member("a");
        shard.scheduler.advance(SOON);
        Place place = member.reading.iterator().next();
        var offset = new GroupService.Offset(place.topic(), "logs", place.partition(), 9, "");
        LongConsumer commit =
                floor -> shard.await(shard.leader().commit("g", "a", member.epoch(), List.of(offset.withFloor(floor))));

        SimulatedShard.assertFails(ErrorCode.OFFSET_OUT_OF_RANGE, () -> commit.accept(5));
        shard.await(commit("a", member.epoch(), place, 5));
        SimulatedShard.assertFails(ErrorCode.OFFSET_OUT_OF_RANGE, () -> commit.accept(6));
        commit.accept(5);

        assertThat(shard.await(shard.leader().committed("g"))).containsExactly(offset);
    }

    @Test
    void shouldTakeOffsetsFromOutsideOnlyWithoutMembers() {
        Place place = new Place(SimulatedShard.topicId("logs"), 0);
        CompletableFuture<List<BrokerException>> alone = commit("", 0, place, 3);
        shard.scheduler.advance(SOON);
        assertThat(alone.join()).containsOnlyNulls();

        member("a");
        shard.scheduler.advance(SOON);
        CompletableFuture<List<BrokerException>> refused = commit("", 0, place, 4);
        shard.scheduler.advance(SOON);

        assertThatThrownBy(refused::join).hasMessageContaining("Group 'g' has 1 member. Stop its consumers");
        assertThat(shard.leader().committed("g").join())
                .extracting(GroupService.Offset::offset)
                .containsExactly(3L);
    }

    @Test
    void shouldTakeNewPartitionsAndTopicsIn() {
        SimulatedMember member = new SimulatedMember(shard, "a", "", AT_ONCE, "logs", "later");
        shard.scheduler.advance(SOON);

        shard.topic("logs", 6);
        shard.topic("later", 1);
        shard.scheduler.advance(Duration.ofSeconds(2));

        assertThat(member.reading).hasSize(7);
        assertThat(shard.leader()
                        .machine()
                        .group("g")
                        .orElseThrow()
                        .topics()
                        .get(SimulatedShard.id("logs"))
                        .getFirstPartitions())
                .isEqualTo(4);
    }

    @Test
    void shouldCountPartitionsThatMoveAndHowLongNobodyReadsThem() {
        SimulatedMember killed = member("a");
        shard.scheduler.advance(SOON);
        member("b");
        shard.scheduler.advance(SOON);
        assertThat(shard.rebalances).containsExactly(2);
        assertThat(shard.unread).hasSize(2).allMatch(time -> time.toMillis() < 100);

        killed.kill();
        shard.scheduler.advance(Duration.ofSeconds(3));

        assertThat(shard.rebalances).containsExactly(2, 2);
        assertThat(shard.unread).hasSize(4).allMatch(time -> time.toMillis() < 100);
    }

    @Test
    void shouldWriteACommitOfManyPartitionsAsOneRecord() {
        shard.topic("logs", 100);
        SimulatedMember member = member("a");
        shard.scheduler.advance(SOON);
        int before = shard.records();

        CompletableFuture<List<BrokerException>> commit = shard.leader()
                .commit(
                        "g",
                        "a",
                        member.epoch(),
                        member.reading.stream()
                                .map(place -> new GroupService.Offset(place.topic(), "logs", place.partition(), 1, ""))
                                .toList());
        shard.scheduler.advance(SOON);

        assertThat(commit.join()).hasSize(100).containsOnlyNulls();
        assertThat(shard.records()).isEqualTo(before + 1);
    }

    @Test
    void shouldForgetGroupsWithoutUseButNotHowFarDeadLettersWereSentBack() {
        String redrive = CoordinatorTopic.REDRIVE_PREFIX + "orders";
        for (String group : List.of("unused", redrive)) {
            var unused = shard.leader()
                    .commit(group, "", 0, List.of(new GroupService.Offset(new TopicId(new UUID(1, 1)), "t", 0, 5, "")));
        }
        shard.scheduler.advance(SOON);
        assertThat(shard.leader().list()).hasSize(2);

        shard.scheduler.advance(Duration.ofDays(8));
        shard.leader().review();
        shard.scheduler.advance(SOON);

        assertThat(shard.leader().list()).extracting(GroupService.Listed::group).containsExactly(redrive);
    }

    @Test
    void shouldRefuseBadInputBeforeAnythingIsWritten() {
        assertThatThrownBy(() -> join("g", "a", Duration.ofMillis(10), "logs", ""))
                .hasMessageContaining("session_timeout: 10 ms (expected: 1 s to 1 h)");
        assertThatThrownBy(() -> join("g\n", "a", Duration.ofSeconds(10), "logs", ""))
                .hasMessageContaining("group: 'g?' (expected: 1 to 255 characters");
        assertThatThrownBy(() -> join("g", "a", Duration.ofSeconds(10), "logs", "a["))
                .hasMessageContaining("pattern: a[ (expected: a regular expression");
        assertThatThrownBy(() -> shard.leader().committed("unknown").join())
                .hasMessageContaining("Consumer group 'unknown' does not exist.");
        assertThatThrownBy(() -> shard.leader().heartbeat(heartbeat("g", "a", 7, Optional.empty())))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("Member a is not in group 'g'.");
        shard.scheduler.advance(SOON);
        assertThat(shard.leader().list()).isEmpty();
    }

    private void join(String group, String member, Duration session, String topic, String pattern) {
        CompletableFuture<?> unused = shard.leader()
                .heartbeat(new GroupService.Heartbeat(
                        group,
                        member,
                        "",
                        0,
                        Optional.of(new GroupService.Subscription(List.of(topic), pattern, "")),
                        new GroupService.Consumer("", "", ""),
                        List.of(),
                        List.of(),
                        session,
                        Duration.ofSeconds(1)));
    }

    private static GroupService.Heartbeat heartbeat(
            String group, String member, int epoch, Optional<GroupService.Subscription> subscription) {
        return new GroupService.Heartbeat(
                group,
                member,
                "",
                epoch,
                subscription,
                new GroupService.Consumer("", "", ""),
                List.of(),
                List.of(),
                Duration.ofSeconds(10),
                Duration.ofSeconds(1));
    }

    /**
     * Members come, go, stand still and are killed, leaders change, appends fail, the log is written anew: no two members ever have the same
     * partition, all replicas know the same, and when it is quiet everything is read by somebody.
     */
    @Test
    @Tag("simulation")
    void shouldGiveEachPartitionToOneMemberWhateverHappens() {
        AtomicInteger writtenAnew = new AtomicInteger();
        Seeds.check(Seeds.scaled(60), seeds -> {
            shard = new SimulatedShard(seeds, 3_000);
            shard.topic("logs", seeds.between(1, 30));
            shard.topic("clicks", seeds.between(1, 5));
            shard.trouble(true);
            List<SimulatedMember> members = new ArrayList<>();
            for (int step = 0; step < 120; step++) {
                switch (seeds.between(0, 9)) {
                    case 0, 1, 2 ->
                        members.add(new SimulatedMember(
                                shard,
                                "m" + step,
                                seeds.oneIn(3) ? "static-" + seeds.between(0, 3) : "",
                                Duration.ofMillis(seeds.between(0, 400)),
                                seeds.pick("logs", "clicks"),
                                "logs"));
                    case 3 -> take(members, seeds).ifPresent(SimulatedMember::kill);
                    case 4 -> take(members, seeds).ifPresent(SimulatedMember::leave);
                    case 5 -> take(members, seeds).ifPresent(SimulatedMember::freeze);
                    case 6 -> shard.changeLeader();
                    default -> {}
                }
                for (int i = seeds.between(0, 40); i > 0; i--) {
                    shard.scheduler.advance(Duration.ofMillis(seeds.between(0, 100)));
                    requireOneOwnerEach(members);
                }
            }
            shard.trouble(false);
            SimulatedMember last = new SimulatedMember(shard, "last", "", AT_ONCE, "logs", "clicks");
            members.add(last);
            shard.scheduler.advance(Duration.ofSeconds(40));

            requireOneOwnerEach(members);
            Group group = shard.leader().machine().group("g").orElseThrow();
            assertThat(group.topics().values())
                    .allSatisfy(topic -> assertThat(topic.getPartitionsList())
                            .allSatisfy(claim ->
                                    assertThat(claim.getOwner()).isNotEmpty().isEqualTo(claim.getTarget())));
            assertThat(members.stream()
                            .filter(member -> group.members().containsKey(member.id))
                            .mapToInt(member -> member.reading.size())
                            .sum())
                    .isEqualTo(group.topics().values().stream()
                            .mapToInt(topic -> topic.getPartitionsCount())
                            .sum());
            for (GroupCoordinator replica : shard.replicas) {
                assertThat(replica.machine().group("g")).contains(group);
            }
            assertThat(shard.replayed().group("g")).contains(group);
            assertThat(shard.scheduler.failures()).isEmpty();
            writtenAnew.addAndGet(shard.logStart() > 0 ? 1 : 0);
        });
        assertThat(writtenAnew).as("logs that began anew").hasPositiveValue();
    }

    private static Optional<SimulatedMember> take(List<SimulatedMember> members, Seeds seeds) {
        return members.isEmpty() ? Optional.empty() : Optional.of(members.get(seeds.between(0, members.size() - 1)));
    }

    /** Who was removed from the group, and has not heard of it, is none of its members. */
    private void requireOneOwnerEach(List<SimulatedMember> members) {
        Map<Place, String> owners = new HashMap<>();
        Optional<Group> group = shard.leader().machine().group("g");
        for (SimulatedMember member : members) {
            if (group.isPresent() && group.get().members().containsKey(member.id)) {
                List<Place> held = new ArrayList<>(member.reading);
                held.addAll(member.stopping);
                held.forEach(place -> assertThat(owners.put(place, member.id))
                        .as("%s is held by %s too", place, member.id)
                        .isNull());
            }
        }
    }

    private SimulatedMember member(String id) {
        return new SimulatedMember(shard, id, "", AT_ONCE, "logs");
    }

    private CompletableFuture<List<BrokerException>> commit(String member, int epoch, Place place, long offset) {
        return shard.leader()
                .commit(
                        "g",
                        member,
                        epoch,
                        List.of(new GroupService.Offset(place.topic(), "logs", place.partition(), offset, "m")));
    }

    private String reason(Place place) {
        return shard.leader().describe("g").join().members().stream()
                .flatMap(member -> member.partitions().stream())
                .filter(partition -> partition.partition() == place.partition())
                .map(GroupService.MemberPartition::reason)
                .findFirst()
                .orElseThrow();
    }
}
