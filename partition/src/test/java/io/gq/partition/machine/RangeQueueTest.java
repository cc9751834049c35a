package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueRange;
import io.gq.core.queue.Job;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.MemoryObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backfill queues. The timestamp of each record that {@link TieredPartition} appends is ten times its offset. */
class RangeQueueTest {

    private final DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);
    private final TieredPartition log = new TieredPartition(direct.group, direct.clock, new MemoryObjectStore());
    private QueuePolicy policy = DirectQueue.POLICY;

    @BeforeEach
    void evictAHundredRecords() {
        direct.serve(policy).drop(8).join();
        log.append(50);
        log.age();
        assertThat(log.machine().localStartOffset()).isEqualTo(100);
    }

    private CompletableFuture<Void> opening(boolean byKey, @Nullable Long fromMs, @Nullable Long toMs) {
        policy = DirectQueue.inOrder(byKey, false).withRange(QueueRange.ofMillis(fromMs, toMs));
        return direct.serve(policy).openRange(false, 9);
    }

    private void open(boolean byKey, @Nullable Long fromMs, @Nullable Long toMs) {
        CompletableFuture<Void> opened = opening(byKey, fromMs, toMs);
        log.runLoads();
        assertThat(opened).isCompleted();
    }

    private List<Leased> lease(int records) {
        List<Leased> leased = direct.lease("worker", records);
        while (leased.isEmpty() && !log.loads.isEmpty()) {
            log.runLoads();
            leased = direct.lease("worker", records);
        }
        return leased;
    }

    private List<Long> drain() {
        List<Long> delivered = new ArrayList<>();
        for (List<Leased> leased = lease(7); !leased.isEmpty(); leased = lease(7)) {
            delivered.addAll(offsets(leased));
            direct.acknowledge(leased);
        }
        return delivered;
    }

    private void buryNext(int records) {
        for (int i = 0; i < records; i++) {
            Leased leased = lease(1).get(0);
            assertThat(direct.settle(Settlement.Kind.REJECT, leased, leased.from(), leased.to()))
                    .isEmpty();
            direct.queue
                    .letters()
                    .copied(DirectQueue.copies(List.of(leased.from())))
                    .join();
        }
    }

    private void redrive(long offset) {
        assertThat(direct.queue.letters().redrive(DirectJobs.redriven(offset, "again" + offset)))
                .isCompletedWithValue(1);
    }

    private void restart() {
        log.restart();
        direct.serve(policy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverExactlyARangeThatStartsAndEndsInsideBatches(boolean byKey) {
        CompletableFuture<Void> opened = opening(byKey, 105L, 830L);
        assertThat(opened).as("waits for the store").isNotDone();
        log.runLoads();

        assertThat(direct.queue.depth().ready()).isEqualTo(72);
        assertThat(direct.queue.depth().finished()).isFalse();
        assertThat(log.machine().holdOffset()).isEqualTo(11);
        assertThat(drain()).isEqualTo(offsets(new OffsetRange(11, 83)));
        assertThat(direct.queue.depth().finished()).isTrue();
    }

    @Test
    void shouldContinueWithNewRecordsIfTheRangeHasNoEnd() {
        open(false, 950L, null);
        direct.append(1, 2);

        assertThat(drain()).isEqualTo(offsets(new OffsetRange(95, 102)));
        assertThat(direct.queue.depth().finished()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldAndDeliverNothingOnceItHasFinished(boolean byKey) {
        open(byKey, null, 5_000L);
        assertThat(drain()).hasSize(100);

        direct.append(5, 2); // with timestamps inside the range
        restart();
        direct.tickLater();
        log.age();

        assertThat(direct.queue.available()).isFalse();
        assertThat(direct.queue.isIdle()).isTrue();
        assertThat(direct.queue.depth()).isEqualTo(new QueueDepth(0, 0, 0, 0, 0, 0, 0, 0, 100, 0, Duration.ZERO, true));
        assertThat(log.machine().localStartOffset()).isEqualTo(110);
        log.trim(110);
        assertThat(log.machine().logStartOffset()).isEqualTo(110);
        assertThat(direct.queue.depth().finished()).isTrue();
    }

    @Test
    void shouldKeepTheOffsetsThatTheFirstLeaderChose() {
        open(false, 980L, 5_000L);
        direct.append(5, 2);
        restart();

        open(false, 980L, 5_000L);

        assertThat(drain()).containsExactly(98L, 99L);
    }

    @Test
    void shouldDeliverNothingFromAPartitionThatWasAddedLater() {
        direct.serve(policy.withRange(QueueRange.ofMillis(null, 500L)))
                .openRange(true, 9)
                .join();

        assertThat(drain()).isEmpty();
        assertThat(direct.queue.depth().finished()).isTrue();
    }

    @Test
    void shouldStayClosedWhileTheStoreCannotResolveATime() {
        log.failStore(true);

        CompletableFuture<Void> opened = opening(false, 105L, 830L);
        log.runLoads();

        DelayedPartition.assertFails(opened, ErrorCode.NOT_READY);
        assertThat(direct.queue.opened()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverRedrivenLettersBeyondTheEndAndNothingAroundThem(boolean byKey) {
        open(byKey, 0L, 60L);
        buryNext(4);
        redrive(0);
        redrive(1);
        direct.append(1, 2);
        redrive(2);
        direct.append(1, 2);
        restart();

        assertThat(direct.queue.depth().ready()).isEqualTo(5);
        assertThat(drain()).containsExactlyInAnyOrder(4L, 5L, 100L, 101L, 104L);
        assertThat(direct.queue.depth().finished()).isTrue();

        redrive(3);
        direct.append(1, 2);

        assertThat(direct.queue.depth().finished()).isFalse();
        assertThat(log.machine().holdOffset()).isEqualTo(107);
        assertThat(drain()).containsExactly(107L);
        assertThat(direct.queue.depth().finished()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPurgeTheRangeAndItsRedrivenLettersWithoutTheStore(boolean byKey) {
        open(byKey, 0L, 900L);
        buryNext(1);
        redrive(0);
        direct.append(1, 2);
        log.failStore(true);

        assertThat(direct.queue.purge()).isCompletedWithValue(90L);
        assertThat(direct.queue.depth().finished()).isTrue();
    }

    @Test
    void shouldRestoreTheEndAndTheRedrivenLetters() throws IOException {
        DirectJobs source = new DirectJobs(Feature.LEVEL_KNOWN);
        QueuePolicy ranged = policy.withRange(QueueRange.ofMillis(null, 1_000L));
        source.enqueue(DirectJobs.job("dead"), DirectJobs.job("pending"));
        source.direct.queue.drop(8).join();
        source.direct.serve(ranged).openRange(false, 9).join();
        source.runNext(Settlement.Kind.REJECT, "broken");
        source.copyLetters();
        source.enqueue(DirectJobs.job("late"));
        source.direct.queue.letters().redrive(DirectJobs.redriven(0, "dead")).join();
        source.enqueue(DirectJobs.job("later"));
        LoadedPartition target = new LoadedPartition(new DirectGroup(), source.direct.clock);
        target.configure(
                new ConfigBuilder(source.direct.group.config).loading(true).build());

        target.restore(source.direct.group);
        target.open();

        LeaseRequest request = new LeaseRequest("worker", 0, 100, 1 << 20, Set.of(), Set.of(), false);
        assertThat(offsets(target.queue(ranged).lease(request).join())).containsExactly(1L, 3L);
    }

    @Test
    void shouldLeaveTheIdsOfLaterJobsToTheirOwnQueue() {
        DirectJobs jobs = new DirectJobs(Feature.LEVEL_KNOWN);
        jobs.enqueue(DirectJobs.job("early"));
        jobs.direct.queue.drop(8).join();
        jobs.direct
                .serve(policy.withRange(QueueRange.ofMillis(null, 1_000L)))
                .openRange(false, 9)
                .join();
        jobs.enqueue(DirectJobs.job("late"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");

        assertThat(jobs.find("late")).isEmpty();
        assertThat(jobs.direct.queue.jobs().list(null, 0, 10))
                .extracting(Job::id)
                .containsExactly("early");
        jobs.pass(DirectJobs.WINDOW.multipliedBy(2));
        assertThat(jobs.enqueue(DirectJobs.job("late")).known()).isEmpty();
    }
}
