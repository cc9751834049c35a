package io.gq.partition.leader.queue;

import io.gq.partition.leader.append.AppendCompanion;
import io.gq.partition.state.queue.QueueView;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leases records to waiting workers in the entry that appends them. It does so only while the queue is caught up, because the draft runs on
 * the appender's thread and must not read old parts of the log. Thread-safe.
 */
final class TailDelivery implements AppendCompanion {

    private final EntryPipeline pipeline;
    private final Supplier<QueueContext> contexts;
    private final LongSupplier logTimeMs;
    private final Runnable wake;

    // Only the appender's one proposing thread uses these.
    private long previousBase = Long.MAX_VALUE;
    private long earlierBase = Long.MAX_VALUE;

    TailDelivery(EntryPipeline pipeline, Supplier<QueueContext> contexts, LongSupplier logTimeMs, Runnable wake) {
        this.pipeline = pipeline;
        this.contexts = contexts;
        this.logTimeMs = logTimeMs;
        this.wake = wake;
    }

    @Override
    public @Nullable Attachment attach(Tail tail) {
        // A queue that missed the last two entries can catch up in this one.
        long recentFrom = Math.min(tail.baseOffset(), Math.min(previousBase, earlierBase));
        earlierBase = previousBase;
        previousBase = tail.baseOffset();
        QueueContext context = contexts.get();
        long nowMs = logTimeMs.getAsLong();
        if (context.policy().paused()
                || context.policy().limits().any()
                || !context.read(queue -> isCaughtUp(context, queue, recentFrom, nowMs))
                        .orElse(false)) {
            return null;
        }
        return pipeline.attach(tail);
    }

    private static boolean isCaughtUp(QueueContext context, QueueView queue, long recentFrom, long nowMs) {
        return !queue.head().hasEnd()
                && queue.head().next() >= recentFrom
                && queue.head().topPriority() < 0
                && queue.nextDueMs() > nowMs
                && !context.isRestructuring(queue);
    }

    @Override
    public void afterAppend() {
        wake.run();
        pipeline.resume();
    }
}
