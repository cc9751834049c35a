package io.gq.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import io.gq.coordinator.GroupCoordinator;
import io.gq.coordinator.GroupMetrics;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.proto.v1.CommitOffsets;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A shard with its real log reader and coordinator. The test decides when committed records are read. */
class ShardTest {

    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

    private final ManualScheduler scheduler = new ManualScheduler();
    private final Queue<Runnable> reads = new ArrayDeque<>();
    private final FakeShardReplica replica = new FakeShardReplica();
    private final Queue<Runnable> rounds = new ArrayDeque<>();
    private final PartitionLog log =
            new PartitionLog(replica, rounds::add, reads::add, scheduler.clock(), Duration.ofSeconds(1));
    private final GroupCoordinator coordinator = new GroupCoordinator(
            log,
            () -> new ImageCatalog(ClusterImage.EMPTY),
            null, // these tests start no transaction
            scheduler,
            () -> 0,
            Seeds.of(1).random(),
            GroupMetrics.NONE);
    private final Shard shard = new Shard(replica, log, coordinator);
    private LeaderDuty duty = nowMs -> LeaderDuty.NEVER;

    @Test
    void shouldServeOnlyAfterReadingWhatFormerLeadersWrote() {
        replicate(commitOf("billing"));
        shard.start();

        changeTerm(1);
        assertNotCoordinator();

        read();
        assertThat(groups()).containsExactly("billing");
    }

    @Test
    void shouldReadAFewRecentRecordsInTheRoundAndOthersInThePool() {
        lead();
        replica.cacheFrom(1);
        replicate(commitOf("on-disk"));
        assertThat(rounds).isEmpty();
        read();

        replicate(commitOf("recent"));
        assertThat(reads).isEmpty();
        rounds.remove().run();
        assertThat(groups()).containsExactlyInAnyOrder("on-disk", "recent");

        replicate(Stream.generate(() -> commitOf("many")).limit(100).toArray(CoordinatorCommand.Builder[]::new));
        assertThat(rounds).isEmpty();
        assertThat(reads).hasSize(1);
    }

    @Test
    void shouldNotServeIfLeadershipIsLostWhileCatchingUp() {
        replicate(commitOf("billing"));
        shard.start();
        changeTerm(1);

        changeTerm(PartitionStateMachine.NOT_LEADING);
        read();

        assertNotCoordinator();
    }

    @Test
    void shouldCatchUpAgainWhenReelectedBetweenTwoTicks() {
        lead();
        replicate(commitOf("billing"));

        changeTerm(3);
        assertNotCoordinator();

        read();
        assertThat(groups()).containsExactly("billing");
    }

    @Test
    void shouldAcknowledgeACommitOnlyAfterApplyingIt() {
        lead();
        CompletableFuture<?> commit = commit(7);
        CompletableFuture<List<GroupService.Offset>> committed = coordinator.committed("billing");
        assertThat(commit).isNotDone();
        assertThat(committed).isNotDone();

        read();

        assertThat(commit).isCompleted();
        assertThat(committed).isCompletedWithValue(List.of(offset(7)));
    }

    @Test
    void shouldDistinguishWrittenFromUnwrittenCommitsWhenLeadershipIsLost() {
        lead();
        CompletableFuture<?> written = commit(7);
        CompletableFuture<?> queued = commit(8);

        changeTerm(PartitionStateMachine.NOT_LEADING);

        assertFailed(written, ErrorCode.OUTCOME_UNKNOWN);
        assertFailed(queued, ErrorCode.NOT_LEADER);
        assertThat(replica.highWatermark()).isOne();
    }

    @Test
    void shouldNotReturnOffsetsFromAnIsolatedLeader() {
        replicate(commitOf("billing"));
        lead();

        replica.isolate();

        assertFailed(coordinator.committed("billing"), ErrorCode.NO_QUORUM);
    }

    @Test
    void shouldNotRejectAMemberThatANewLeaderMayKnow() {
        lead();
        var member = new ClassicGroupService.Membership("billing", "joined-elsewhere", "", 5);
        assertFailed(shard.call(led -> led.commit(member, List.of(offset(7)))), ErrorCode.UNKNOWN_MEMBER);

        replica.isolate();

        assertFailed(shard.call(led -> led.commit(member, List.of(offset(7)))), ErrorCode.NOT_LEADER);
    }

    @Test
    void shouldStartReadingInsideABatchAtTheLogStart() {
        replicate(commitOf("trimmed"), commitOf("kept"));
        log.trim(1);

        lead();

        assertThat(groups()).containsExactly("kept");
    }

    @Test
    void shouldAskToBeReopenedWhenUnreadRecordsWereTrimmed() {
        shard.start();
        replicate(commitOf("trimmed"), commitOf("kept"));
        log.trim(1);

        read();
        changeTerm(1);

        assertThat(shard.over()).isTrue();
        assertNotCoordinator();
    }

    @Test
    void shouldFailWaitingRequestsAndAskToBeReopenedWhenAReadFails() {
        lead();
        replicate(commitOf("billing"));
        CompletableFuture<?> waiting = coordinator.committed("billing");

        replica.failReads();
        read();

        assertFailed(waiting, ErrorCode.NOT_LEADER);
        assertThat(shard.over()).isTrue();
    }

    @Test
    void shouldStopAtARecordOfANewerVersion() {
        replicate(commitOf("newer").setNeedsFeatureLevel(Feature.LEVEL_KNOWN + 1), commitOf("later"));

        lead();

        assertNotCoordinator();
        assertThat(coordinator.offsets()).isEmpty();
        assertThat(shard.over()).as("reopening would not help").isFalse();
    }

    private void lead() {
        shard.start();
        changeTerm(1);
        read();
    }

    private void changeTerm(long term) {
        replica.changeTerm(term);
        duty.close();
        if (term != PartitionStateMachine.NOT_LEADING) {
            duty = new ShardDuty(() -> shard, term, resigned -> {});
            duty.run(0);
        }
        scheduler.runDue();
    }

    private void read() {
        while (!reads.isEmpty()) {
            reads.remove().run();
        }
    }

    /** Commits one batch, as another leader would. */
    private void replicate(CoordinatorCommand.Builder... commands) {
        log.append(Arrays.stream(commands)
                        .map(command -> ByteBuffer.wrap(command.build().toByteArray()))
                        .toList())
                .join();
    }

    private static CoordinatorCommand.Builder commitOf(String group) {
        return CoordinatorCommand.newBuilder()
                .setCommitOffsets(CommitOffsets.newBuilder().setGroup(group));
    }

    private CompletableFuture<?> commit(long offset) {
        return coordinator.commit("billing", "", 0, List.of(offset(offset)));
    }

    private static GroupService.Offset offset(long offset) {
        return new GroupService.Offset(TOPIC, "orders", 0, offset, "");
    }

    private List<String> groups() {
        return coordinator.list().stream().map(GroupService.Listed::group).toList();
    }

    private void assertNotCoordinator() {
        assertThatThrownBy(coordinator::list).hasMessageContaining("not the group's coordinator");
    }

    private static void assertFailed(CompletableFuture<?> request, ErrorCode code) {
        assertThatThrownBy(() -> request.getNow(null))
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
