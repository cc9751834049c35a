package io.gq.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.queue.Leased;
import io.gq.core.record.BatchLimit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LargeChargeTest {

    private static final int LARGE = BatchLimit.STANDARD.producedBytesMax() + 1;

    private final ByteBudget budget = new ByteBudget(1);
    private final LargeCharge charge = new LargeCharge(budget);

    @Test
    void shouldChargeAndThrottleOnlyLargeResponses() {
        charge.admit(LARGE);
        charge.admit(LARGE - 1);
        assertThatThrownBy(() -> charge.admit(LARGE)).hasMessageContaining("fetch.process_bytes_max");
        charge.add(LARGE);
        assertThat(budget.used()).isEqualTo(2L * LARGE);

        charge.release();
        assertThat(budget.used()).isZero();
    }

    @Test
    void shouldIgnoreAResponseThatArrivesAfterItWasClosed() {
        charge.add(LARGE);
        charge.close();
        charge.add(LARGE);

        assertThat(budget.used()).isZero();
    }

    @Test
    void shouldCountEachLargeBufferOfALeaseOnce() {
        ByteBuffer shared = ByteBuffer.allocate(LARGE);
        List<Leased> ranges = Stream.of(shared, shared, ByteBuffer.allocate(LARGE), shared.slice(0, LARGE - 1))
                .map(batches -> new Leased(0, 0, 1, 1, 0, Leased.Isolation.NONE, batches))
                .toList();

        assertThat(Leased.largeBytes(ranges)).isEqualTo(2L * LARGE);
    }
}
