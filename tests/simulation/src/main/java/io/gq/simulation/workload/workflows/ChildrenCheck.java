package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.StepKind;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Sighting;
import io.gq.simulation.workload.workflows.JobTrail.StepId;
import io.gq.simulation.workload.workflows.Program.Action;
import io.gq.simulation.workload.workflows.Program.Operation;
import java.util.List;
import java.util.stream.IntStream;

/** Checks that a parent's wait ends only after its children have, and that it counts them correctly. */
final class ChildrenCheck {

    private final WorkflowHistory history;
    private final JobTrail parent;

    ChildrenCheck(WorkflowHistory history, JobTrail parent) {
        this.history = history;
        this.parent = parent;
    }

    void run() {
        for (Operation operation : parent.job.program().operations(Action.CHILDREN)) {
            StepId id = new StepId(StepKind.STEP_KIND_CHILDREN, operation.name());
            parent.sightings().stream()
                    .filter(sighting -> StepId.of(sighting.step()).equals(id) && JobTrail.hasEnded(sighting.step()))
                    .findFirst()
                    .ifPresent(end -> check(end, operation.children().size()));
        }
    }

    private void check(Sighting end, int size) {
        List<JobTrail> children = IntStream.range(0, size)
                .mapToObj(index -> history.trail(PlannedJob.childId(end.step().getBatch(), index)))
                .toList();
        // A dead child that is retried may run again before or after its parent resumes.
        List<JobTrail> stable = children.stream()
                .filter(child -> !child.requested(Intent.RETRY))
                .toList();
        for (JobTrail child : children) {
            boolean ranAfterwards = child.leases.stream().anyMatch(lease -> lease.askedNs() > end.seenNs())
                    || child.saves.stream().anyMatch(saved -> saved.write().sentNs() > end.seenNs());
            require(
                    child.mayHaveEndedBy(end.seenNs()) && !(ranAfterwards && stable.contains(child)),
                    "Job %s resumed before its child %s had ended.",
                    parent,
                    child);
        }
        BatchResponse counts = end.step().getCounts();
        require(
                counts.getCompleted() + counts.getDead() + counts.getCancelled() == size
                        && counts.getCompleted() >= count(stable, JobState.JOB_STATE_COMPLETED)
                        && counts.getDead() >= count(stable, JobState.JOB_STATE_DEAD)
                        && counts.getCancelled() >= count(stable, JobState.JOB_STATE_CANCELLED),
                "Job %s has wrong counts for its children %s: %s",
                parent,
                children,
                counts);
    }

    private static long count(List<JobTrail> children, JobState state) {
        return children.stream().filter(child -> child.endedAs(state)).count();
    }
}
