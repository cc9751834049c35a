package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.letters.LocalPartition;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.service.QueueService;
import io.gq.core.service.WorkStream;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams over real partitions, whose entries are counted. */
class WorkerStreamTest {

    private static final Duration CREDIT_MAX = Duration.ofSeconds(10);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final LocalPartition first = new LocalPartition(scheduler.clock(), () -> Feature.LEVEL_KNOWN);
    private final LocalPartition second = new LocalPartition(scheduler.clock(), () -> Feature.LEVEL_KNOWN);
    private final List<QueueLeader> leaders = new ArrayList<>();

    private void serve(QueuePolicy policy) {
        leaders.addAll(List.of(first.queue(0, policy), second.queue(1, policy)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAppendLeaseAndAcknowledgeWithOneEntryAndOneResponsePerRecord(boolean jobs) {
        serve(QueuePolicy.DEFAULT.withJobs(jobs));
        Worker worker = new Worker(1, 1_000);
        long entries = first.entries();

        for (int i = 0; i < 100; i++) {
            append(first, 1);
            worker.acknowledge(worker.leased.get(i), true);
        }

        assertThat(first.entries() - entries).isEqualTo(100);
        assertThat(worker.messages).as("with the confirmation of the stream").isEqualTo(101);
        assertThat(leaders.get(0).depth().acknowledged()).isEqualTo(99);

        scheduler.advance(Duration.ofMillis(100));
        leaders.get(0).tick();
        scheduler.advance(Duration.ofMillis(100));
        assertThat(leaders.get(0).depth().acknowledged()).isEqualTo(100);
        assertThat(worker.settled).hasSize(100);
    }

    @Test
    void shouldLeaseToAWaitingCallInTheAppend() {
        serve(QueuePolicy.DEFAULT);
        CompletableFuture<QueueService.Lease> call =
                new LeaseCall(request(1), this::candidates, 0, QueueMetrics.NONE).start(scheduler, CREDIT_MAX);
        long entries = second.entries();

        append(second, 3);

        assertThat(call.getNow(QueueService.Lease.EMPTY).records())
                .extracting(Leased::to)
                .containsExactly(3L);
        assertThat(second.entries() - entries).isOne();
    }

    @Test
    void shouldNotDeferAnAcknowledgementForWhichTheWorkerOrAKeyWaits() {
        leaders.addAll(List.of(
                first.queue(0, QueuePolicy.DEFAULT), second.queue(1, QueuePolicy.DEFAULT.withOrder(true, false))));
        Worker worker = new Worker(1, 10);
        append(first, 1);
        worker.acknowledge(worker.leased.get(0), false);
        assertThat(worker.settled).hasSize(1);

        append(second, 2);
        assertThat(worker.offsets(1)).containsExactly(0L);
        worker.acknowledge(worker.leased.get(1), true);
        assertThat(worker.offsets(1)).containsExactly(0L, 1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAStreamThatFailsUnexpectedlyAndLeaseNothingMoreToIt(boolean withError) {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 10);
        worker.onSend = () -> {
            if (withError) {
                throw new LinkageError("a missing class");
            }
            throw new IllegalStateException("a defect");
        };

        append(first, 1);
        append(first, 1);

        assertThat(worker.ended).isCompletedWithValue(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(new Worker(2, 10).offsets(0)).containsExactly(1L);
    }

    @Test
    void shouldDeliverNothingBeforeTheCommit() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 10);
        first.holdCommits();
        append(first, 2);
        append(first, 1);
        assertThat(worker.leased).isEmpty();

        first.commit();

        assertThat(worker.offsets(0)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void shouldShareTheCreditAmongPartitionsAndPassTheRestToOtherWorkers() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 5);
        first.holdCommits();
        append(first, 3);
        append(second, 4);
        first.commit();
        assertThat(worker.offsets(0)).containsExactly(0L, 1L, 2L);
        assertThat(worker.offsets(1)).containsExactly(0L, 1L);

        assertThat(new Worker(2, 1).offsets(1)).containsExactly(2L);
        worker.stream.credit(6, 0);
        assertThat(worker.offsets(1)).containsExactly(0L, 1L, 3L);
    }

    @Test
    void shouldLeaseNothingAgainstCreditThatIsWithdrawnLapsedOrUnread() {
        serve(QueuePolicy.DEFAULT);
        Worker lapsed = new Worker(1, 5);
        scheduler.advance(CREDIT_MAX.plusMillis(1));
        Worker withdrawn = new Worker(2, 5);
        withdrawn.stream.credit(0, 0);
        Worker slow = new Worker(3, 5);
        slow.ready = false;

        append(first, 1);
        assertThat(leaders.get(0).depth().leased()).isZero();

        slow.ready = true;
        slow.stream.resume();
        assertThat(slow.offsets(0)).containsExactly(0L);
        assertThat(lapsed.leased).isEmpty();
    }

    @Test
    void shouldReportWhenALeaseBeganOnTheWorkersClock() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 0);
        worker.stream.credit(1, 500);
        scheduler.advance(Duration.ofSeconds(3));
        first.holdCommits();
        append(first, 1);
        scheduler.advance(Duration.ofSeconds(2));
        first.commit();

        assertThat(worker.leasedAtMs).isEqualTo(3_500);
    }

    @Test
    void shouldCommitAcknowledgementsAndReleaseUnsentRecordsWhenFinished() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 10);
        append(first, 1);
        worker.acknowledge(worker.leased.get(0), true);
        second.holdCommits();
        append(second, 1);

        worker.stream.finish(null);
        second.commit();

        assertThat(worker.ended).isCompletedWithValue(null);
        assertThat(worker.settled).hasSize(1);
        assertThat(worker.offsets(1)).isEmpty();
        assertThat(new Worker(2, 10).leased).extracting(Leased::partition).containsExactly(1);
    }

    @Test
    void shouldReleaseOnlyWhatABrokenStreamDidNotReceive() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 10_000);
        for (int i = 0; i < 1_500; i++) {
            append(first, 1);
        }
        worker.stream.finish(null);
        long lastToken = worker.leased.get(1).token();

        leaders.get(0)
                .settle(List.of(new Settlement(
                        Settlement.Kind.UNRECEIVED_AFTER, 0, lastToken, lastToken + 1, 1, Duration.ZERO, "")))
                .join();

        assertThat(leaders.get(0).depth().leased()).isEqualTo(2);
        assertThat(new Worker(2, 1).offsets(0)).containsExactly(2L);
    }

    @Test
    void shouldKeepTheCreditWhenAPartitionMovesAwayAndEndWithTheLast() {
        serve(QueuePolicy.DEFAULT);
        Worker worker = new Worker(1, 3);
        leaders.remove(0).close();
        append(second, 2);
        assertThat(worker.offsets(1)).containsExactly(0L, 1L);

        leaders.remove(0).close();

        assertThat(worker.ended).isCompletedWithValue(ErrorCode.LEADER_NOT_AVAILABLE);
    }

    private static void append(LocalPartition partition, int records) {
        var unused = partition.startAppend(Collections.nCopies(records, "task"));
    }

    private static LeaseRequest request(long call) {
        return new LeaseRequest("worker-" + call, call, 100, 1 << 20, Set.of(), Set.of(), true);
    }

    private List<LeaseCall.Candidate> candidates() {
        return leaders.stream()
                .map(leader -> new LeaseCall.Candidate(leader, leader.leaseDuration()))
                .toList();
    }

    private final class Worker implements WorkStream.Receiver, WorkerStream.Source {
        final WorkStream stream;
        final List<Leased> leased = new ArrayList<>();
        final List<WorkStream.Settled> settled = new ArrayList<>();
        final CompletableFuture<@Nullable ErrorCode> ended = new CompletableFuture<>();
        boolean ready = true;
        Runnable onSend = () -> {};
        int messages;
        long leasedAtMs;

        Worker(long call, long credit) {
            stream = new WorkerStream(
                    request(call),
                    CREDIT_MAX,
                    this,
                    this,
                    scheduler,
                    () -> scheduler.clock().millis() * 1_000_000,
                    QueueMetrics.NONE);
            stream.credit(credit, 0);
        }

        void acknowledge(Leased one, boolean deferrable) {
            Settlement settlement = new Settlement(
                    Settlement.Kind.ACKNOWLEDGE, one.partition(), one.from(), one.to(), one.token(), Duration.ZERO, "");
            stream.settle(one.token(), List.of(settlement), deferrable);
        }

        List<Long> offsets(int partition) {
            return leased.stream()
                    .filter(one -> one.partition() == partition)
                    .flatMap(one -> LongStream.range(one.from(), one.to()).boxed())
                    .toList();
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void send(WorkStream.@Nullable Delivery delivery, List<WorkStream.Settled> results) {
            onSend.run();
            messages++;
            settled.addAll(results);
            if (delivery != null) {
                leased.addAll(delivery.lease().records());
                leasedAtMs = delivery.leasedAtMs();
            }
        }

        @Override
        public void ended(@Nullable BrokerException cause) {
            ended.complete(cause == null ? null : cause.code());
        }

        @Override
        public List<LeaseCall.Candidate> partitions() {
            return candidates();
        }

        @Override
        public int nextTurn() {
            return 0;
        }

        @Override
        public boolean hasPriorities() {
            return false;
        }

        @Override
        public Runnable waiting() {
            return () -> {};
        }

        @Override
        public Runnable onOpened(Runnable listener) {
            return () -> {};
        }

        @Override
        public CompletableFuture<List<@Nullable BrokerException>> settle(
                List<Settlement> settlements, boolean deferrable) {
            return leaders.get(settlements.get(0).partition())
                    .settle(settlements, deferrable)
                    .thenApply(rejected -> Collections.singletonList(
                            rejected.get(0).isEmpty() ? null : new BrokerException(ErrorCode.LEASE_LOST, "lost")));
        }
    }
}
