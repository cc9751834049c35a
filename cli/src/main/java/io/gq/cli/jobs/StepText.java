package io.gq.cli.jobs;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepValue;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats the steps of jobs as JSON and as text. */
final class StepText {

    private static final int VALUE_SHOWN_MAX = 60;

    private StepText() {}

    /** Uses the names of the REST API. */
    static JsonObject json(JobStep step) {
        BatchResult children = step.children();
        return JsonObject.of("kind", step.kind().label())
                .with("name", step.name())
                .with("state", state(step))
                .with(
                        "value",
                        step.value().equals(StepValue.NONE)
                                ? null
                                : step.value().content())
                .with("value_format", format(step.value()))
                .with("started_ms", step.startedMs())
                .with("ended_ms", step.endedMs() == 0 ? null : step.endedMs())
                .with("until_ms", step.untilMs() == 0 ? null : step.untilMs())
                .with("batch", children == null ? null : children.batch())
                .with("batch_result", children == null || !step.hasEnded() ? null : json(children));
    }

    private static JsonObject json(BatchResult children) {
        return JsonObject.of("batch", children.batch())
                .with("completed", children.completed())
                .with("dead", children.dead())
                .with("cancelled", children.cancelled());
    }

    static @Nullable String format(StepValue value) {
        return value.text() ? JobFormat.TEXT.label() : null;
    }

    static String shortened(StepValue value) {
        return JobText.shortened(value.content(), VALUE_SHOWN_MAX);
    }

    static String table(List<JobStep> steps) {
        Table table = new Table("KIND", "NAME", "STATE", "STARTED", "DURATION", "VALUE");
        for (JobStep step : steps) {
            table.row(
                    step.kind().label(),
                    step.name(),
                    state(step),
                    Instant.ofEpochMilli(step.startedMs()),
                    step.hasEnded() ? JobText.duration(step.endedMs() - step.startedMs()) : "",
                    outcome(step));
        }
        return table.text();
    }

    /** Returns a phrase such as {@code waits for signal 'approval' until 2027-01-31T12:00:00Z}. */
    static String waitsFor(JobStep step) {
        BatchResult children = step.children();
        return JobText.oneLine("waits for " + step.describe()
                + (children == null
                        ? " until " + JobText.seconds(Instant.ofEpochMilli(step.untilMs()))
                        : " in batch " + children.batch()));
    }

    private static String state(JobStep step) {
        return step.state().name().toLowerCase(Locale.ROOT);
    }

    private static String outcome(JobStep step) {
        BatchResult children = step.children();
        if (children == null) {
            return shortened(step.value());
        }
        return "batch " + children.batch()
                + (step.hasEnded()
                        ? ": " + children.completed() + " completed, " + children.dead() + " dead, "
                                + children.cancelled() + " cancelled"
                        : "");
    }
}
