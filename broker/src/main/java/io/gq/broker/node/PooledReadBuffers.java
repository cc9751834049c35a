package io.gq.broker.node;

import io.gq.broker.service.ReadBuffers;
import io.gq.core.service.BufferLoan;
import io.gq.core.service.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * Lends Netty's direct buffers, up to a budget. Beyond it, reads use the heap: Raft's connections need direct memory too, and a stalled
 * consumer can hold a buffer that is much larger than its response.
 */
record PooledReadBuffers(ByteBufAllocator allocator, ByteBudget budget) implements ReadBuffers {

    /** Below this size, an array costs less than a loan. */
    static final int POOLED_BYTES_MIN = 2 << 10;

    @Override
    public ByteBuffer take(int bytes, BufferLoan loan) {
        if (bytes < POOLED_BYTES_MIN || !budget.tryCharge(bytes)) {
            return ByteBuffer.allocate(bytes);
        }
        ByteBuf buffer;
        try {
            buffer = allocator.directBuffer(bytes, bytes);
        } catch (OutOfMemoryError directMemoryExhausted) {
            budget.release(bytes);
            return ByteBuffer.allocate(bytes);
        }
        ByteBuffer view = buffer.nioBuffer(0, bytes);
        loan.add(() -> {
            buffer.release();
            budget.release(bytes);
        });
        return view;
    }
}
