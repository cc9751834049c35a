package io.gq.partition.level2;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.Repeat;
import io.gq.partition.delay.DelayTable;
import io.gq.partition.delay.DelayedBatch;
import io.gq.partition.delay.Delays;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Plans deliveries and cancellations at feature level 2, where only whole batches are indexed.
 *
 * @param log returns the wrapped batch at an offset
 */
public record BatchDelays(DelayTable table, LongFunction<RecordBatch> log) {

    /** Returns the next delivery; empty if nothing is due. */
    public Optional<DueRecords> due(long nowMs, Repeat.Calendar calendar) {
        return DueRecords.of(this, nowMs, calendar);
    }

    /** Returns the record at an offset of a wrapped batch, if it is waiting. */
    public Optional<Delayed> find(long offset) {
        return batchAt(offset).stream()
                .flatMap(batch -> waiting(batch).stream())
                .filter(delayed -> delayed.record().offset() == offset)
                .findFirst();
    }

    /** A batch is indexed under one of its due times, which only grows. */
    private Optional<DelayedBatch> batchAt(long offset) {
        RecordBatch stored = log.apply(offset);
        return DelayedRecords.in(stored).stream()
                .map(Delayed::dueMs)
                .distinct()
                .sorted()
                .flatMap(dueMs -> table.batchesByDue(dueMs, stored.baseOffset(), 1).stream())
                .filter(batch -> batch.offset() == stored.baseOffset())
                .findFirst();
    }

    /** Returns the change that cancels a waiting record. */
    public Delays without(long offset) {
        DelayedBatch batch = batchAt(offset).orElseThrow(BatchDelays::deliveredMeanwhile);
        List<Delayed> others = new ArrayList<>(waiting(batch));
        if (!others.removeIf(delayed -> delayed.record().offset() == offset)) {
            throw deliveredMeanwhile();
        }
        return new Delays(
                List.of(batch),
                others.stream().mapToLong(Delayed::dueMs).min().stream()
                        .mapToObj(dueMs -> new DelayedBatch(dueMs, batch.offset(), others.size()))
                        .toList());
    }

    List<Delayed> waiting(DelayedBatch batch) {
        return DelayedRecords.in(log.apply(batch.offset())).stream()
                .filter(delayed -> delayed.dueMs() >= batch.dueMs()
                        && !table.cancelled(delayed.record().offset()))
                .toList();
    }

    private static BrokerException deliveredMeanwhile() {
        return new BrokerException(ErrorCode.NOT_READY, "The delayed records have changed; try again.");
    }
}
