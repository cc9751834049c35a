package io.gq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Joined;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.ClassicGroupService.Protocol;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.BeginGeneration;
import io.gq.proto.v1.ClassicMember;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.GroupMember;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClassicGroupTest {

    private static final Duration SOON = Duration.ofSeconds(3);

    private SimulatedShard shard;

    @BeforeEach
    void start() {
        shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);
        shard.topic("logs", SimulatedClassicMember.PARTITIONS);
    }

    @Test
    void shouldHandOnWhatTheLeaderAssignsWhenAllHaveJoined() {
        SimulatedClassicMember first = new SimulatedClassicMember(shard, "a", "", "range", "sticky");
        SimulatedClassicMember second = new SimulatedClassicMember(shard, "b", "", "odd", "sticky", "range");
        SimulatedClassicMember third = new SimulatedClassicMember(shard, "c", "", "sticky", "range", "odd");
        shard.scheduler.advance(SOON);

        assertThat(List.of(first, second, third))
                .extracting(SimulatedClassicMember::generation)
                .containsOnly(first.generation())
                .doesNotContain(0);
        assertThat(first.joined().protocol())
                .as("all know range and sticky, two like sticky better")
                .isEqualTo("sticky");
        assertThat(first.leads()).isTrue();
        assertThat(first.joined().members())
                .extracting(member -> SimulatedClassicMember.text(member.metadata()))
                .containsExactlyInAnyOrder("a by sticky", "b by sticky", "c by sticky");
        assertThat(second.joined().members()).isEmpty();
        assertThat(first.reading).containsExactly(0, 3, 6);
        assertThat(second.reading).containsExactly(1, 4, 7);
        assertThat(third.reading).containsExactly(2, 5);
        assertThat(shard.records()).as("a generation and its assignment").isEqualTo(2);
    }

    @Test
    void shouldBeginAnewWhenAMemberComesOrLeaves() {
        SimulatedClassicMember first = member("a");
        shard.scheduler.advance(SOON);
        assertThat(first.reading).hasSize(8);

        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        assertThat(first.reading).hasSize(4);
        assertThat(second.reading).hasSize(4);
        assertThat(first.leads()).isTrue();

        first.leave();
        shard.scheduler.advance(SOON);
        assertThat(second.reading).hasSize(8);
        assertThat(second.leads()).isTrue();
    }

    @Test
    void shouldBeginAnewWhenTheLeaderJoinsAgainButNotForAnotherMember() {
        SimulatedClassicMember leader = member("a");
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        int generation = leader.generation();

        second.join();
        shard.scheduler.advance(SOON);
        assertThat(second.generation()).isEqualTo(generation);

        leader.join();
        shard.scheduler.advance(SOON);
        assertThat(second.generation()).isEqualTo(leader.generation()).isGreaterThan(generation);
    }

    @Test
    void shouldTellThoseWhoWaitForTheirAssignmentThatAnotherOneJoins() {
        member("a").stopAssigning();
        member("b");
        shard.scheduler.advance(SOON);

        SimulatedClassicMember third = member("c");
        shard.scheduler.advance(SOON);

        assertThat(third.generation()).isPositive();
    }

    @Test
    void shouldNotCountItsOwnPauseAsTheSilenceOfAMember() {
        SimulatedClassicMember first = member("a");
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        int generation = first.generation();

        shard.pause(SimulatedClassicMember.SESSION.multipliedBy(2));
        shard.leader().removeSilent();
        shard.scheduler.advance(SOON);
        assertThat(first.generation()).isEqualTo(generation);

        second.freeze();
        shard.pause(SimulatedClassicMember.SESSION);
        shard.scheduler.advance(SOON.multipliedBy(2));
        assertThat(first.reading).hasSize(SimulatedClassicMember.PARTITIONS);
    }

    @Test
    void shouldGoOnWithoutAMemberThatDiesWhileTheOthersJoin() {
        SimulatedClassicMember first = member("a");
        SimulatedClassicMember dying = member("b");
        shard.scheduler.advance(SOON);

        SimulatedClassicMember third = member("c");
        dying.freeze();
        shard.scheduler.advance(Duration.ofSeconds(5));
        assertThat(first.reading).as("its session is not over").isEmpty();

        shard.scheduler.advance(SimulatedClassicMember.SESSION);
        assertThat(first.reading).hasSize(4);
        assertThat(third.reading).hasSize(4);
    }

    @Test
    void shouldNotWaitForANewMemberWhoseConnectionBreaksWhileItJoins() {
        SimulatedClassicMember first = member("a");
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        int generation = first.generation();

        SimulatedClassicMember killed = member("c");
        killed.kill();
        shard.scheduler.advance(SOON);

        assertThat(shard.leader().list())
                .extracting(GroupService.Listed::members)
                .containsExactly(2);
        assertThat(second.generation()).isEqualTo(generation);
        assertThat(first.reading).hasSize(4);
    }

    @Test
    void shouldRemoveWhoIsThereButDoesNotJoinAgainInTime() {
        SimulatedClassicMember first = member("a");
        SimulatedClassicMember idle = member("b");
        shard.scheduler.advance(SOON);
        idle.stopRejoining();
        SimulatedClassicMember third = member("c");

        shard.scheduler.advance(Duration.ofSeconds(15));
        assertThat(third.reading).isEmpty();
        shard.scheduler.advance(Duration.ofSeconds(6));

        assertThat(first.reading).doesNotContainAnyElementsOf(third.reading);
        assertThat(third.reading).isNotEmpty();
    }

    @Test
    void shouldLetAnotherMemberAssignWhenTheLeaderDiesBeforeItHas() {
        CompletableFuture<Joined> leader = join("", "", "range");
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        assertThat(leader.join().leader()).isEqualTo(leader.join().member());
        assertThat(second.reading).isEmpty();

        shard.scheduler.advance(SimulatedClassicMember.SESSION);

        assertThat(second.leads()).isTrue();
        assertThat(second.reading).hasSize(8);
    }

    @Test
    void shouldLetAnotherMemberAssignWhenTheLeaderLivesButDoesNot() {
        SimulatedClassicMember stuck = member("a");
        stuck.stopAssigning();
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(Duration.ofSeconds(19));
        assertThat(stuck.leads()).isTrue();
        assertThat(second.reading).isEmpty();

        shard.scheduler.advance(Duration.ofSeconds(3));

        assertThat(second.leads()).isTrue();
        assertThat(second.reading).isNotEmpty();
    }

    @Test
    void shouldGoOnWithTheSameGenerationAtANewLeaderOfTheShard() {
        CompletableFuture<Joined> leader = join("", "", "range");
        CompletableFuture<Joined> follower = join("", "", "range");
        shard.scheduler.advance(SOON);
        CompletableFuture<ByteBuffer> early = shard.leader().sync(membership(follower.join()), "", "", Map.of());

        shard.changeLeader();
        assertRefused(ErrorCode.NOT_LEADER, early::join);
        CompletableFuture<ByteBuffer> late = shard.leader().sync(membership(follower.join()), "", "", Map.of());
        shard.leader().heartbeat(membership(follower.join()));
        CompletableFuture<ByteBuffer> assigned = shard.leader()
                .sync(
                        membership(leader.join()),
                        "",
                        "",
                        SimulatedClassicMember.assignments(leader.join().members()));
        shard.scheduler.advance(SOON);
        assertThat(SimulatedClassicMember.partitions(late.join()))
                .hasSize(4)
                .doesNotContainAnyElementsOf(SimulatedClassicMember.partitions(assigned.join()));

        shard.changeLeader();
        shard.leader().heartbeat(membership(leader.join()));
        assertThat(shard.leader()
                        .sync(membership(follower.join()), "", "", Map.of())
                        .join())
                .isEqualTo(late.join());
        assertThat(shard.records()).isEqualTo(2);
    }

    @Test
    void shouldRefuseCommitsOfWhoeverIsNotInThePresentGeneration() {
        SimulatedClassicMember silent = member("a");
        SimulatedClassicMember second = member("b");
        shard.scheduler.advance(SOON);
        Membership removed = silent.membership();
        Membership before = second.membership();
        assertThat(commit(removed, 5).join()).containsOnlyNulls();

        silent.freeze();
        shard.scheduler.advance(Duration.ofSeconds(15));

        assertRefused(ErrorCode.UNKNOWN_MEMBER, () -> commit(removed, 6).join());
        assertRefused(ErrorCode.STALE_GENERATION, () -> commit(before, 7).join());
        assertThat(commit(second.membership(), 8).join()).containsOnlyNulls();
        // the log decides, also where the leader has not looked
        assertRefused(
                ErrorCode.STALE_GENERATION,
                run(shard.leader().commit("g", before.member(), before.generation(), List.of(offset(9))))::join);
        assertThat(shard.leader().committed("g").join())
                .extracting(GroupService.Offset::offset)
                .containsExactly(8L);
    }

    @Test
    void shouldRefuseCommitsBeforeTheLeaderHasAssigned() {
        CompletableFuture<Joined> leader = join("", "", "range");
        shard.scheduler.advance(SOON);

        assertRefused(
                ErrorCode.REBALANCE_IN_PROGRESS,
                () -> commit(membership(leader.join()), 5).join());
    }

    @Test
    void shouldGiveAStaticMemberThatRestartsWhatItHad() {
        SimulatedClassicMember before = new SimulatedClassicMember(shard, "a", "worker-1", "range");
        SimulatedClassicMember other = member("b");
        shard.scheduler.advance(SOON);
        assertThat(before.leads()).isTrue();
        int generation = other.generation();
        before.freeze();

        SimulatedClassicMember after = new SimulatedClassicMember(shard, "a", "worker-1", "range");
        shard.scheduler.advance(Duration.ofSeconds(30));

        assertThat(after.id()).isNotEqualTo(before.id());
        assertThat(after.reading).isEqualTo(before.reading).hasSize(4);
        assertThat(after.joined().assigned()).isTrue();
        assertThat(other.generation()).isEqualTo(generation);
        assertThat(after.generation()).isEqualTo(generation);
        assertRefused(ErrorCode.MEMBER_FENCED, () -> shard.leader().heartbeat(before.membership()));
        assertRefused(ErrorCode.MEMBER_FENCED, () -> join(before.id(), "worker-1", "range"));
    }

    @Test
    void shouldLeaveAStaticMemberItsPlaceIfWhoWantsItFitsNobody() {
        SimulatedClassicMember holder = new SimulatedClassicMember(shard, "a", "worker-1", "range");
        SimulatedClassicMember other = member("b");
        shard.scheduler.advance(SOON);

        assertRefused(ErrorCode.PROTOCOL_MISMATCH, () -> join("", "worker-1", "unheard-of"));

        shard.scheduler.advance(SOON);
        shard.leader().heartbeat(holder.membership());
        assertThat(holder.reading).hasSize(4);
        assertThat(other.reading).hasSize(4);
    }

    @Test
    void shouldJoinAnewWhenAStaticMemberRestartsBeforeTheLeaderHasAssigned() {
        SimulatedClassicMember leader = member("b");
        leader.stopAssigning();
        SimulatedClassicMember before = new SimulatedClassicMember(shard, "a", "worker-1", "range");
        shard.scheduler.advance(SOON);
        int generation = before.generation();
        before.freeze();

        SimulatedClassicMember after = new SimulatedClassicMember(shard, "a", "worker-1", "range");
        shard.scheduler.advance(SOON);

        assertThat(after.generation()).isGreaterThan(generation);
        assertThat(leader.joined().members())
                .extracting(member -> member.member())
                .contains(after.id());
    }

    @Test
    void shouldTakeMembersOfOneKindOnlyAndKeepOffsetsWhenTheKindChanges() {
        SimulatedClassicMember classic = member("a");
        shard.scheduler.advance(SOON);
        assertThat(commit(classic.membership(), 5).join()).containsOnlyNulls();
        SimulatedMember assigned = new SimulatedMember(shard, "n1", "", Duration.ZERO, "logs");
        assertThat(assigned.refused()).isEqualTo(ErrorCode.PROTOCOL_MISMATCH);
        assertThatThrownBy(join("", "", "unheard-of")::join)
                .hasMessageContaining("[unheard-of] of type consumer (expected: one of [range] of type consumer)");

        classic.leave();
        shard.scheduler.advance(SOON);
        assertThat(assigned.reading).hasSize(8);
        assertRefused(ErrorCode.PROTOCOL_MISMATCH, () -> join("", "", "range"));
        assertThat(shard.leader().committed("g").join())
                .extracting(GroupService.Offset::offset)
                .containsExactly(5L);

        assigned.leave();
        shard.scheduler.advance(SOON);
        SimulatedClassicMember again = member("a");
        shard.scheduler.advance(SOON);
        assertThat(again.reading).hasSize(8);
        assertThat(again.generation()).isGreaterThan(classic.generation());
    }

    @Test
    void shouldRefuseTheOtherKindAlsoWhereBothComeAtOnce() {
        CompletableFuture<Joined> classic = join("", "", "range");
        shard.scheduler.advance(Duration.ofMillis(400));
        SimulatedMember assigned = new SimulatedMember(shard, "n1", "", Duration.ZERO, "logs");
        shard.scheduler.advance(SOON);

        assertRefused(ErrorCode.PROTOCOL_MISMATCH, classic::join);
        assertThat(assigned.reading).hasSize(8);
    }

    @Test
    void shouldDescribeMembersWithoutPartitions() {
        SimulatedClassicMember member = member("a");
        shard.scheduler.advance(SOON);
        assertThat(commit(member.membership(), 5).join()).containsOnlyNulls();

        GroupService.Description description = shard.leader().describe("g").join();
        assertThat(description.rebalancing()).isZero();
        assertThat(description.members()).singleElement().satisfies(described -> {
            assertThat(described.id()).isEqualTo(member.id());
            assertThat(described.consumer().clientId()).isEqualTo("a");
            assertThat(described.subscription().assignor()).isEqualTo("range");
            assertThat(described.partitions()).isEmpty();
        });
        assertThat(shard.leader().list()).containsExactly(new GroupService.Listed("g", 1, 1));
    }

    @Test
    void shouldRefuseMoreThanOneRecordHoldsAtFeatureLevel3() {
        shard.featureLevel(3);
        CompletableFuture<Joined> first = join("", "", "range", 300 << 10);
        CompletableFuture<Joined> second = join("", "", "range", 300 << 10);
        shard.scheduler.advance(SOON);

        assertThat(first).isCompleted();
        assertRefused(ErrorCode.MESSAGE_TOO_LARGE, second::join);
        assertThatThrownBy(() -> shard.leader()
                        .sync(membership(first.join()), "", "", Map.of("a", ByteBuffer.allocate(500 << 10))))
                .hasMessageContaining("assignments of 512000 bytes (expected: <= 409600)");
    }

    @Test
    void shouldBeginNoGenerationFromMembersThatHaveChangedSince() {
        GroupMachine machine = new GroupMachine();
        ByteBuffer begin = CoordinatorCommand.newBuilder()
                .setBeginGeneration(BeginGeneration.newBuilder()
                        .setGroup("g")
                        .addMembers(GroupMember.newBuilder()
                                .setMemberId("a")
                                .setClassic(ClassicMember.newBuilder().setProtocolType("consumer"))))
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();

        assertThat(machine.apply(0, begin).applied().error()).isNull();
        int generation = machine.group("g").orElseThrow().generation().getNumber();
        assertThat(machine.apply(1, begin).applied().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(machine.group("g").orElseThrow().generation().getNumber()).isEqualTo(generation);
    }

    private SimulatedClassicMember member(String name) {
        return new SimulatedClassicMember(shard, name, "", "range");
    }

    private CompletableFuture<Joined> join(String member, String instance, String protocol) {
        return join(member, instance, protocol, 1);
    }

    private CompletableFuture<Joined> join(String member, String instance, String protocol, int bytes) {
        return shard.leader()
                .join(new Join(
                        "g",
                        member,
                        instance,
                        new GroupService.Consumer("", "", ""),
                        SimulatedClassicMember.SESSION,
                        SimulatedClassicMember.REBALANCE,
                        "consumer",
                        List.of(new Protocol(protocol, ByteBuffer.allocate(bytes)))));
    }

    private static Membership membership(Joined joined) {
        return new Membership("g", joined.member(), "", joined.generation());
    }

    private CompletableFuture<List<BrokerException>> commit(Membership member, long offset) {
        return run(shard.leader().commit(member, List.of(offset(offset))));
    }

    private <T> CompletableFuture<T> run(CompletableFuture<T> call) {
        shard.scheduler.advance(Duration.ofMillis(10));
        return call;
    }

    private static GroupService.Offset offset(long offset) {
        return new GroupService.Offset(SimulatedShard.topicId("logs"), "logs", 0, offset, "");
    }

    /** Whether it throws at once or the answer says so. */
    private static void assertRefused(ErrorCode code, ThrowingCallable call) {
        Throwable failure = catchThrowable(call);
        assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }
}
