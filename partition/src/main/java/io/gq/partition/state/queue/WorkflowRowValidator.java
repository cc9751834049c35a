package io.gq.partition.state.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.StepLimits;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.RecordBatch;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.RowValidation;
import io.gq.partition.table.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the loaded rows of one queue's steps, copies and debounced series.
 *
 * @param head available only in checks of the whole table
 * @param balance adds to a sum that must be zero for the queue
 */
record WorkflowRowValidator(
        RowValidation validation, QueueKeys keys, Supplier<QueueHead> head, ObjLongConsumer<String> balance) {

    private static final String CARRIED = "redriven jobs with steps";
    private static final String PARKED = "jobs that wait for a step";
    private static final String BYTES = "bytes of steps and copies";
    private static final String PARTIAL = "bytes of an unfinished copy";

    void checkHead(QueueHead row) {
        validation.require(row.copiedTo >= 0 && row.copiedTo <= row.next, "copies before the backlog");
        balance.accept(PARKED, row.parked);
        balance.accept(BYTES, row.workflowBytes);
        balance.accept(CARRIED, row.carried);
        balance.accept(PARTIAL, row.copyingBytes);
    }

    void checkJob(long offset, Delivery job) {
        if (job.hasSteps()) {
            validation.requireOfTable(rows -> isAt(rows, job.steps(), offset), "a summary of the job's steps");
        }
        if (State.OPEN.contains(job.state())) {
            validation.requireOfTable(
                    rows -> offset >= head.get().copiedTo
                            || isBatchOf(offset, new RecordCopies(rows, keys, head.get()).get(offset)),
                    "an intact copy of the record");
        }
    }

    /** @param key the rest of the key, which this reads */
    void check(int table, Decoder key, byte[] value) {
        switch (table) {
            case 'j' -> summary(key.i64(), StepSummary.decode(value));
            case 'p' -> step(key.i64(), StoredStep.decode(StoredStep.Id.decode(key), value));
            case 'm' -> {
                long offset = key.i64();
                long steps = new Decoder(value).i64();
                validation.requireOfTable(
                        rows -> offset >= head.get().next
                                && isAt(rows, steps, offset)
                                && deliveries(rows).get(offset, State.ALL) == null,
                        "the steps of a record in the backlog");
                balance.accept(CARRIED, -1);
            }
            case 'h' -> parent(key.text(), StepRows.Parent.decode(value));
            case 'c' -> copy(key.i64(), key.i32(), value.length);
            case 'z' -> successor(key.uuid(), key.i64(), new Decoder(value));
            default -> series(key.uuid(), SeriesRows.Unstarted.decode(value));
        }
    }

    private void summary(long steps, StepSummary summary) {
        validation.require(summary.isWithinLimits(), "steps within the limits of a job");
        balance.accept(BYTES, -summary.bytes());
        balance.accept(PARKED, summary.parkedFor() == null ? 0 : -1);
        validation.requireOfTable(rows -> owns(rows, steps, summary), "a job that the steps belong to");
        validation.requireOfTable(
                rows -> {
                    List<StoredStep> all = steps(rows).all(steps);
                    StepSummary counted = StepSummary.empty(summary.offset());
                    for (StoredStep step : all) {
                        counted = StepRows.counting(counted, null, step);
                    }
                    return counted.equals(summary.awaitingNothing())
                            && (summary.awaited() == null
                                    || all.stream()
                                            .anyMatch(step -> step.isWaiting()
                                                    && step.id().equals(summary.awaited())));
                },
                "a summary that matches the steps");
    }

    private boolean owns(Rows rows, long steps, StepSummary summary) {
        Delivery job = deliveries(rows).get(summary.offset(), State.ALL);
        boolean waits = job != null && job.state() == State.WAITING;
        return steps == (job == null ? steps(rows).carried(summary.offset()) : job.steps())
                && (waits || summary.parkedFor() == null);
    }

    private void step(long steps, StoredStep step) {
        StepLimits.checkName(step.id().name());
        validation.require(step.value().bytes() <= StepLimits.VALUE_BYTES_MAX, "a value within the limit");
        validation.requireOfTable(rows -> steps(rows).findSummary(steps) != null, "a summary of the job's steps");
        BatchResult children = step.children();
        if (children != null && step.isWaiting()) {
            validation.requireOfTable(
                    rows -> new StepRows.Parent(steps, step.id())
                            .equals(steps(rows).parent(children.batch())),
                    "a matching row in an index");
        }
    }

    private void parent(String batch, StepRows.Parent parent) {
        validation.requireOfTable(
                rows -> {
                    StoredStep step = steps(rows).get(parent.steps(), parent.step());
                    return step != null
                            && step.isWaiting()
                            && step.children() != null
                            && step.children().batch().equals(batch);
                },
                "a step that waits for the batch");
    }

    private void copy(long offset, int position, int bytes) {
        validation.require(position > 0 || bytes >= RecordBatch.HEADER_BYTES, "the header of a batch");
        balance.accept(BYTES, -bytes);
        validation.requireOfTable(
                rows -> {
                    balance.accept(PARTIAL, offset == head.get().copiedTo ? -bytes : 0);
                    return offset <= head.get().copiedTo && deliveries(rows).get(offset, State.OPEN) != null;
                },
                "an open record that the copy belongs to");
    }

    private void series(UUID id, SeriesRows.Unstarted unstarted) {
        validation.requireOfTable(
                rows -> isOfSeries(deliveries(rows).get(unstarted.offset(), State.UNLEASED), id),
                "an unstarted job of the series");
    }

    private void successor(UUID id, long offset, Decoder value) {
        validation.require(value.i64() <= offset && !value.text().isEmpty(), "the start of a series and an id");
        validation.requireOfTable(
                rows -> isOfSeries(deliveries(rows).get(offset, State.CANCELLED), id),
                "a superseded job of the series");
    }

    private static boolean isOfSeries(@Nullable Delivery job, UUID id) {
        Series series = job == null ? null : job.mark().series();
        return series != null && series.id().equals(id);
    }

    private boolean isAt(Rows rows, long steps, long offset) {
        StepSummary summary = steps(rows).findSummary(steps);
        return summary != null && summary.offset() == offset;
    }

    private static boolean isBatchOf(long offset, @Nullable ByteBuffer copy) {
        if (copy == null || copy.remaining() < RecordBatch.HEADER_BYTES) {
            return false;
        }
        try {
            RecordBatch batch = RecordBatch.at(copy, 0);
            batch.validate(Integer.MAX_VALUE);
            return batch.sizeInBytes() == copy.remaining()
                    && batch.baseOffset() == offset
                    && batch.lastOffset() == offset;
        } catch (CorruptBatchException e) {
            return false;
        }
    }

    private StepRows steps(Rows rows) {
        return new StepRows(rows, keys, head.get());
    }

    private DeliveryRows deliveries(Rows rows) {
        return new DeliveryRows(rows, keys, head.get());
    }
}
