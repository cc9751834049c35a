package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.tier.Extent;
import io.gq.testing.MemoryObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues and delays in a tiered partition. */
class TieredQueueTest {

    private final DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);
    private final TieredPartition log = new TieredPartition(direct.group, direct.clock, new MemoryObjectStore());

    /** Opens the queue again, at the start of records that are all evicted. */
    private void replay(QueuePolicy policy, Runnable appends) {
        direct.serve(DirectQueue.POLICY).drop(8).join();
        appends.run();
        log.age();
        assertThat(log.machine().localStartOffset()).isEqualTo(log.machine().highWatermark());
        direct.serve(policy).open(0, 9).join();
    }

    @Test
    void shouldKeepUnsettledRecordsLocalSoThatAnOutageStopsNoWorker() {
        direct.serve(DirectQueue.POLICY);
        direct.append(50, 2);
        direct.acknowledge(direct.lease("worker", 60));
        log.age();
        assertThat(log.machine().localStartOffset()).isEqualTo(60);

        log.failStore(true);

        assertThat(DirectQueue.offsets(direct.lease("worker", 100)))
                .isEqualTo(DirectQueue.offsets(new OffsetRange(60, 100)));
    }

    @Test
    void shouldKeepTheAgeOfAQueueThatWaitsForTheStore() {
        replay(DirectQueue.POLICY, () -> direct.append(300, 2));
        for (int check = 0; check < 3; check++, log.runLoads()) {
            direct.queue.refreshOldest();
        }
        log.failStore(true);

        assertThatThrownBy(() -> {
                    for (int round = 0; round < 50; round++, log.runLoads()) {
                        direct.acknowledge(direct.lease("worker", 100));
                    }
                })
                .hasMessageContaining("the store is down");
        direct.queue.refreshOldest();

        assertThat(direct.queue.depth().oldest()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverEveryEvictedRecordOnceAndWakeWorkersAfterEachLoad(boolean byKey) {
        replay(DirectQueue.inOrder(byKey, false), () -> {
            for (int i = 0; i < 60; i++) {
                direct.appendKeys("a", "b");
            }
        });
        AtomicBoolean woken = new AtomicBoolean();
        var unused = direct.queue.onAvailable(() -> woken.set(true));
        List<Long> offsets = new ArrayList<>();

        while (offsets.size() < 120) {
            List<Leased> leased = direct.lease("worker", 7);
            offsets.addAll(DirectQueue.offsets(leased));
            direct.acknowledge(leased);
            if (leased.isEmpty()) {
                woken.set(false);
                log.runLoads();
                assertThat(woken).isTrue();
            }
        }

        assertThat(offsets).isEqualTo(DirectQueue.offsets(new OffsetRange(0, 120)));
    }

    @Test
    @Tag("slow")
    void shouldIndexOnlyAWindowOfAHistoryThatMayExceedTheDisks() {
        int records = 150_000;
        String[] keys = IntStream.range(0, 1_000)
                .mapToObj(i -> Character.toString(0x100 + i))
                .toArray(String[]::new);
        replay(DirectQueue.inOrder(true, false), () -> {
            for (int i = 0; i < records / keys.length; i++) {
                direct.appendKeys(keys);
            }
        });

        for (int i = 0; i < 500; i++) {
            direct.queue.tick();
            log.runLoads();
        }

        assertThat(indexed()).isBetween(100_000L, 120_000L);
        List<Long> offsets = new ArrayList<>();
        for (int idle = 0; offsets.size() < records && idle < 10; log.runLoads()) {
            List<Leased> leased = direct.lease("worker", 1_000);
            offsets.addAll(DirectQueue.offsets(leased));
            direct.acknowledge(leased);
            idle = leased.isEmpty() ? idle + 1 : 0;
            assertThat(indexed()).isLessThan(120_000L);
        }
        assertThat(offsets).isEqualTo(DirectQueue.offsets(new OffsetRange(0, records)));
    }

    private long indexed() {
        return log.machine()
                .queues()
                .read(DirectQueue.ID, queue -> queue.head().count(Delivery.State.READY))
                .orElseThrow();
    }

    @Test
    void shouldApplyARecordsOwnRetryLimitWhenItsChunkHasLeftTheCache() {
        replay(DirectQueue.POLICY, () -> direct.appendAsking(BrokerHeaders.ATTEMPTS_MAX, "1"));
        List<Leased> leased = List.of();
        while (leased.isEmpty()) {
            log.runLoads();
            leased = direct.lease("worker", 1);
        }
        log.restart();
        direct.serve(DirectQueue.POLICY);

        CompletableFuture<?> failed = direct.queue.settle(List.of(DirectQueue.settlement(
                Settlement.Kind.RETRY,
                DirectQueue.range(leased.get(0)),
                leased.get(0).token(),
                "broken")));
        assertThat(failed).isNotDone();
        log.runLoads();

        assertThat(failed).isCompleted();
        assertThat(direct.queue.depth().dying()).isEqualTo(1);
    }

    @Test
    void shouldSkipNoRecordOfAMissingObject() throws IOException {
        replay(DirectQueue.POLICY, () -> direct.append(10, 1));
        log.store.delete(TieredPartition.nameOf(log.extents().get(0)));
        assertThat(direct.lease("worker", 10)).isEmpty();
        log.runLoads();

        DelayedPartition.assertFails(
                direct.queue.lease(new LeaseRequest("worker", 0, 10, 1 << 20, Set.of(), Set.of(), false)),
                ErrorCode.STORAGE_ERROR);
        direct.tickLater();
        assertThat(direct.queue.firstUnsettled()).isZero();
    }

    @Test
    void shouldLeaseWhatPrecedesAMissingObjectAndLetThoseLeasesExpire() throws IOException {
        replay(DirectQueue.inOrder(false, true), () -> direct.append(40, 1));
        Extent missing = log.extents().get(1);
        log.store.delete(TieredPartition.nameOf(missing));

        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < missing.firstOffset()) {
            offsets.addAll(DirectQueue.offsets(direct.lease("worker", 100)));
            log.runLoads();
        }
        assertThat(offsets).isEqualTo(DirectQueue.offsets(new OffsetRange(0, missing.firstOffset())));
        direct.clock.advance(DirectQueue.POLICY.lease());
        direct.tickLater();
        log.runLoads();
        direct.tickLater();
        assertThat(direct.queue.depth().leased()).isZero();
    }

    @Test
    void shouldHoldRetentionButNotEvictionDuringAReplay() {
        replay(DirectQueue.POLICY, () -> direct.append(10, 1));
        direct.append(10, 1);

        log.age();

        assertThat(log.machine().localStartOffset()).isEqualTo(20);
        assertThat(log.machine().holdOffset()).isZero();
    }

    @Test
    void shouldRelocateALongDelaySoThatItNeitherPinsTheLogNorNeedsTheStore() throws IOException {
        DelayedPartition delays = new DelayedPartition(Feature.LEVEL_KNOWN);
        TieredPartition tiered = new TieredPartition(delays.group, delays.clock, new MemoryObjectStore());
        delays.restart();
        tiered.leadNextTerm();
        delays.appender = tiered.appender;
        delays.dispatcher = new DelayedDispatcher(
                tiered.machine(),
                delays.group,
                tiered.appender,
                new DelayedDispatcher.Outside(
                        delays::now,
                        DelayedPartition.NO_CALENDAR,
                        Runnable::run,
                        DelayedPartition.UNREACHABLE,
                        any -> false),
                PartitionMetrics.NONE);
        tiered.relocate = delays.dispatcher::relocateBelow;
        delays.send(DelayedPartition.delayed("late", Duration.ofDays(1).toMillis()));
        tiered.append(20);

        tiered.age();
        delays.pass(1);
        tiered.run();
        assertThat(tiered.machine().localStartOffset()).isEqualTo(41);

        tiered.failStore(true);
        delays.pass(Duration.ofDays(1).toMillis());
        tiered.failStore(false);
        assertThat(tiered.consume()).hasSize(41).endsWith("late");
    }
}
