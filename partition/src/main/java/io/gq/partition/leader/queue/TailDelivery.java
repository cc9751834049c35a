package io.gq.partition.leader.queue;

import io.gq.partition.leader.append.AppendCompanion;
import io.gq.partition.state.queue.QueueView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leases records to waiting workers in the entry that appends them. It does so only while the queue is caught up, because the draft runs on
 * the appender's thread and must not read old parts of the log. Thread-safe.
 */
final class TailDelivery implements AppendCompanion {

    /** Bounds the time that producers wait for a draft if workers reject its records because of their tags or types. */
    private static final int WORKERS_MAX = 64;

    private final EntryPipeline pipeline;
    private final Supplier<QueueContext> contexts;
    private final LongSupplier logTimeMs;
    private final Runnable wake;
    private final List<Credit> credits = new CopyOnWriteArrayList<>();

    // Only the appender's one proposing thread uses these.
    private long previousBase = Long.MAX_VALUE;
    private long earlierBase = Long.MAX_VALUE;
    private int turn;

    TailDelivery(EntryPipeline pipeline, Supplier<QueueContext> contexts, LongSupplier logTimeMs, Runnable wake) {
        this.pipeline = pipeline;
        this.contexts = contexts;
        this.logTimeMs = logTimeMs;
        this.wake = wake;
    }

    /** @return removes the credit */
    Runnable add(Credit credit) {
        credits.add(credit);
        return () -> credits.remove(credit);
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
        List<Credit> workers = new ArrayList<>(credits);
        Collections.rotate(workers, -turn++);
        return pipeline.attach(tail, workers.subList(0, Math.min(WORKERS_MAX, workers.size())));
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
