package io.gq.gateway.queues;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobStep;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One step of a job. */
public record StepView(
        String kind,
        String name,
        String state,
        @Nullable String value,
        @Nullable String valueFormat,
        long startedMs,
        @Nullable Long endedMs,
        @Nullable Long untilMs,
        @Nullable String batch,
        @Nullable BatchResult batchResult) {

    /** About what the other fields add to a response. */
    private static final int FIXED_LENGTH = 150;

    public static StepView of(JobStep step) {
        BatchResult children = step.children();
        boolean completed = step.state() == JobStep.State.COMPLETED;
        return new StepView(
                step.kind().label(),
                step.name(),
                Texts.label(step.state()),
                completed && children == null && step.kind() != JobStep.Kind.SLEEP
                        ? step.value().content()
                        : null,
                step.value().text() ? JobFormat.TEXT.label() : null,
                step.startedMs(),
                Texts.timeOrNull(step.endedMs()),
                Texts.timeOrNull(step.untilMs()),
                children == null ? null : children.batch(),
                completed ? children : null);
    }

    /** Returns null if there are none. */
    public static @Nullable List<StepView> of(List<JobStep> steps) {
        return steps.isEmpty() ? null : steps.stream().map(StepView::of).toList();
    }

    public static long length(List<JobStep> steps) {
        return steps.stream()
                .mapToLong(step -> FIXED_LENGTH
                        + step.name().length()
                        + step.value().content().length())
                .sum();
    }

    public boolean is(JobStep.Kind expected) {
        return kind.equals(expected.label());
    }
}
