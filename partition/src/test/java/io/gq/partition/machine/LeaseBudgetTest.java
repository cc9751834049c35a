package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.ByteBudget;
import io.gq.partition.machine.config.ConfigBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases of large batches count towards the fetch budget, which two of them use up. */
class LeaseBudgetTest {

    private static final int LARGE = 2 << 20;

    private final DirectQueue direct = new DirectQueue(4);
    private final ByteBudget budget = direct.fetchBudget;

    @BeforeEach
    void allowLargeBatches() throws IOException {
        direct.group.config =
                new ConfigBuilder(direct.group.config).batchBytesMax(2 * LARGE).build();
        direct.restart();
    }

    @ParameterizedTest(name = "priorities: {0}")
    @ValueSource(booleans = {false, true})
    void shouldLeaseNoMoreLargeBatchesInOneEntryThanTheBudgetAllows(boolean priorities) {
        direct.serve(POLICY.withOrder(false, priorities));
        append(LARGE, LARGE, LARGE, 1);
        List<CompletableFuture<List<Leased>>> leases = new ArrayList<>();
        List<Long> usedAtResponse = new ArrayList<>();

        direct.together(() -> {
            for (int i = 0; i < 4; i++) {
                leases.add(lease().whenComplete((leased, failure) -> usedAtResponse.add(budget.used())));
            }
        });

        assertThat(leases.stream().map(lease -> offsets(lease.join())))
                .containsExactly(List.of(0L), List.of(1L), List.of(), List.of());
        assertThat(usedAtResponse).allMatch(used -> used > 2 * LARGE);
        assertThat(budget.used()).isZero();
        assertThat(offsets(lease().join())).containsExactly(2L);
    }

    @ParameterizedTest(name = "priorities: {0}")
    @ValueSource(booleans = {false, true})
    void shouldWaitAtALargeBatchUntilTheBudgetWakesTheQueue(boolean priorities) {
        direct.serve(POLICY.withOrder(false, priorities));
        append(1, LARGE, 1);
        budget.charge(budget.limit());
        assertThat(offsets(lease().join())).containsExactly(0L);
        assertThat(lease().join()).isEmpty();
        int entries = direct.group.log.size();
        AtomicInteger wakeUps = new AtomicInteger();
        direct.queue.onAvailable(wakeUps::incrementAndGet);

        assertThat(lease().join()).isEmpty();
        assertThat(wakeUps).hasValue(0);
        assertThat(direct.group.log).hasSize(entries);

        budget.release(1);
        assertThat(wakeUps).hasValue(1);
        assertThat(offsets(lease().join())).containsExactly(1L);
    }

    @Test
    void shouldNotLetTheBacklogOvertakeALargeRedelivery() {
        append(LARGE, 1);
        direct.settle(Settlement.Kind.RELEASE, lease().join().get(0), 0, 1);
        budget.charge(budget.limit());

        assertThat(lease().join()).isEmpty();
        assertThat(lease().join()).isEmpty();
    }

    @Test
    void shouldReleaseTheChargeOfAnEntryThatFails() {
        append(LARGE);
        direct.group.refuseNext = ErrorCode.THROTTLED;
        assertThat(lease()).isCompletedExceptionally();
        assertThat(budget.used()).isZero();

        direct.group.applyAtOnce = false;
        CompletableFuture<List<Leased>> lease = lease();
        assertThat(budget.used()).isGreaterThan(LARGE);
        direct.group.follow();
        direct.queue.close();
        direct.group.cutUnapplied();

        assertThat(lease).isCompletedExceptionally();
        assertThat(budget.used()).isZero();
    }

    private void append(int... valueSizes) {
        for (int size : valueSizes) {
            RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
            batch.append(1000, null, ByteBuffer.allocate(size), List.of());
            direct.append(appender -> appender.append(batch.build()));
        }
    }

    private CompletableFuture<List<Leased>> lease() {
        return direct.queue.lease(new LeaseRequest("worker", 0, 1, 8 << 20, Set.of(), Set.of(), false));
    }
}
