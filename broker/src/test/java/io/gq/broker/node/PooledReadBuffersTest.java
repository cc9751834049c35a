package io.gq.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.BufferLoan;
import io.gq.core.service.ByteBudget;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PooledReadBuffersTest {
    private static final int BYTES = 100_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ByteBudget budget = new ByteBudget(2 * BYTES);
    private final PooledReadBuffers buffers = new PooledReadBuffers(allocator, budget);

    @Test
    void shouldLendDirectMemoryUpToTheBudgetAndThenUseTheHeap() {
        try (BufferLoan loan = new BufferLoan()) {
            assertThat(buffers.take(PooledReadBuffers.POOLED_BYTES_MIN - 1, loan)
                            .isDirect())
                    .isFalse();
            for (int i = 0; i < 3; i++) {
                ByteBuffer taken = buffers.take(BYTES, loan);
                assertThat(taken.remaining()).isEqualTo(BYTES);
                assertThat(taken.isDirect()).isEqualTo(i < 2);
            }
            assertThat(allocator.metric().usedDirectMemory()).isEqualTo(2 * BYTES);
        }
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(budget.used()).isZero();
    }

    @Test
    void shouldReleaseAReadThatFinishesAfterItsRequest() {
        BufferLoan request = new BufferLoan();
        BufferLoan read = new BufferLoan();
        assertThat(buffers.take(BYTES, read).isDirect()).isTrue();
        request.close();
        assertThat(budget.used()).isEqualTo(BYTES);

        request.add(read::close);
        read.close();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(budget.used()).isZero();
    }
}
