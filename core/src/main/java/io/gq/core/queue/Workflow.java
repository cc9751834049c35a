package io.gq.core.queue;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a job, and its place in a debounced series.
 *
 * @param steps in the order in which they were first stored; empty unless the job's payload was requested
 * @param awaited the step that the job waits for without a worker
 * @param supersededBy the id of the later job with the same key that runs in its place, or empty. That job may have been superseded too
 */
public record Workflow(List<JobStep> steps, @Nullable JobStep awaited, String supersededBy) {

    public static final Workflow NONE = new Workflow(List.of(), null, "");

    public Workflow {
        steps = List.copyOf(steps);
    }
}
