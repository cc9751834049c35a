package io.gq.partition.state.queue;

import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to the steps of one job, which is valid as long as its {@link QueueView}. To convert deadlines, the methods take the
 * wall time minus the log time as {@code logOriginMs}.
 */
public final class StepView {

    /** About what a step adds to a response apart from its value. */
    private static final int STEP_BYTES = 128;

    private final StepRows rows;
    private final long steps;

    StepView(StepRows rows, long steps) {
        this.rows = rows;
        this.steps = steps;
    }

    /** In the order in which they were first stored. */
    public List<JobStep> all(long logOriginMs) {
        return steps == Delivery.NO_STEPS
                ? List.of()
                : rows.all(steps).stream()
                        .map(step -> step.describe(logOriginMs))
                        .toList();
    }

    public @Nullable JobStep find(JobStep.Kind kind, String name, long logOriginMs) {
        StoredStep step = steps == Delivery.NO_STEPS ? null : rows.get(steps, new StoredStep.Id(kind, name));
        return step == null ? null : step.describe(logOriginMs);
    }

    /** Returns the step that the job waits for without a worker, if any. */
    public @Nullable JobStep awaited(long logOriginMs) {
        StoredStep.Id awaited = summary().parkedFor();
        return awaited == null ? null : rows.require(steps, awaited).describe(logOriginMs);
    }

    /** Estimates the size of {@link #all} without reading it. */
    public int bytes() {
        StepSummary summary = summary();
        return summary.bytes() + summary.count() * STEP_BYTES;
    }

    /** Whether the job's limits allow another value, which belongs to a new step or to a waiting one. */
    public boolean hasCapacity(StepValue value, boolean newStep) {
        return summary().plus(newStep ? 1 : 0, value.bytes(), 0).isWithinLimits();
    }

    private StepSummary summary() {
        return steps == Delivery.NO_STEPS ? StepSummary.empty(0) : rows.summary(steps);
    }
}
