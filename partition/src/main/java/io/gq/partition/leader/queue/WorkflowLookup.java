package io.gq.partition.leader.queue;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.Workflow;
import io.gq.partition.state.queue.Debouncing;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.StepView;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Describes the steps and the successor of a job. */
final class WorkflowLookup {

    /** A caller that waits for the last job of a longer series continues from the one that it was given. */
    private static final int SUCCESSORS_MAX = 1_000;

    private WorkflowLookup() {}

    /**
     * @param row null if the job is still in the backlog
     * @param withSteps whether to read all steps, and not only the awaited one
     */
    static Workflow of(
            QueueView queue,
            long offset,
            @Nullable Delivery row,
            List<Attempt> history,
            boolean withSteps,
            long logOriginMs) {
        StepView steps = queue.steps(offset, row);
        return new Workflow(
                withSteps ? steps.all(logOriginMs) : List.of(),
                row != null && row.state() == Delivery.State.WAITING ? steps.awaited(logOriginMs) : null,
                row == null ? "" : Debouncing.successor(row, history));
    }

    /**
     * Names the newest successor instead of the next one, so that waiting for a burst's first job does not cost a request per job.
     *
     * @param successors returns the successor of a job with the same key, or the empty string
     */
    static Workflow withNewestSuccessor(Workflow workflow, UnaryOperator<String> successors) {
        String newest = workflow.supersededBy();
        for (int i = 0; i < SUCCESSORS_MAX && !newest.isEmpty(); i++) {
            String next = successors.apply(newest);
            if (next.isEmpty()) {
                break;
            }
            newest = next;
        }
        return new Workflow(workflow.steps(), workflow.awaited(), newest);
    }
}
