package io.gq.core.queue;

import io.gq.core.queue.Settlement.Kind;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Walks through a leased range so that each offset is either delivered to a worker or settled. The SDK and the REST API share it.
 * Not thread-safe.
 */
public final class LeaseCursor {

    private final int partition;
    private final long to;
    private final long token;
    private final Consumer<Settlement> settlements;
    private long next;

    public LeaseCursor(int partition, long from, long to, long token, Consumer<Settlement> settlements) {
        this.partition = partition;
        this.next = from;
        this.to = to;
        this.token = token;
        this.settlements = settlements;
    }

    /** The first offset that is neither delivered nor settled. */
    public long next() {
        return next;
    }

    /** The offset at which a batch ends, or the range if that ends first. */
    public long end(RecordBatch batch) {
        return Math.min(batch.nextOffset(), to);
    }

    /**
     * Offers the leased records of the next batch to a worker, and acknowledges the offsets up to its end that hold no record.
     *
     * @param records the batch's records in order, which may include some outside the range
     * @param worker returns false to stop before a record; the caller must then {@link #release} the rest without reading more
     */
    public void read(RecordBatch batch, List<Record> records, Predicate<Record> worker) {
        for (Record record : records) {
            if (record.offset() >= next && record.offset() < to) {
                settle(Kind.ACKNOWLEDGE, record.offset(), "");
                if (!worker.test(record)) {
                    return;
                }
                next = record.offset() + 1;
            }
        }
        settle(Kind.ACKNOWLEDGE, end(batch), "");
    }

    /** Reports a failed attempt for the remaining offsets below {@code end}. */
    public void fail(long end, String cause) {
        settle(Kind.RETRY, end, cause);
    }

    /** Returns the remaining offsets to the queue without counting an attempt. */
    public void release() {
        settle(Kind.RELEASE, to, "");
    }

    private void settle(Kind kind, long end, String cause) {
        if (next < end) {
            settlements.accept(new Settlement(kind, partition, next, end, token, Duration.ZERO, cause));
            next = end;
        }
    }
}
