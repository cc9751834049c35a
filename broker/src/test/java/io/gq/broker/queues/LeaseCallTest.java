package io.gq.broker.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.letters.LocalPartition;
import io.gq.core.Feature;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.QueueService.Lease;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseCallTest {

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final QueuePolicy POLICY = QueuePolicy.DEFAULT.withOrder(false, true);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final LocalPartition first = new LocalPartition(scheduler.clock(), () -> Feature.LEVEL_KNOWN);
    private final LocalPartition second = new LocalPartition(scheduler.clock(), () -> Feature.LEVEL_KNOWN);
    private final List<QueueLeader> leaders = new ArrayList<>(List.of(first.queue(0, POLICY), second.queue(1, POLICY)));

    @Test
    void shouldGiveANewRecordToOneWaitingCallAndTimeOutTheOther() {
        List<CompletableFuture<Lease>> calls = List.of(call(0), call(1));
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        append(second, "0");
        assertThat(calls).filteredOn(CompletableFuture::isDone).hasSize(1);
        scheduler.advance(WAIT);

        assertThat(calls).flatMap(LeaseCallTest::records).hasSize(1);
        assertThat(scheduler.pending()).isZero();
    }

    @Test
    void shouldReturnALeaseThatCommitsJustAfterTheWait() {
        append(first, "0");
        first.holdCommits();
        CompletableFuture<Lease> call = call(0);

        scheduler.advance(WAIT);
        first.commit();

        assertThat(records(call)).hasSize(1);
        assertThat(scheduler.pending()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReleaseALeaseThatCommitsAfterTheCallHasEnded(boolean cancelled) {
        append(first, "0");
        first.holdCommits();
        CompletableFuture<Lease> call = call(0);
        if (cancelled) {
            call.cancel(false);
        } else {
            scheduler.advance(WAIT.plus(LeaseCall.GRACE));
            assertThat(records(call)).isEmpty();
        }

        first.commit();

        assertThat(records(call(0))).extracting(Leased::attempts).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportALeaseWhoseOutcomeIsUnknown(boolean inTheAppend) {
        if (!inTheAppend) {
            append(first, "0");
        }
        first.holdCommits();
        CompletableFuture<Lease> call = call(0, 77);
        if (inTheAppend) {
            var unused = first.startAppend(List.of("task"));
        }

        first.commitWithoutResponse();

        assertThatThrownBy(() -> records(call)).hasMessageContaining("may or may not have been committed");
    }

    @Test
    void shouldReportALeaseThatOutlastsANumberedCall() {
        append(first, "0");
        first.holdCommits();
        CompletableFuture<Lease> call = call(0, 77);

        scheduler.advance(WAIT.plus(LeaseCall.GRACE));

        assertThatThrownBy(() -> records(call)).hasMessageContaining("may or may not have been committed");
    }

    @Test
    void shouldServeTheHighestPriorityFirstAndOtherwiseTakeTurns() {
        append(first, "1", "1");
        append(second, "1", "1", "9", "9");

        assertThat(IntStream.range(0, 6).map(turn -> records(call(turn)).get(0).partition()))
                .containsExactly(1, 1, 0, 1, 0, 1);
    }

    @Test
    void shouldFailWhenTheLastPartitionMovesAway() {
        CompletableFuture<Lease> call = call(0);
        List<QueueLeader> former = List.copyOf(leaders);

        leaders.clear();
        former.forEach(QueueLeader::close);

        assertThatThrownBy(() -> records(call)).hasMessageContaining("leads no partition");
    }

    private void append(LocalPartition partition, String... priorities) {
        for (String priority : priorities) {
            partition.append(List.of("task"), new RecordHeader(BrokerHeaders.PRIORITY, UTF_8.encode(priority)));
        }
        leaders.forEach(QueueLeader::tick);
    }

    private CompletableFuture<Lease> call(int turn) {
        return call(turn, 0);
    }

    private CompletableFuture<Lease> call(int turn, long number) {
        LeaseRequest request = new LeaseRequest("worker-" + turn, number, 1, 1 << 20, Set.of(), Set.of(), false);
        return new LeaseCall(
                        request,
                        () -> leaders.stream()
                                .map(leader -> new LeaseCall.Candidate(leader, POLICY.lease()))
                                .toList(),
                        turn,
                        QueueMetrics.NONE)
                .start(scheduler, WAIT);
    }

    private static List<Leased> records(CompletableFuture<Lease> call) {
        assertThat(call).isDone();
        return call.join().records();
    }
}
