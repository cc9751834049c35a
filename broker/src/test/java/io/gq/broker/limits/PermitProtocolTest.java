package io.gq.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.partition.leader.queue.SharedThrottle.Load;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs allocators and accounts over a simulated network and clock. Deposed leaders keep sending and responding. */
class PermitProtocolTest {

    private final Random random = new Random(1);
    private final NavigableMap<Long, List<Runnable>> events = new TreeMap<>();
    private final List<PermitAllocator> allocators = new ArrayList<>();
    private final List<Partition> partitions =
            IntStream.range(0, 6).mapToObj(Partition::new).toList();
    private QueueLimits limits = QueueLimits.NONE;
    private long nowMs;
    private long leasedMax;
    private int workMs = 50;
    private boolean faulty;

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void shouldNeverExceedConcurrencyAndRecoverAfterFaults(long seed) {
        random.setSeed(seed);
        limit(3, "");
        workMs = 1_000;
        faulty = true;
        for (int i = 0; i < 100; i++) {
            run(random.nextInt(1_500));
            partitions.get(random.nextInt(6)).elect();
            if (random.nextBoolean()) {
                electAllocator();
            }
        }
        assertThat(leasedMax).isEqualTo(3);

        faulty = false;
        partitions.subList(0, 5).forEach(partition -> partition.ready = 0);
        run(3_000);
        leasedMax = 0;
        run(3_000);
        assertThat(leasedMax).as("the whole limit in one partition").isEqualTo(3);
    }

    @Test
    void shouldShareTheRateInTurnAndApplyAChange() {
        limit(0, "2/m");
        run(59_000);
        assertThat(delivered()).isEqualTo(2);
        run(120_000);
        assertThat(partitions).allMatch(partition -> partition.delivered == 1);
        limit(0, "1000/s");
        run(10_000);
        assertThat(delivered() - 6).isBetween(9_500L, 10_201L);
    }

    @Test
    void shouldNeitherLoseNorAccumulateRateWithoutWorkers() {
        limit(0, "2/m");
        partitions.forEach(partition -> partition.eligible = false);
        run(100_000);
        partitions.get(4).eligible = true;
        run(5_000);
        assertThat(delivered()).isEqualTo(1);
    }

    @Test
    void shouldPreferPriorityUnlessNoWorkerTakesIt() {
        limit(1, "");
        Partition urgent = partitions.get(3);
        urgent.priority = 9;
        run(5_000);
        assertThat(urgent.delivered).isGreaterThan(50).isEqualTo(delivered());
        urgent.eligible = false;
        run(5_000);
        assertThat(partitions).allMatch(partition -> partition.delivered >= 10);
    }

    private long delivered() {
        return partitions.stream().mapToLong(partition -> partition.delivered).sum();
    }

    private void limit(int running, String rate) {
        limits = new QueueLimits(running, Rate.of(rate), 0, Rate.NONE);
        if (allocators.isEmpty()) {
            electAllocator();
            partitions.forEach(Partition::elect);
        }
        allocators.forEach(allocator -> allocator.configure(limits, 6));
    }

    private void electAllocator() {
        int term = allocators.size() + 1;
        PermitAllocator allocator =
                new PermitAllocator(term, () -> nowMs * 1_000_000, () -> confirm(term == allocators.size()));
        allocator.configure(limits, 6);
        allocators.add(allocator);
    }

    private CompletableFuture<?> confirm(boolean leads) {
        return leads ? transmit(true) : CompletableFuture.failedFuture(new IOException("deposed"));
    }

    private CompletableFuture<AcquirePermitsResponse> call(AcquirePermitsRequest request) {
        int age = faulty ? random.nextInt(2) : 0;
        PermitAllocator allocator = allocators.get(Math.max(0, allocators.size() - 1 - age));
        return transmit(request).thenCompose(allocator::acquire).thenCompose(this::transmit);
    }

    private <T> CompletableFuture<T> transmit(T message) {
        CompletableFuture<T> arrival = new CompletableFuture<>();
        if (faulty && random.nextInt(10) == 0) {
            within(100, () -> arrival.completeExceptionally(new IOException("lost")));
        } else {
            within(faulty ? 40 : 2, () -> arrival.complete(message));
        }
        return arrival;
    }

    private void within(int ms, Runnable event) {
        events.computeIfAbsent(nowMs + 1 + random.nextInt(ms), time -> new ArrayList<>())
                .add(event);
    }

    private void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs++) {
            if (events.containsKey(nowMs)) {
                events.remove(nowMs).forEach(Runnable::run);
            }
            if (nowMs % 100 == 0) {
                allocators.forEach(PermitAllocator::tick);
                partitions.forEach(Partition::wake);
            }
        }
    }

    private final class Partition {
        final int number;
        final List<PermitAccount> accounts = new ArrayList<>();
        long ready = 1_000_000;
        long leased;
        long delivered;
        int priority;
        boolean eligible = true;
        boolean proposing;

        Partition(int number) {
            this.number = number;
        }

        void elect() {
            int term = accounts.size() + 1;
            accounts.add(new PermitAccount(
                    number,
                    term,
                    new PermitAccount.Environment(
                            () -> nowMs * 1_000_000,
                            PermitProtocolTest.this::call,
                            () -> confirm(term == accounts.size()),
                            this::wake)));
        }

        void wake() {
            int term = accounts.size();
            if (faulty && term > 1) {
                accounts.get(term - 2).report();
            }
            PermitAccount account = accounts.get(term - 1);
            account.observe(new Load(leased, ready, priority, true));
            account.report();
            if (eligible && !proposing && account.permits(nowMs, leased) > 0) {
                long used = Math.min(ready, account.reserve());
                account.drafted(used);
                proposing = true;
                within(faulty ? 200 : 5, () -> {
                    proposing = false;
                    if (term == accounts.size()) {
                        apply(account, used);
                    }
                });
            }
        }

        void apply(PermitAccount account, long records) {
            leased += records;
            delivered += records;
            leasedMax = Math.max(
                    leasedMax,
                    partitions.stream().mapToLong(partition -> partition.leased).sum());
            account.observe(new Load(leased, ready, priority, true));
            account.dispatched(nowMs, records);
            wake();
            within(workMs, () -> {
                leased -= records;
                wake();
            });
        }
    }
}
