package io.gq.partition.state.level2;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.Repeat;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Plans deliveries and cancellations at feature level 2, where only whole batches are indexed. A stored batch can hold millions of records,
 * so they are visited and never collected.
 */
public record BatchDelays(DelayTable table, Reader log) {

    /** Reads waiting records from the log. */
    public interface Reader {

        /** Returns the wrapped producer's batch that contains the offset. */
        RecordBatch wrapper(long offset);

        /** Whether the batch at the offset yields its own records, and not substitutes. */
        boolean decodes(long offset);

        /** Passes the waiting records of a batch to the visitor, in offset order, until it returns false. Returns its last result. */
        boolean visit(DelayedBatch batch, DelayTable table, Predicate<Delayed> visitor);

        /** How many bytes of records it has decoded so far. */
        long decodedBytes();
    }

    /**
     * Returns the next delivery; empty if nothing is due.
     *
     * @throws BrokerException NOT_READY if the log cannot serve the records now
     */
    public Optional<DueRecords> due(long nowMs, Repeat.Calendar calendar, KnownIds known) {
        return new DueSelection(this, nowMs).plan(codec -> new DuePacking(codec, nowMs, calendar, known));
    }

    /** Returns the record at an offset of a wrapped batch, if it is waiting. */
    public Optional<Delayed> find(long offset) {
        List<Delayed> found = new ArrayList<>(1);
        batchAt(offset)
                .ifPresent(batch ->
                        log.visit(batch, table, delayed -> delayed.record().offset() != offset || !found.add(delayed)));
        return found.stream().findFirst();
    }

    /** A batch is indexed under one of its due times. Searching by offset passes the whole index, so it is the last resort. */
    private Optional<DelayedBatch> batchAt(long offset) {
        RecordBatch stored = log.wrapper(offset);
        long base = stored.baseOffset();
        if (DelayedRecords.isContainer(stored)) {
            return Optional.empty();
        }
        if (!log.decodes(offset)) {
            return startingAt(base, table.batchesByOffset(base, 1));
        }
        List<DelayedBatch> found = new ArrayList<>(1);
        log.visit(new DelayedBatch(0, base, stored.lastOffsetDelta() + 1), table, delayed -> {
            startingAt(base, table.batchesByDue(delayed.dueMs(), base, 1)).ifPresent(found::add);
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    private static Optional<DelayedBatch> startingAt(long offset, List<DelayedBatch> batches) {
        return batches.stream().filter(batch -> batch.offset() == offset).findFirst();
    }

    /** Returns the change that cancels a waiting record. */
    public Delays without(long offset) {
        DelayedBatch batch = batchAt(offset).orElseThrow(BatchDelays::deliveredMeanwhile);
        LongSummaryStatistics others = new LongSummaryStatistics();
        List<Long> cancelled = new ArrayList<>(1);
        forEach(batch, delayed -> {
            if (delayed.record().offset() == offset) {
                cancelled.add(offset);
            } else {
                others.accept(delayed.dueMs());
            }
        });
        if (cancelled.isEmpty()) {
            throw deliveredMeanwhile();
        }
        return new Delays(
                List.of(batch),
                others.getCount() == 0
                        ? List.of()
                        : List.of(new DelayedBatch(others.getMin(), batch.offset(), (int) others.getCount())));
    }

    void forEach(DelayedBatch batch, Consumer<Delayed> visitor) {
        log.visit(batch, table, delayed -> {
            visitor.accept(delayed);
            return true;
        });
    }

    private static BrokerException deliveredMeanwhile() {
        return new BrokerException(ErrorCode.NOT_READY, "The delayed records have changed; try again.");
    }
}
