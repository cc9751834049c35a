package io.gq.partition.machine;

import static io.gq.core.queue.Settlement.Kind.ACKNOWLEDGE;
import static io.gq.core.queue.Settlement.Kind.CANCEL;
import static io.gq.core.queue.Settlement.Kind.EXTEND;
import static io.gq.core.queue.Settlement.Kind.REJECT;
import static io.gq.core.queue.Settlement.Kind.RELEASE;
import static io.gq.core.queue.Settlement.Kind.RETRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.Settlement;
import io.gq.partition.state.queue.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Settlements that a worker sends again, because it did not receive the response. */
final class RepeatedSettlementsTest {

    private static final List<OffsetRange> FIRST = List.of(OffsetRange.of(0));

    private final DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);

    @ParameterizedTest
    @EnumSource(names = {"ACKNOWLEDGE", "RELEASE", "RETRY", "REJECT"})
    void shouldAcceptARepetitionWithoutASecondEffect(Settlement.Kind kind) throws IOException {
        Leased leased = lease(3);
        assertThat(direct.settle(kind, leased, 0, 3)).isEmpty();
        QueueDepth once = direct.queue.depth();

        assertThat(direct.settle(kind, leased, 0, 3)).isEmpty();
        direct.restart();
        assertThat(direct.settle(kind, leased, 1, 2)).as("after a replay").isEmpty();
        direct.group.machine.checkpoint();
        direct.restart();
        assertThat(direct.settle(kind, leased, 0, 3)).as("after a checkpoint").isEmpty();

        assertThat(direct.queue.depth()).isEqualTo(once);
    }

    @Test
    void shouldAcceptARepetitionInTheSameEntry() {
        List<Settlement> settlement = List.of(acknowledgement(lease(1), 0));
        List<CompletableFuture<List<List<OffsetRange>>>> responses = new ArrayList<>();

        direct.together(() -> {
            responses.add(direct.queue.settle(settlement));
            responses.add(direct.queue.settle(settlement));
        });

        assertThat(responses).allMatch(response -> response.join().get(0).isEmpty());
        assertThat(direct.queue.depth().acknowledged()).isOne();
    }

    @Test
    void shouldLeaveTheNextLeaseAloneWhenAFailureIsRepeated() {
        Leased leased = lease(1);
        for (int attempt = 1; attempt < 3; attempt++) {
            assertThat(direct.settle(RETRY, leased, 0, 1)).isEmpty();
            direct.clock.advance(Duration.ofSeconds(10));
            Leased next = direct.lease("other", 1).get(0);
            assertThat(direct.settle(RETRY, leased, 0, 1)).isEmpty();
            assertThat(next.attempts()).isEqualTo(attempt);
            assertThat(direct.queue.depth().leased()).isOne();
            leased = next;
        }

        assertThat(direct.settle(RETRY, leased, 0, 1)).isEmpty();
        assertThat(direct.settle(RETRY, leased, 0, 1)).as("the last attempt").isEmpty();
        assertThat(direct.queue.depth().dying()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"ACKNOWLEDGE", "RELEASE", "RETRY", "REJECT"})
    void shouldRejectAWorkerWhoseLeaseExpired(Settlement.Kind kind) {
        Leased lost = lease(1);
        direct.clock.advance(Duration.ofSeconds(31));
        direct.queue.tick();
        direct.tickLater();
        Leased next = direct.lease("worker", 1).get(0);
        assertThat(direct.settle(kind, lost, 0, 1)).isEqualTo(FIRST);

        assertThat(direct.settle(kind, next, 0, 1)).isEmpty();

        assertThat(direct.settle(kind, lost, 0, 1)).isEqualTo(FIRST);
    }

    @Test
    void shouldRejectOnlyTheOffsetsThatEndedInAnotherWay() {
        Leased leased = lease(6);
        direct.settle(ACKNOWLEDGE, leased, 0, 1);
        direct.settle(RELEASE, leased, 1, 2);
        direct.settle(ACKNOWLEDGE, leased, 2, 3);
        direct.settle(CANCEL, leased, 3, 4);
        direct.settle(ACKNOWLEDGE, leased, 4, 5);

        assertThat(direct.settle(ACKNOWLEDGE, leased, 0, 7))
                .containsExactly(OffsetRange.of(1), OffsetRange.of(3), OffsetRange.of(6));
        assertThat(direct.settle(EXTEND, leased, 0, 1)).isEqualTo(FIRST);
        assertThat(direct.settle(REJECT, leased, 0, 1)).isEqualTo(FIRST);
    }

    @Test
    void shouldRecogniseAWorkerThatHasNoToken() {
        Leased leased = lease(3);
        direct.settle(ACKNOWLEDGE, leased, 0, 1);
        direct.settle(REJECT, leased, 1, 2);
        direct.settle(RETRY, leased, 2, 3);

        assertThat(hasSettled("worker", ACKNOWLEDGE, 0)).isCompletedWithValue(true);
        assertThat(hasSettled("worker", REJECT, 1)).isCompletedWithValue(true);
        assertThat(hasSettled("other", ACKNOWLEDGE, 0)).isCompletedWithValue(false);
        assertThat(hasSettled("worker", ACKNOWLEDGE, 1)).isCompletedWithValue(false);
        assertThat(hasSettled("worker", RETRY, 2)).isCompletedWithValue(true);
        assertThat(hasSettled("worker", RETRY, 0)).isCompletedWithValue(false);
        assertThat(hasSettled("worker", EXTEND, 2)).isCompletedWithValue(false);

        direct.group.barrier = CompletableFuture.failedFuture(new BrokerException(ErrorCode.NO_QUORUM, "cut off"));
        assertThat(hasSettled("other", ACKNOWLEDGE, 0)).isCompletedExceptionally();
    }

    @Test
    void shouldKeepTheLastTenThousandRangesInBoundedRows() throws IOException {
        direct.append(60, 1_000);
        List<List<Leased>> rounds = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            List<Leased> leases = direct.lease("worker", 10_000);
            // In descending order, no two of them merge into one range.
            List<Settlement> singly = leases.stream()
                    .flatMap(leased -> DirectQueue.offsets(DirectQueue.range(leased)).stream()
                            .map(offset -> acknowledgement(leased, offset)))
                    .sorted(Comparator.comparingLong(Settlement::from).reversed())
                    .toList();
            assertThat(singly.size()).isEqualTo(10_000);
            for (int from = 0; from < singly.size(); from += 100) {
                assertThat(direct.queue.settle(singly.subList(from, from + 100)).join())
                        .allMatch(List::isEmpty);
            }
            assertThat(direct.queue.settle(singly.subList(0, 100)).join()).allMatch(List::isEmpty);
            assertThat(remembered()).isBetween(10_000, 20_000);
            rounds.add(leases);
        }

        direct.group.machine.checkpoint();
        direct.restart();
        direct.acknowledge(rounds.get(5));
        assertThat(direct.settle(ACKNOWLEDGE, rounds.get(0).get(0), 0, 1)).isEqualTo(FIRST);
        assertThat(direct.group.machine.appliesFromMemory(acknowledgeAnother())).isTrue();
    }

    @Test
    void shouldForgetASettlementOnlyAfterTwoMinutes() {
        Leased first = lease(1);
        direct.acknowledge(List.of(first));
        for (int second = 1; second <= 240; second++) {
            direct.clock.advance(Duration.ofSeconds(1));
            acknowledgeAnother();
            if (second == 120) {
                assertThat(direct.settle(ACKNOWLEDGE, first, 0, 1)).isEmpty();
            }
        }

        assertThat(direct.settle(ACKNOWLEDGE, first, 0, 1)).isEqualTo(FIRST);
        assertThat(remembered()).isBetween(120, 220);
    }

    @Test
    void shouldStoreNothingUntilTheUpgradeIsFinalized() {
        direct.level = Feature.REPEATED_SETTLEMENTS.level() - 1;
        Leased leased = lease(1);
        direct.acknowledge(List.of(leased));

        assertThat(direct.settle(ACKNOWLEDGE, leased, 0, 1)).isEqualTo(FIRST);
        assertThat(remembered()).isZero();
    }

    private Leased lease(int records) {
        direct.append(1, records);
        return direct.lease("worker", records).get(0);
    }

    /** Returns the command of the acknowledgement. */
    private ByteBuffer acknowledgeAnother() {
        direct.acknowledge(List.of(lease(1)));
        return direct.group.log.get(direct.group.log.size() - 1).command();
    }

    private static Settlement acknowledgement(Leased leased, long offset) {
        return DirectQueue.settlement(ACKNOWLEDGE, OffsetRange.of(offset), leased.token(), "");
    }

    private CompletableFuture<Boolean> hasSettled(String worker, Settlement.Kind kind, long offset) {
        return direct.queue.hasSettled(worker, List.of(DirectQueue.settlement(kind, OffsetRange.of(offset), 0, "")));
    }

    private int remembered() {
        return direct.group
                .machine
                .queues()
                .read(DirectQueue.ID, queue -> queue.settled(any -> true).size())
                .orElseThrow();
    }
}
