package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.workload.workflows.JobTrail.Saved;
import io.gq.simulation.workload.workflows.JobTrail.Sighting;
import io.gq.simulation.workload.workflows.JobTrail.StepId;
import io.gq.simulation.workload.workflows.JobTrail.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a job's stored steps are ones that a worker wrote, and that they neither change nor get lost. */
final class StepCheck {

    private final JobTrail trail;

    StepCheck(JobTrail trail) {
        this.trail = trail;
    }

    void run() {
        checkUnchanged();
        for (Saved saved : trail.saves) {
            checkResponse(saved);
            for (Lease lease : trail.leases) {
                if (lease.turn().isAfter(saved.write().turn())) {
                    checkKept(saved, lease.steps(), "a later lease");
                }
            }
            if (trail.last != null) {
                checkKept(saved, trail.last.getStepsList(), "its last status");
            }
        }
    }

    private void checkUnchanged() {
        Map<StepId, JobStep> ended = new HashMap<>();
        Map<StepId, String> batches = new HashMap<>();
        for (Sighting sighting : trail.sightings()) {
            JobStep step = sighting.step();
            StepId id = StepId.of(step);
            if (step.getKind() == StepKind.STEP_KIND_STEP || step.getKind() == StepKind.STEP_KIND_CHECKPOINT) {
                writeOf(step);
            }
            String batch = batches.computeIfAbsent(id, any -> step.getBatch());
            require(
                    batch.equals(step.getBatch()),
                    "The batch of %s of job %s changed from %s to %s.",
                    id,
                    trail,
                    batch,
                    step.getBatch());
            if (JobTrail.hasEnded(step) && step.getKind() != StepKind.STEP_KIND_CHECKPOINT) {
                JobStep first = ended.computeIfAbsent(id, any -> step);
                require(first.equals(step), "%s of job %s changed from %s to %s", id, trail, first, step);
            }
        }
    }

    private void checkResponse(Saved saved) {
        Write write = saved.write();
        require(
                StepId.of(saved.step()).equals(write.step())
                        && (write.step().kind() != StepKind.STEP_KIND_CHECKPOINT
                                || !precedes(writeOf(saved.step()), write)),
                "Job %s saved %s, and got %s",
                trail,
                write,
                saved.step());
        boolean isNew = write.step().kind() == StepKind.STEP_KIND_STEP
                && saved.step().getValue().equals(write.value());
        require(
                !isNew || saved.attempts() == 0,
                "The new %s did not reset the attempts of job %s.",
                write.step(),
                trail);
    }

    private void checkKept(Saved saved, List<JobStep> steps, String where) {
        StepId id = saved.write().step();
        JobStep kept = id.in(steps).orElse(null);
        require(kept != null, "The acknowledged %s of job %s is missing from %s.", id, trail, where);
        boolean older = id.kind() == StepKind.STEP_KIND_CHECKPOINT
                ? precedes(writeOf(kept), saved.write())
                : progress(kept) < progress(saved.step());
        require(!older, "%s of job %s went back in %s, from %s to %s", id, trail, where, saved.step(), kept);
    }

    private static int progress(JobStep step) {
        return JobTrail.hasEnded(step) ? 2 : step.getState() == StepState.STEP_STATE_WAITING ? 1 : 0;
    }

    /** A worker whose lease has ended may still write, so the lease decides before the time does. */
    private static boolean precedes(Write one, Write other) {
        return one.turn().equals(other.turn())
                ? one.sentNs() < other.sentNs()
                : other.turn().isAfter(one.turn());
    }

    private Write writeOf(JobStep step) {
        return trail.writes.stream()
                .filter(write ->
                        write.step().equals(StepId.of(step)) && write.value().equals(step.getValue()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No worker wrote this step of job " + trail + ": " + step));
    }
}
