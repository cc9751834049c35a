package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.offsets;
import static io.gq.partition.machine.DirectQueue.range;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3, 4})
class PartitionQueueTest {

    private final DirectQueue direct;
    private final DirectGroup group;
    private final ManualClock clock;
    private QueueLeader queue;

    PartitionQueueTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        clock = direct.clock;
        queue = direct.serve(POLICY);
    }

    @Test
    void shouldGiveEachRecordToOneWorkerWithTheBatchesThatHoldIt() {
        direct.append(3, 4);

        List<Leased> first = direct.lease("a", 6);
        List<Leased> second = direct.lease("b", 100);

        assertThat(offsets(first)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(offsets(second)).containsExactly(6L, 7L, 8L, 9L, 10L, 11L);
        long held = 0;
        for (RecordBatch batch : RecordBatches.in(first.get(0).batches())) {
            held += batch.recordsCount();
        }
        assertThat(held).as("whole batches, and none that is not needed").isEqualTo(8);
        assertThat(direct.lease("c", 1)).isEmpty();
    }

    @Test
    void shouldTellOfNewRecordsAtOnceUntilItIsClosed() {
        List<List<Leased>> told = new ArrayList<>();
        queue.onAvailable(() -> told.add(direct.lease("ann", 10)));
        direct.append(1, 3);
        assertThat(told.get(0))
                .singleElement()
                .satisfies(leased -> assertThat(range(leased)).isEqualTo(new OffsetRange(0, 3)));

        queue.close();
        told.clear();
        direct.append(1, 3);
        assertThat(told).isEmpty();
    }

    @Test
    void shouldGiveAsManyAsAreAskedForThoughOneLookAtTheLogBringsFewer() {
        direct.append(400, 10);
        List<Leased> leased = direct.lease("ann", 3_995);
        assertThat(leased).hasSizeGreaterThan(1);
        assertThat(leased.stream().mapToLong(one -> range(one).size()).sum()).isEqualTo(3_995);
        assertThat(direct.lease("bob", 10))
                .singleElement()
                .satisfies(one -> assertThat(range(one)).isEqualTo(new OffsetRange(3_995, 4_000)));
    }

    @Test
    void shouldSettleInAnyOrderAndRememberItThroughARestart() throws Exception {
        direct.append(5, 2);
        Leased leased = direct.lease("a", 10).get(0);
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 3, 9)).isEmpty();
        assertThat(direct.settle(Settlement.Kind.RELEASE, leased, 1, 2)).isEmpty();
        group.machine.checkpoint();
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 0, 1)).isEmpty();
        group.restart();
        group.lead();
        queue = direct.serve(POLICY);

        assertThat(queue.depth().leased()).isEqualTo(2); // 2 and 9
        assertThat(queue.depth().acknowledged()).isEqualTo(7);
        assertThat(offsets(direct.lease("b", 10))).containsExactly(1L);
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 0, 10))
                .as("of the old lease only 2 and 9 are left")
                .containsExactly(new OffsetRange(0, 2), new OffsetRange(3, 9));
        assertThat(group.machine.queues().firstHeldOffset()).hasValue(1);
    }

    @Test
    void shouldRefuseALateAcknowledgementAndGiveTheRecordToSomebodyElse() {
        direct.append(1, 1);
        Leased slow = direct.lease("slow", 1).get(0);
        clock.advance(Duration.ofSeconds(31));
        queue.tick();
        assertThat(direct.lease("b", 1)).as("not at once").isEmpty();
        clock.advance(Duration.ofSeconds(2));

        Leased again = direct.lease("b", 1).get(0);

        assertThat(again.attempts()).isOne();
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, slow, 0, 1)).containsExactly(new OffsetRange(0, 1));
        assertThat(direct.settle(Settlement.Kind.EXTEND, again, 0, 1)).isEmpty();
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, again, 0, 1)).isEmpty();
    }

    @Test
    void shouldGiveToOthersWhatAnAnswerThatNeverCameHadGiven() throws Exception {
        direct.append(2, 2);
        assertThat(queue.lease(new LeaseRequest("ann", 77, 2, 1 << 20, Set.of(), Set.of(), false))
                        .join())
                .hasSize(1);
        List<Leased> kept = queue.lease(new LeaseRequest("ann", 78, 1, 1 << 20, Set.of(), Set.of(), false))
                .join();
        group.restart();
        group.lead();
        queue = direct.serve(POLICY);

        Settlement unreceived = settlement(Settlement.Kind.UNRECEIVED, new OffsetRange(0, 1), 77, "");
        assertThat(queue.settle(List.of(unreceived)).join()).containsExactly(List.of());
        List<Leased> again = direct.lease("bob", 2);
        assertThat(again).singleElement().satisfies(leased -> {
            assertThat(range(leased)).isEqualTo(new OffsetRange(0, 2));
            assertThat(leased.attempts()).isZero();
        });
        assertThat(queue.settle(List.of(unreceived)).join()).containsExactly(List.of());
        direct.acknowledge(again);
        direct.acknowledge(kept);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNRECEIVED", "UNRECEIVED_AFTER"})
    void shouldReleaseAnUnreceivedLeaseThatIsStillInDoubt(Settlement.Kind kind) {
        direct.append(1, 1);
        group.applyAtOnce = false;
        group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        assertThat(queue.lease(new LeaseRequest("ann", 77, 1, 1 << 20, Set.of(), Set.of(), false)))
                .isCompletedExceptionally();

        var released = queue.settle(List.of(settlement(kind, new OffsetRange(0, 1), 77, "")));
        while (!group.unapplied.isEmpty()) {
            group.applyNext();
        }
        group.applyAtOnce = true;

        assertThat(released).isCompletedWithValue(List.of(List.of()));
        assertThat(offsets(direct.lease("bob", 1))).containsExactly(0L);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNRECEIVED", "UNRECEIVED_AFTER"})
    void shouldNotConfirmAReleaseAfterLosingTheLeadership(Settlement.Kind kind) {
        group.refuseNext = ErrorCode.NOT_LEADER;

        assertThat(queue.settle(List.of(settlement(kind, new OffsetRange(0, 1), 77, ""))))
                .isCompletedExceptionally();
    }

    @Test
    void shouldReportAnUnknownOutcomeIfAStreamsReleaseFailsAfterItsAcknowledgements() {
        direct.append(1, 2);
        Leased leased = queue.lease(new LeaseRequest("ann", 77, 2, 1 << 20, Set.of(), Set.of(), false))
                .join()
                .get(0);
        group.applyAtOnce = false;
        var settled = queue.settle(List.of(
                settlement(Settlement.Kind.ACKNOWLEDGE, new OffsetRange(0, 1), leased.token(), ""),
                settlement(Settlement.Kind.UNRECEIVED_AFTER, new OffsetRange(0, 1), 77, "")));

        group.refuseNext = ErrorCode.NOT_LEADER;
        group.applyNext();

        assertFails(settled, ErrorCode.OUTCOME_UNKNOWN);
    }

    @Test
    void shouldNotLetACancelledCallReleaseTheNextWorkersLease() {
        direct.append(1, 1);
        List<CompletableFuture<List<Leased>>> calls = new ArrayList<>();
        direct.together(() -> {
            calls.add(queue.lease(new LeaseRequest("ann", 77, 1, 1 << 20, Set.of(), Set.of(), false)));
            var unused = queue.settle(List.of(settlement(Settlement.Kind.UNRECEIVED, new OffsetRange(0, 1), 77, "")));
            calls.add(queue.lease(new LeaseRequest("bob", 78, 1, 1 << 20, Set.of(), Set.of(), false)));
        });
        Leased cancelled = calls.get(0).join().get(0);
        Leased held = calls.get(1).join().get(0);

        assertThat(direct.settle(Settlement.Kind.RELEASE, cancelled, 0, 1)).containsExactly(new OffsetRange(0, 1));
        assertThat(direct.lease("eve", 1)).isEmpty();
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, held, 0, 1)).isEmpty();
    }

    @Test
    void shouldCountOnlyTheRecordThatEndsItsWorkers() {
        direct.append(1, 3); // the second one ends whoever touches it
        assertThat(offsets(direct.lease("w1", 3))).hasSize(3);
        clock.advance(Duration.ofSeconds(31));
        queue.tick();

        List<Long> done = new ArrayList<>();
        for (int worker = 2; worker < 40 && queue.letters().uncopied(0, 1).isEmpty(); worker++) {
            clock.advance(Duration.ofSeconds(100));
            queue.tick();
            List<Leased> leased = direct.lease("w" + worker, 3);
            assertThat(offsets(leased)).hasSizeLessThanOrEqualTo(1);
            if (!leased.isEmpty() && leased.get(0).from() != 1) {
                Leased one = leased.get(0);
                assertThat(one.attempts()).isZero();
                direct.settle(Settlement.Kind.ACKNOWLEDGE, one, one.from(), one.to());
                done.add(one.from());
            }
        }

        assertThat(done).containsExactlyInAnyOrder(0L, 2L);
        assertThat(queue.letters().uncopied(0, 9)).singleElement().satisfies(letter -> {
            assertThat(letter.offset()).isEqualTo(1);
            assertThat(letter.attempts()).isEqualTo(3);
        });
    }

    @Test
    void shouldNotBlameTheRecordWhoseLeaseExpiresLast() {
        queue = direct.serve(POLICY.withAttempts(POLICY.lease(), 1));
        direct.append(1, 3);
        for (String worker : List.of("ann", "bob", "ann")) {
            assertThat(direct.lease(worker, 1)).hasSize(1);
            clock.advance(Duration.ofSeconds(10));
        }
        for (int leased = 2; leased >= 0; leased--) {
            queue.tick();
            assertThat(queue.depth().leased()).isEqualTo(leased);
            clock.advance(Duration.ofSeconds(10));
        }

        assertThat(queue.letters().uncopied(0, 9))
                .as("only bob held his record alone")
                .extracting(DeadLetter::offset)
                .containsExactly(1L);
        assertThat(queue.depth().ready()).isEqualTo(2);
    }

    @Test
    void shouldTryAgainLaterEachTimeAndGiveUpAtLast() {
        direct.append(1, 1);
        for (int attempt = 0; attempt < 3; attempt++) {
            Leased leased = direct.lease("w", 1).get(0);
            assertThat(leased.attempts()).isEqualTo(attempt);
            direct.settle(Settlement.Kind.RETRY, leased, 0, 1);
            assertThat(direct.lease("w", 1)).isEmpty();
            clock.advance(Duration.ofMillis(1200L << attempt));
        }

        assertThat(direct.lease("w", 1)).isEmpty();
        DeadLetter letter = queue.letters().uncopied(0, 9).get(0);
        assertThat(letter.history())
                .hasSize(3)
                .allMatch(failure ->
                        failure.text().equals("broken") && failure.worker().equals("w"));
        queue.letters().copied(copies(List.of(0L))).join();
        assertThat(queue.letters().uncopied(0, 9)).isEmpty();
        assertThat(group.machine.queues().firstHeldOffset()).hasValue(1);
    }

    @Test
    void shouldForgetADeletedQueue() throws Exception {
        direct.append(2, 2);
        direct.lease("w", 3);
        group.machine.checkpoint();
        queue.drop(8).join();
        group.machine.checkpoint();
        group.restart();

        assertThat(group.machine.queues().ids()).isEmpty();
        assertThat(group.machine.queues().firstHeldOffset()).isEmpty();
    }

    @Test
    void shouldKeepAQueueOfWhichTheLeaderHasNotHeard() {
        direct.append(1, 2);
        Leased leased = direct.lease("w", 2).get(0);
        direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 0, 1);

        queue.drop(6).join();

        assertThat(queue.depth().acknowledged()).isOne();
        assertThat(queue.depth().leased()).isOne();
    }

    @Test
    void shouldKeepNothingOfWhatIsAcknowledgedBehindAStuckRecord() {
        direct.append(20, 50);
        Leased stuck = direct.lease("stuck", 1).get(0);
        for (int i = 0; i < 999; i++) {
            Leased leased = direct.lease("w", 1).get(0);
            direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, leased.from(), leased.to());
        }

        assertThat(stuck.from()).isZero();
        List<Long> kept = new ArrayList<>();
        group.machine.queues().forEach((id, view) -> view.forEachDelivery((offset, delivery) -> kept.add(offset)));
        assertThat(kept).as("one delivery is kept").containsExactly(0L);
    }

    @Test
    void shouldLetAnAppendTakeALeaseWhoseOwnEntryHasNotStarted() {
        DirectQueue caughtUp = new DirectQueue(Feature.WORKFLOWS.level());
        caughtUp.append(1, 1);
        int entries = caughtUp.group.log.size();
        List<CompletableFuture<List<Leased>>> leases = new ArrayList<>();

        caughtUp.together(() -> {
            leases.add(caughtUp.queue.lease(new LeaseRequest("worker", 0, 10, 1 << 20, Set.of(), Set.of(), false)));
            caughtUp.append(1, 1);
        });

        assertThat(DirectQueue.offsets(leases.get(0).join())).containsExactly(0L, 1L);
        assertThat(caughtUp.group.log).hasSize(entries + 1);
    }
}
