package io.gq.partition.leader.queue;

import io.gq.core.record.RecordBatch;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.LargeCharge;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds back the leases of large batches while the fetch budget is used up, and wakes the queue when it has capacity again. Only drafts use
 * it, and a queue has one draft at a time.
 */
final class LargeBatchGate {

    private final ByteBudget budget;
    private final Executor executor;
    private final Runnable wake;
    private final AtomicBoolean waiting = new AtomicBoolean();

    /** The end of each declined batch by its base offset, so that polling workers do not cause it to be read again. */
    private final NavigableMap<Long, Long> declined = new TreeMap<>();

    /** @param executor runs {@code wake}, because a network thread may release the budget */
    LargeBatchGate(ByteBudget budget, Executor executor, Runnable wake) {
        this.budget = budget;
        this.executor = executor;
        this.wake = wake;
    }

    LargeCharge newCharge() {
        return new LargeCharge(budget);
    }

    /** Whether the offset is in a batch that was declined and would be again. */
    boolean holdsBack(long offset) {
        Map.Entry<Long, Long> batch = declined.floorEntry(offset);
        return batch != null && offset < batch.getValue() && mustWait();
    }

    /** Whether the batches may be leased now. A large batch is always alone in its buffer. */
    boolean admits(ByteBuffer batches) {
        if (!LargeCharge.isLarge(batches.remaining())) {
            return true;
        }
        if (mustWait()) {
            RecordBatch batch = BatchCache.header(batches);
            declined.put(batch.baseOffset(), batch.nextOffset());
            return false;
        }
        declined.clear();
        return true;
    }

    /** Any capacity admits a batch. If it had to fit, the budget would wake the queue while it still does not. */
    private boolean mustWait() {
        if (budget.hasRoom()) {
            return false;
        }
        if (waiting.compareAndSet(false, true)) {
            budget.whenRoom(this::resume);
        }
        return true;
    }

    private void resume() {
        waiting.set(false);
        try {
            executor.execute(wake);
        } catch (RejectedExecutionException e) {
            // The broker is stopping, which must not fail the call that released the budget.
        }
    }
}
