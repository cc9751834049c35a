package io.gq.partition.state.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the steps of jobs. They are numbered by the offset that their job had at its first step, so a redrive need not move them.
 */
final class StepRows {

    private final Rows rows;
    private final QueueKeys keys;
    private final QueueHead head;

    /** The wall time of the entry that is being applied. */
    long entryMs;

    /** A step that waits for a batch of children. */
    record Parent(long steps, StoredStep.Id step) {

        static Parent decode(byte[] row) {
            Decoder in = new Decoder(row);
            return new Parent(in.i64(), new StoredStep.Id(JobStep.Kind.CHILDREN, in.text()));
        }
    }

    StepRows(Rows rows, QueueKeys keys, QueueHead head) {
        this.rows = rows;
        this.keys = keys;
        this.head = head;
    }

    @Nullable
    StepSummary findSummary(long steps) {
        byte[] row = rows.get(QueueKeys.of(keys.summaries, steps));
        return row == null ? null : StepSummary.decode(row);
    }

    StepSummary summary(long steps) {
        return Objects.requireNonNull(findSummary(steps), () -> "queue table has no steps numbered " + steps);
    }

    void put(long steps, StepSummary summary) {
        rows.put(QueueKeys.of(keys.summaries, steps), summary.encode());
    }

    @Nullable
    StoredStep get(long steps, StoredStep.Id id) {
        byte[] row = rows.get(key(steps, id));
        return row == null ? null : StoredStep.decode(id, row);
    }

    /** Returns a step that another row refers to. */
    StoredStep require(long steps, StoredStep.Id id) {
        return Objects.requireNonNull(get(steps, id), () -> "queue table has no " + id + " numbered " + steps);
    }

    /** In the order in which they were first stored. */
    List<StoredStep> all(long steps) {
        byte[] prefix = QueueKeys.of(keys.steps, steps);
        return rows.scan(prefix, Integer.MAX_VALUE).stream()
                .map(row -> StoredStep.decode(StoredStep.Id.decode(new Decoder(row.key(), prefix.length)), row.value()))
                .sorted(Comparator.comparingInt(StoredStep::position))
                .toList();
    }

    /** Returns the summary as it would be after {@link #replace}. */
    static StepSummary counting(StepSummary summary, @Nullable StoredStep before, StoredStep after) {
        StepSummary counted = summary.plus(
                before == null ? 1 : 0,
                after.value().bytes() - (before == null ? 0 : before.value().bytes()),
                (awaitedBatch(after) == null ? 0 : 1) - (awaitedBatch(before) == null ? 0 : 1));
        return after.id().equals(summary.awaited()) && !after.isWaiting() ? counted.awaitingNothing() : counted;
    }

    /** Replaces a step's row, and leaves the summary to the caller. */
    void replace(long steps, @Nullable StoredStep before, StoredStep after) {
        rows.put(key(steps, after.id()), after.encode());
        head.workflowBytes +=
                after.value().bytes() - (before == null ? 0 : before.value().bytes());
        BatchResult was = awaitedBatch(before);
        BatchResult batch = awaitedBatch(after);
        if (was != null) {
            rows.delete(parentKey(was.batch()));
        }
        if (batch != null) {
            rows.put(
                    parentKey(batch.batch()),
                    new Encoder().i64(steps).text(after.id().name()).toArray());
        }
    }

    private static @Nullable BatchResult awaitedBatch(@Nullable StoredStep step) {
        return step != null && step.isWaiting() ? step.children() : null;
    }

    @Nullable
    Parent parent(String batch) {
        byte[] row = rows.get(parentKey(batch));
        return row == null ? null : Parent.decode(row);
    }

    List<String> awaitedBatches(String after, int max) {
        return rows.scan(Rows.after(parentKey(after)), Rows.after(keys.parents), max).stream()
                .map(row -> new Decoder(row.key(), keys.parents.length).text())
                .toList();
    }

    /** Follows the replacement of the row of a job with steps; null stands for none. */
    void moved(Delivery before, @Nullable Delivery after) {
        State next = after == null ? null : after.state();
        if (before.state() == State.WAITING && next != State.WAITING) {
            unpark(before.steps(), next == State.READY || next == State.LEASED);
        }
        if (after == null) {
            delete(before.steps());
        }
    }

    /** @param due whether the job is about to run, which ends the wait */
    private void unpark(long steps, boolean due) {
        StepSummary summary = summary(steps);
        StoredStep.Id awaited = summary.parkedFor();
        if (awaited != null) {
            StoredStep step = require(steps, awaited);
            if (due && step.children() == null) {
                replace(steps, step, step.expired(entryMs));
            }
            put(steps, summary.awaitingNothing());
            head.parked--;
        }
    }

    private void delete(long steps) {
        StepSummary summary = summary(steps);
        head.workflowBytes -= summary.bytes();
        if (summary.fanOuts() > 0) {
            for (StoredStep step : all(steps)) {
                BatchResult batch = awaitedBatch(step);
                if (batch != null) {
                    rows.delete(parentKey(batch.batch()));
                }
            }
        }
        byte[] prefix = QueueKeys.of(keys.steps, steps);
        rows.deleteRange(prefix, Rows.after(prefix));
        rows.delete(QueueKeys.of(keys.summaries, steps));
    }

    /** Keeps a dead job's steps for its new record, and returns the job without them. */
    Delivery carry(Delivery job, long newOffset) {
        if (job.hasSteps()) {
            put(job.steps(), summary(job.steps()).at(newOffset));
            rows.insert(
                    QueueKeys.of(keys.carried, newOffset),
                    new Encoder().i64(job.steps()).toArray());
            head.carried++;
        }
        return job.withSteps(Delivery.NO_STEPS);
    }

    /** Returns the number of the steps that are {@linkplain #carry kept} for a record without a row. */
    long carried(long offset) {
        byte[] row = head.carried == 0 ? null : rows.get(QueueKeys.of(keys.carried, offset));
        return row == null ? Delivery.NO_STEPS : new Decoder(row).i64();
    }

    /** Returns the first row of a record, with the steps that were kept for it. */
    Delivery adopt(long offset, Delivery first) {
        long steps = carried(offset);
        if (steps == Delivery.NO_STEPS) {
            return first;
        }
        rows.delete(QueueKeys.of(keys.carried, offset));
        head.carried--;
        return first.withSteps(steps);
    }

    /** Deletes the steps of redriven records that the queue has passed without giving them a row. */
    void passed(long next) {
        if (head.carried > 0) {
            for (Row row : rows.scan(keys.carried, QueueKeys.of(keys.carried, next), Integer.MAX_VALUE)) {
                rows.delete(row.key());
                head.carried--;
                delete(new Decoder(row.value()).i64());
            }
        }
    }

    private byte[] key(long steps, StoredStep.Id id) {
        return id.encode(new Encoder(keys.steps).i64(steps)).toArray();
    }

    private byte[] parentKey(String batch) {
        return new Encoder(keys.parents).text(batch).toArray();
    }
}
