package io.gq.coordinator;

import static io.gq.coordinator.SimulatedShard.assertFails;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_COMPLETE;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_OPEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.Identity;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.service.TransactionService.Records;
import io.gq.core.service.TransactionService.Written;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.SnapshotBegin;
import io.gq.proto.v1.SnapshotEnd;
import io.gq.proto.v1.TransactionCommand;
import io.gq.proto.v1.TransactionMarker;
import io.gq.proto.v1.TransactionParticipants;
import io.gq.proto.v1.TransactionRecord;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionCoordinatorTest {

    private static final String ID = "billing";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SimulatedShard shard = new SimulatedShard(Seeds.of(1), Long.MAX_VALUE);

    @Test
    void shouldMarkEveryPartitionBeforeReportingACommit() {
        Producer producer = init();
        assertThat(producer.epoch()).isZero();
        long number = join(producer, 0);
        assertThat(join(producer, 2)).isEqualTo(number);

        shard.cluster.reachable = false;
        CompletableFuture<ProducerIdentity> ending = coordinator().end(producer, true, true);
        shard.scheduler.advance(Duration.ofSeconds(1));
        assertThat(ending).isNotDone();
        shard.cluster.reachable = true;
        shard.scheduler.advance(Duration.ofSeconds(1));

        assertThat(ending).isCompletedWithValue(new ProducerIdentity(producer.producerId(), 1));
        assertThat(shard.cluster.marked)
                .extracting(SimulatedCluster.Marked::partition)
                .containsExactlyInAnyOrder(0, 2);
        assertThat(lastMarker()).isEqualTo(marker(producer, number, true));
        assertThat(record().getPhase()).isEqualTo(PHASE_COMPLETE);
    }

    @Test
    void shouldSendNoMarkerOfACommitDuringABackupsPause() {
        Producer producer = init();
        join(producer, 0);
        join(producer, 2);
        assertThat(shard.cluster.pauseGate().pause(topic -> false)).isCompleted();

        CompletableFuture<ProducerIdentity> ending = coordinator().end(producer, true, true);
        shard.scheduler.advance(Duration.ofSeconds(1));
        assertThat(shard.cluster.marked).isEmpty();
        shard.cluster.pauseGate().resume();

        shard.await(ending);
        assertThat(shard.cluster.marked).hasSize(2);
    }

    @Test
    void shouldMakeABackupsPauseWaitForTheMarkersOfACommitInFlight() {
        Producer producer = init();
        join(producer, 0);
        join(producer, 2);
        shard.cluster.reachable = false;
        var unused = coordinator().end(producer, true, true);
        shard.scheduler.advance(Duration.ofMillis(500));

        CompletableFuture<Void> drained = shard.cluster.pauseGate().pause(topic -> false);
        shard.scheduler.advance(Duration.ofMillis(500));
        assertThat(drained).isNotDone();
        shard.cluster.reachable = true;
        shard.scheduler.advance(Duration.ofSeconds(1));

        assertThat(drained).isCompleted();
        assertThat(shard.cluster.marked).hasSize(2);
    }

    @Test
    void shouldNotMakeABackupsPauseWaitForTheMarkersOfAFormerLeader() {
        Producer producer = init();
        join(producer, 0);
        shard.cluster.reachable = false;
        var unused = coordinator().end(producer, true, true);
        shard.scheduler.advance(Duration.ofMillis(500));

        shard.leader().follow();
        shard.scheduler.advance(Duration.ofSeconds(1));

        assertThat(shard.cluster.pauseGate().pause(topic -> false)).isCompleted();
    }

    @Test
    void shouldKeepTheEpochAndRequireAddedPartitionsUnderTheOldProtocol() {
        Producer producer = init();
        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> end(producer, true, false));
        long first = join(producer, 0);
        assertThat(shard.await(coordinator().enlist(producer, partition(0), false)))
                .isEqualTo(first);
        assertFails(
                ErrorCode.INVALID_TRANSACTION_STATE,
                () -> shard.await(coordinator().enlist(producer, partition(1), false)));

        assertThat(end(producer, true, false)).isEqualTo(producer);
        assertThat(end(producer, true, false)).isEqualTo(producer);
        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> end(producer, false, false));
        assertFails(
                ErrorCode.INVALID_TRANSACTION_STATE,
                () -> shard.await(coordinator().enlist(producer, partition(0), false)));
        assertThat(join(producer, 0)).isGreaterThan(first);
    }

    @Test
    void shouldAbortTheOpenTransactionOfAProducerThatIsReplaced() {
        Producer zombie = init();
        long number = join(zombie, 0);
        Producer successor = init();

        assertThat(lastMarker()).isEqualTo(marker(zombie, number, false));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> join(zombie, 0));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> shard.await(coordinator().enlist(zombie, partition(0), false)));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> end(zombie, true, true));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> end(zombie, false, true));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> reinit(zombie));
        assertThat(join(successor, 0)).isGreaterThan(number);
    }

    @Test
    void shouldNotShareAnIdentityWithAProducerOfADiscardedHistory() {
        Producer first = init();
        TransactionRecord copied = record();
        Producer survivor = end(end(first, true, true), true, true);
        shard.replicas.forEach(replica -> replica.machine().transactions().put(copied));
        shard.changeLeader();

        Producer successor = end(init(), true, true);
        join(successor, 0);

        assertThat(successor.epoch()).isEqualTo(survivor.epoch());
        assertFails(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, () -> join(survivor, 0));
        assertFails(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, () -> end(survivor, true, true));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> reinit(survivor));
        assertThat(record().getPhase()).isEqualTo(PHASE_OPEN);
    }

    @Test
    void shouldRenewAProducerIdOncePerLeaderAndStillFenceItsFormerOwner() {
        Producer zombie = init();
        long number = join(zombie, 0);
        shard.changeLeader();

        Producer second = init();
        assertThat(second.producerId()).isNotEqualTo(zombie.producerId());
        assertThat(lastMarker()).isEqualTo(marker(zombie, number, false));
        Producer third = init();
        assertThat(third).isEqualTo(new Producer(ID, second.producerId(), 2));
        assertFails(ErrorCode.PRODUCER_FENCED, () -> end(zombie, true, true));

        shard.changeLeader();
        Producer recovered = reinit(third);
        assertThat(recovered.producerId()).isNotEqualTo(third.producerId());
        assertThat(reinit(third)).isEqualTo(recovered);
        assertThat(shard.replayed().transactions().find(ID)).isEqualTo(record());
    }

    @Test
    void shouldAbortACommitThatListsMoreThanAnInheritedTransactionHas() {
        Producer producer = init();
        for (Written lost : List.of(records(0, 2), records(1, 1), offsets(8))) {
            Producer current = producer;
            long number = join(current, 0);
            stage(current, 7);
            shard.changeLeader();

            assertFails(ErrorCode.TRANSACTION_ABORTED, () -> commit(current, lost));
            assertThat(lastMarker()).isEqualTo(marker(current, number, false));
            producer = end(current, false, true);
        }
    }

    @Test
    void shouldCommitACompleteTransactionOnceItsParticipantsConfirmIt() {
        Producer producer = init();
        long number = join(producer, 0);
        stage(producer, 7);
        Written written = Written.of(records(0, 1).records(), offsets(7).offsets());
        shard.changeLeader();

        shard.cluster.reachable = false;
        assertFails(ErrorCode.NOT_READY, () -> commit(producer, written));
        shard.cluster.reachable = true;
        Producer next = commit(producer, written);

        assertThat(lastMarker()).isEqualTo(marker(producer, number, true));
        assertThat(commit(producer, written)).isEqualTo(next);

        join(next, 0);
        shard.cluster.records = new CompletableFuture<>();
        assertThat(commit(next, records(0, 1)).epoch())
                .as("an epoch of this leader needs no check")
                .isEqualTo(2);
    }

    @Test
    void shouldReportACommitThatOvertookTheCheckOfItsRetry() {
        Producer producer = init();
        join(producer, 0);
        shard.changeLeader();
        shard.cluster.records = new CompletableFuture<>();
        CompletableFuture<ProducerIdentity> retry = coordinator().commit(producer, records(0, 1));
        shard.scheduler.advance(Duration.ofMillis(100));

        Producer next = end(producer, true, true);
        shard.cluster.records.complete(0L);

        assertThat(producer(shard.await(retry))).isEqualTo(next);
    }

    @Test
    void shouldRejectTheCommitOfATransactionThatIsEntirelyLost() {
        Producer producer = init();
        shard.changeLeader();

        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> commit(producer, Written.UNLISTED));
        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> commit(producer, records(0, 1)));
        assertThat(commit(producer, Written.of(List.of(), Map.of())).epoch()).isEqualTo(1);
    }

    @Test
    void shouldKeepTheProducerIdAtFeatureLevelThree() {
        shard.featureLevel(3);
        Producer first = init();
        shard.changeLeader();

        assertThat(init()).isEqualTo(new Producer(ID, first.producerId(), 1));
    }

    @Test
    void shouldAbortAfterTheTimeoutAndLetTheProducerRecover() {
        Producer producer = init();
        long number = join(producer, 0);
        shard.scheduler.advance(TIMEOUT.minusSeconds(1));
        assertThat(record().getPhase()).isEqualTo(PHASE_OPEN);
        shard.scheduler.advance(Duration.ofSeconds(2));

        assertThat(lastMarker()).isEqualTo(marker(producer, number, false));
        assertFails(ErrorCode.TRANSACTION_ABORTED, () -> join(producer, 0));
        assertFails(ErrorCode.TRANSACTION_ABORTED, () -> end(producer, true, true));
        Producer recovered = end(producer, false, true);
        assertThat(reinit(producer)).isEqualTo(recovered);
        assertThat(join(recovered, 0)).isGreaterThan(number);
    }

    @Test
    void shouldLetTheLogDecideBetweenACommitAndAnAbortThatAreBothInFlight() {
        Producer producer = init();
        join(producer, 0);
        CompletableFuture<ProducerIdentity> commit = coordinator().end(producer, true, true);
        assertThat(shard.await(coordinator().describe(ID).thenCompose(coordinator()::abort)))
                .isFalse();
        Producer next = producer(shard.await(commit));
        assertThat(lastMarker().getCommit()).isTrue();

        join(next, 0);
        CompletableFuture<Boolean> abort = coordinator().describe(ID).thenCompose(coordinator()::abort);
        assertFails(ErrorCode.TRANSACTION_ABORTED, () -> end(next, true, true));
        assertThat(shard.await(abort)).isTrue();
        assertThat(lastMarker().getCommit()).isFalse();
    }

    @Test
    void shouldResendMarkersAfterALeaderChangeAndOpenNothingBefore() {
        Producer producer = init();
        long number = join(producer, 0);
        shard.cluster.reachable = false;
        CompletableFuture<ProducerIdentity> ending = coordinator().end(producer, true, false);
        shard.scheduler.advance(Waiters.WAIT_MAX.plusSeconds(1));
        assertFails(ErrorCode.TRANSACTION_COMPLETING, ending::join);

        shard.changeLeader();
        CompletableFuture<Long> next = coordinator().enlist(producer, partition(1), true);
        shard.scheduler.advance(Duration.ofSeconds(1));
        assertThat(next).isNotDone();
        shard.cluster.reachable = true;
        shard.scheduler.advance(Duration.ofSeconds(1));

        assertThat(lastMarker()).isEqualTo(marker(producer, number, true));
        assertThat(next).isCompletedWithValue(number + 1);
    }

    @Test
    void shouldReportAnAbortThatIsInTheLogWhenTheLeaderChangesBeforeItsMarkers() {
        join(init(), 0);
        shard.cluster.reachable = false;
        CompletableFuture<Boolean> aborted = coordinator().abort(record());
        shard.scheduler.advance(Duration.ofMillis(500));
        assertThat(aborted).isNotDone();

        shard.changeLeader();

        assertThat(shard.await(aborted)).isTrue();
    }

    @Test
    void shouldRememberAnOperatorsAbortAcrossProducersAndLeadersFromFeatureLevel5() {
        for (int level : List.of(4, 5)) {
            shard.featureLevel(level);
            Producer producer = init();
            join(producer, 0);
            String identity = Identity.ofTransaction(
                            producer.transactionalId(),
                            producer.producerId(),
                            producer.epoch(),
                            record().getStartWallTimeMs())
                    .id();

            assertThat(shard.await(coordinator().abort(record()))).isTrue();
            join(init(), 0);
            shard.changeLeader();

            assertThat(record().getAbortedIdentity()).isEqualTo(level == 5 ? identity : "");
        }
    }

    @Test
    void shouldNotLetAnInitThatTimedOutFenceItsOwnRetry() {
        Producer first = init();
        join(first, 0);
        shard.cluster.reachable = false;
        var unused = coordinator().end(first, true, true);
        CompletableFuture<ProducerIdentity> abandoned = coordinator().init(ID, TIMEOUT, null);
        shard.scheduler.advance(Waiters.WAIT_MAX.plusSeconds(1));
        assertFails(ErrorCode.TRANSACTION_COMPLETING, abandoned::join);

        CompletableFuture<ProducerIdentity> retry = coordinator().init(ID, TIMEOUT, null);
        shard.cluster.reachable = true;
        shard.scheduler.advance(Duration.ofSeconds(1));
        assertThat(record().getProducer().getEpoch()).isEqualTo(retry.join().epoch());
    }

    @Test
    void shouldRepeatTheOutcomeInEitherProtocolAndAcrossEpochOverflow() {
        Producer first = init();
        for (GroupCoordinator replica : shard.replicas) {
            TransactionRecord.Builder aged = record().toBuilder();
            aged.getProducerBuilder().setEpoch(TransactionMachine.EPOCH_MAX);
            replica.machine().transactions().put(aged.build());
        }
        Producer last = new Producer(ID, first.producerId(), TransactionMachine.EPOCH_MAX);
        long number = join(last, 0);
        Producer next = end(last, true, true);

        assertThat(lastMarker()).isEqualTo(marker(last, number, true));
        assertThat(next.producerId()).isNotEqualTo(last.producerId());
        assertThat(next.epoch()).isZero();
        join(next, 0);
        assertThat(end(last, true, true)).isEqualTo(next);
        assertThat(end(last, true, false)).isEqualTo(last);
        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> end(last, false, true));
        assertThat(record().getPhase()).isEqualTo(PHASE_OPEN);
    }

    @Test
    void shouldKeepALateWriteOutOfTheNextTransaction() {
        Producer producer = init();
        Producer next = end(producer, false, true);
        assertFails(ErrorCode.PRODUCER_FENCED, () -> join(producer, 0));
        assertThat(shard.cluster.marked).isEmpty();
        assertThat(reinit(next).epoch()).isEqualTo(2);
        assertThat(reinit(next).epoch()).isEqualTo(2);
    }

    @Test
    void shouldTellAParticipantWhetherAMarkerWillCome() {
        Producer producer = init();
        long id = producer.producerId();
        long number = join(producer, 0);
        assertThat(shard.await(coordinator().resolve(ID, id, number, false))).isEmpty();
        assertThat(shard.await(coordinator().resolve("lost", id, 4, false))).contains(marker(producer, 4, false));

        Producer next = end(producer, true, true);
        assertThat(shard.await(coordinator().resolve(ID, id, number, false))).contains(marker(producer, number, true));
        assertFails(
                ErrorCode.INVALID_TRANSACTION_STATE,
                () -> shard.await(coordinator().resolve(ID, id, number, true)));

        long second = join(next, 0);
        assertThat(shard.await(coordinator().resolve(ID, id, second, true))).contains(marker(producer, second, false));
        assertFails(ErrorCode.TRANSACTION_ABORTED, () -> end(next, true, true));
    }

    @Test
    void shouldExpireOnlyIdleIds() {
        Producer idle = init();
        long laterMs = TransactionCoordinator.IDLE_KEPT.toMillis() + 1_000;
        Producer busy = new Producer(
                "busy", shard.await(coordinator().init("busy", TIMEOUT, null)).producerId(), 0);
        var joining = coordinator().enlist(busy, partition(0), true);
        coordinator().expireIdle(laterMs);
        shard.await(joining);

        assertThat(coordinator().list())
                .extracting(TransactionRecord::getTransactionalId)
                .containsExactly("busy");
        assertFails(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, () -> join(idle, 0));
        Producer renewed = reinit(idle);
        assertThat(reinit(idle)).isEqualTo(renewed);
        assertThat(renewed.producerId()).isNotEqualTo(idle.producerId());
    }

    @Test
    void shouldRejectInputBeyondItsLimits() {
        assertFails(
                ErrorCode.INVALID_REQUEST,
                () -> coordinator().init("", TIMEOUT, null).join());
        assertFails(
                ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                () -> coordinator().init(ID, Duration.ofHours(25), null).join());
        Producer producer = init();
        List<Integer> all =
                IntStream.range(0, Participants.PARTITIONS_MAX).boxed().toList();
        shard.await(coordinator().enlist(producer, Participants.of(Map.of(SimulatedShard.topicId("t"), all), 1), true));
        assertFails(ErrorCode.INVALID_REQUEST, () -> join(producer, Participants.PARTITIONS_MAX));

        for (int i = 1; i < TransactionCoordinator.IDS_MAX; i++) {
            shard.leader()
                    .machine()
                    .transactions()
                    .put(TransactionRecord.newBuilder()
                            .setTransactionalId("id-" + i)
                            .build());
        }
        assertFails(
                ErrorCode.THROTTLED,
                () -> coordinator().init("one-more", TIMEOUT, null).join());
        shard.featureLevel(2);
        assertFails(ErrorCode.UNSUPPORTED_VERSION, this::init);
    }

    @Test
    void shouldRejectNewIdsWhileTheKnownOnesFillTheirShareOfTheHeap() {
        Producer producer = init();
        TransactionMachine machine = shard.leader().machine().transactions();
        // One huge id stands for many, because the test's heap may be large enough for IDS_MAX ordinary ones.
        String huge = "x".repeat((int) (TransactionCoordinator.IDS_HEAP_BYTES_MAX / Character.BYTES));
        machine.put(TransactionRecord.newBuilder().setTransactionalId(huge).build());

        assertFails(ErrorCode.THROTTLED, () -> shard.await(coordinator().init("one-more", TIMEOUT, null)));
        assertThat(init().producerId()).isEqualTo(producer.producerId());

        machine.apply(
                TransactionCommand.newBuilder()
                        .setTransactionalId(huge)
                        .setExpireIdleSinceMs(0)
                        .build(),
                0);
        assertThat(shard.await(coordinator().init("one-more", TIMEOUT, null)).epoch())
                .isZero();
    }

    @Test
    void shouldDiscardASnapshotThatATransactionCommandInterrupts() {
        GroupMachine machine = new GroupMachine();
        TransactionCommand.Builder init =
                TransactionCommand.newBuilder().setTransactionalId(ID).setFreshProducerId(1);
        init.getInitBuilder().setTimeoutMs(1);
        for (CoordinatorCommand.Builder command : List.of(
                CoordinatorCommand.newBuilder().setSnapshotBegin(SnapshotBegin.getDefaultInstance()),
                CoordinatorCommand.newBuilder().setTransaction(init),
                CoordinatorCommand.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()))) {
            machine.apply(
                    machine.lastOffset() + 1, command.build().toByteString().asReadOnlyByteBuffer());
        }
        assertThat(machine.transactions().find(ID)).isNotNull();
    }

    @Test
    void shouldGiveEveryPartitionTheReportedOutcomeThroughFailuresAndSnapshots() {
        Seeds.check(20, seeds -> new TransactionCoordinatorTest().runWithFailures(seeds));
    }

    private void runWithFailures(Seeds seeds) {
        shard = new SimulatedShard(seeds, 500);
        Producer producer = init();
        shard.trouble(true);
        Map<Long, Boolean> reported = new HashMap<>();
        for (int round = 0; round < 30; round++) {
            Producer current = producer;
            boolean commit = seeds.oneIn(2);
            boolean newEpoch = seeds.oneIn(2);
            long number = retry(seeds, () -> coordinator().enlist(current, partition(0), true));
            assertThat(retry(seeds, () -> coordinator().enlist(current, partition(1), true)))
                    .isEqualTo(number);
            producer = producer(retry(seeds, () -> coordinator().end(current, commit, newEpoch)));
            assertThat(reported.put(number, commit)).isNull();
            TransactionMarker marker = marker(current, number, commit);
            assertThat(shard.cluster.marked)
                    .contains(new SimulatedCluster.Marked(0, marker), new SimulatedCluster.Marked(1, marker));
        }
        assertThat(shard.cluster.marked)
                .allMatch(one ->
                        reported.get(one.marker().getNumber()) == one.marker().getCommit());
        assertThat(shard.logStart()).isPositive();
        assertThat(shard.replayed().transactions().find(ID)).isEqualTo(record());
    }

    private <T> T retry(Seeds seeds, Supplier<CompletableFuture<T>> call) {
        for (int attempt = 0; attempt < 50; attempt++) {
            CompletableFuture<T> result = call.get();
            while (!result.isDone()) {
                shard.scheduler.advance(Duration.ofMillis(3));
                shard.cluster.reachable = !seeds.oneIn(3);
                if (seeds.oneIn(10)) {
                    shard.changeLeader();
                }
            }
            if (!result.isCompletedExceptionally()) {
                return result.join();
            }
        }
        return call.get().join();
    }

    private TransactionCoordinator coordinator() {
        return shard.leader().transactions();
    }

    private TransactionRecord record() {
        return shard.await(coordinator().describe(ID));
    }

    private Producer init() {
        return producer(shard.await(coordinator().init(ID, TIMEOUT, null)));
    }

    private Producer reinit(Producer current) {
        return producer(shard.await(
                coordinator().init(ID, TIMEOUT, new ProducerIdentity(current.producerId(), current.epoch()))));
    }

    private long join(Producer producer, int partition) {
        return shard.await(coordinator().enlist(producer, partition(partition), true));
    }

    private Producer end(Producer producer, boolean commit, boolean newEpoch) {
        return producer(shard.await(coordinator().end(producer, commit, newEpoch)));
    }

    private Producer commit(Producer producer, Written written) {
        return producer(shard.await(coordinator().commit(producer, written)));
    }

    private void stage(Producer producer, long offset) {
        shard.await(shard.leader()
                .transactionalOffsets()
                .stage(
                        producer,
                        new Membership("g", "", "", -1),
                        offsets(offset).offsets().get("g"),
                        () -> coordinator().enlist(producer, Participants.ofGroup("g"), true)));
    }

    private static Written records(int partition, long count) {
        return Written.of(List.of(new Records(SimulatedShard.topicId("t"), partition, count)), Map.of());
    }

    private static Written offsets(long offset) {
        return Written.of(
                List.of(),
                Map.of("g", List.of(new GroupService.Offset(SimulatedShard.topicId("t"), "t", 0, offset, ""))));
    }

    private TransactionMarker lastMarker() {
        return shard.cluster.marked.get(shard.cluster.marked.size() - 1).marker();
    }

    private static Producer producer(ProducerIdentity identity) {
        return new Producer(ID, identity.producerId(), identity.epoch());
    }

    private static TransactionParticipants partition(int index) {
        return Participants.of(Map.of(SimulatedShard.topicId("t"), List.of(index)), 1);
    }

    private static TransactionMarker marker(Producer producer, long number, boolean commit) {
        return TransactionMarker.newBuilder()
                .setProducerId(producer.producerId())
                .setNumber(number)
                .setCommit(commit)
                .build();
    }
}
