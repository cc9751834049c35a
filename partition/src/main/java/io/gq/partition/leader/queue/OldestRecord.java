package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.record.RecordBatch;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.tier.RemoteReadException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the age of a queue's first unsettled record. A job whose record was copied has waited by design, so it counts only while it is
 * ready, and only from then. Thread-safe.
 */
final class OldestRecord {

    private static final long NONE = Long.MAX_VALUE;

    private volatile @Nullable InLog inLog;
    private volatile long resumedMs = NONE;

    private record InLog(long offset, long timestampMs) {}

    boolean exists() {
        return inLog != null || resumedMs != NONE;
    }

    /** Zero if there is no such record. */
    Duration age(long wallMs) {
        InLog first = inLog;
        long sinceMs = Math.min(resumedMs, first == null ? NONE : first.timestampMs());
        return Duration.ofMillis(sinceMs == NONE ? 0 : Math.max(0, wallMs - sinceMs));
    }

    /** Also updates the backlog's count of offsets without a record. May read the disk. */
    void refresh(QueueContext context, long logOriginMs) {
        try {
            context.read(queue -> queue.isFinished() ? null : queue.head().next())
                    .ifPresent(context.backlog()::scan);
            resumedMs =
                    context.read(queue -> firstResumedMs(queue, logOriginMs)).orElse(NONE);
            long offset = context.read(queue -> {
                        long first = context.machine().contents().nextDelivered(context.id(), queue.firstUnsettled());
                        return first < queue.head().backlogEnd(Long.MAX_VALUE) ? first : null;
                    })
                    .orElse(Long.MAX_VALUE);
            InLog known = inLog;
            if (known == null || known.offset() != offset) {
                inLog = offset < context.endOffset() ? read(context, offset) : null;
            }
        } catch (RemoteReadException e) {
            // The previous record's age stands in, so that a queue that waits for the store does not look current.
        } catch (BrokerException e) {
            inLog = null; // trimmed or closed meanwhile
        }
    }

    private static long firstResumedMs(QueueView queue, long logOriginMs) {
        Map.Entry<Long, Delivery> first = queue.deliveries(
                        List.of(Delivery.State.READY), 0, queue.head().copiedTo(), 1)
                .firstEntry();
        if (first == null) {
            return NONE;
        }
        return first.getValue().timeMs() == 0
                ? first.getValue().enqueuedMs()
                : logOriginMs + first.getValue().timeMs();
    }

    private static @Nullable InLog read(QueueContext context, long offset) {
        ByteBuffer bytes = new BatchCache(context, context.uncommitted(), null).batch(offset);
        RecordBatch batch = bytes == null ? null : BatchCache.header(bytes);
        return batch == null || (!batch.delayed() && batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP)
                ? null
                : new InLog(offset, batch.delayed() ? batch.baseTimestamp() : batch.maxTimestamp());
    }
}
