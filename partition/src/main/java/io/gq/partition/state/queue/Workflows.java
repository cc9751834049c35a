package io.gq.partition.state.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.StepValue;
import io.gq.partition.state.queue.Delivery.State;
import org.jspecify.annotations.Nullable;

/**
 * The rules of steps and waits.
 *
 * <pre>
 *   step, checkpoint:   (none) --save--> COMPLETED
 *   sleep:              (none) --save--> WAITING --deadline, run now--> COMPLETED
 *   signal:             (none) --save--> WAITING --deadline--> TIMED_OUT         (none), WAITING --signal--> COMPLETED
 *   children:           (none) --save--> STARTING --save--> WAITING --their batch ends--> COMPLETED
 * </pre>
 *
 * A job is <i>parked</i> from the release of the lease under which it saved a waiting step until that step ends.
 */
record Workflows(Transitions transitions, StepRows rows, QueueHead head) {

    /** Stores a step of a leased job; returns false if that would exceed the job's limits. */
    boolean save(QueueStep.Save save, Delivery job) {
        long offset = save.offsets().from();
        StepSummary summary = summary(offset, job);
        StoredStep.Id id = new StoredStep.Id(save.stepKind(), save.name());
        StoredStep before = job.hasSteps() ? rows.get(job.steps(), id) : null;
        StoredStep after = current(before == null ? created(id, summary.count(), save) : before);
        if (id.kind() == Kind.CHECKPOINT) {
            after = after.completed(save.value(), rows.entryMs);
        } else if (save.enqueued() && after.state() == JobStep.State.STARTING) {
            after = after.in(JobStep.State.WAITING);
        }
        return store(
                job,
                before == null ? job.withoutFailures() : job,
                after.isWaiting() ? summary.awaiting(id, save.token()) : summary,
                before,
                after);
    }

    private StoredStep created(StoredStep.Id id, int position, QueueStep.Save save) {
        long wallMs = rows.entryMs;
        return switch (id.kind()) {
            case STEP, CHECKPOINT ->
                new StoredStep(
                        id,
                        position,
                        JobStep.State.COMPLETED,
                        save.value(),
                        wallMs - save.timeMs(),
                        wallMs,
                        StoredStep.NEVER,
                        null);
            case SLEEP, SIGNAL ->
                new StoredStep(
                        id,
                        position,
                        JobStep.State.WAITING,
                        StepValue.NONE,
                        wallMs,
                        0,
                        head.timeMs + save.timeMs(),
                        null);
            case CHILDREN ->
                new StoredStep(
                        id,
                        position,
                        JobStep.State.STARTING,
                        StepValue.NONE,
                        wallMs,
                        0,
                        StoredStep.NEVER,
                        new BatchResult(save.batch(), 0, 0, 0));
        };
    }

    /** Only the step that a job is parked for has a timer. Any other notices its deadline when it is next used. */
    private StoredStep current(StoredStep step) {
        return step.isWaiting() && step.deadlineMs() <= head.timeMs ? step.expired(rows.entryMs) : step;
    }

    /** Stores a signal for an open job; returns false if it has one already, its wait has timed out, or it has reached its limits. */
    boolean signal(QueueStep.Signal signal, Delivery job) {
        StepSummary summary = summary(signal.offsets().from(), job);
        StoredStep.Id id = new StoredStep.Id(Kind.SIGNAL, signal.name());
        StoredStep before = job.hasSteps() ? rows.get(job.steps(), id) : null;
        StoredStep step = before == null
                ? new StoredStep(
                        id,
                        summary.count(),
                        JobStep.State.WAITING,
                        StepValue.NONE,
                        rows.entryMs,
                        0,
                        StoredStep.NEVER,
                        null)
                : current(before);
        return store(job, job, summary, before, step.isWaiting() ? step.completed(signal.value(), rows.entryMs) : step)
                && step.isWaiting();
    }

    /** Completes the step that waits for a batch. A dead parent gets the counts too, since they may expire before it is redriven. */
    void endChildren(BatchResult counts) {
        StepRows.Parent parent = rows.parent(counts.batch());
        if (parent != null) {
            StoredStep step = rows.require(parent.steps(), parent.step());
            write(parent.steps(), rows.summary(parent.steps()), step, step.completed(counts, rows.entryMs));
        }
    }

    /** Returns the row of a job whose lease is released: parked if it saved a waiting step under that lease, and otherwise null. */
    @Nullable
    Delivery park(Delivery job, long token) {
        StepSummary summary = job.hasSteps() ? rows.summary(job.steps()) : null;
        StoredStep.Id awaited = summary == null || summary.token() != token ? null : summary.awaited();
        if (summary == null || awaited == null) {
            return null;
        }
        StoredStep before = rows.require(job.steps(), awaited);
        StoredStep step = current(before);
        if (step.isWaiting()) {
            rows.put(job.steps(), summary.awaiting(awaited, StepSummary.PARKED));
            head.parked++;
        } else {
            write(job.steps(), summary, before, step);
        }
        return transitions.readyAt(job.withSuspicion(0), step.deadlineMs());
    }

    /** Whether an operator may end the job's wait. Doing so for many jobs must not time out their approvals. */
    boolean mayRunNow(Delivery job) {
        StoredStep.Id awaited = job.hasSteps() ? rows.summary(job.steps()).parkedFor() : null;
        return awaited == null || awaited.kind() == Kind.SLEEP;
    }

    private StepSummary summary(long offset, Delivery job) {
        return job.hasSteps() ? rows.summary(job.steps()) : StepSummary.empty(offset);
    }

    private boolean store(
            Delivery job, Delivery changed, StepSummary summary, @Nullable StoredStep before, StoredStep after) {
        if (!StepRows.counting(summary, before, after).isWithinLimits()) {
            return false;
        }
        Delivery numbered = job.hasSteps() ? changed : changed.withSteps(summary.offset());
        if (!numbered.equals(job)) {
            // Not a transition: no index changes, and the rate of a limited key must not be charged again.
            transitions.deliveries().replace(summary.offset(), job, numbered);
        }
        write(numbered.steps(), summary, before, after);
        return true;
    }

    /** Replaces a step, and wakes the job if it was parked for it. */
    private void write(long steps, StepSummary summary, @Nullable StoredStep before, StoredStep after) {
        if (!after.equals(before)) {
            rows.replace(steps, before, after);
        }
        rows.put(steps, StepRows.counting(summary, before, after));
        if (after.id().equals(summary.parkedFor()) && !after.isWaiting()) {
            head.parked--;
            Delivery parked = transitions.deliveries().require(summary.offset(), State.WAITING);
            transitions.move(summary.offset(), parked, parked.in(State.READY, head.timeMs));
        }
    }
}
