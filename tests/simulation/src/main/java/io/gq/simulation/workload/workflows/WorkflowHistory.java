package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.JobInfo;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.workload.workflows.JobTrail.Status;
import io.gq.simulation.workload.workflows.JobTrail.Turn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The trails of one queue's jobs. The history of a restored queue continues that of the original from the capture on. */
final class WorkflowHistory {

    private final Map<String, JobTrail> trails = new LinkedHashMap<>();
    private final int generation;

    /** Whether the queue may have limits per key, also after a restore. */
    final boolean keyLimits;

    WorkflowHistory(boolean keyLimits) {
        this(0, keyLimits);
    }

    private WorkflowHistory(int generation, boolean keyLimits) {
        this.keyLimits = keyLimits;
        this.generation = generation;
    }

    /** Call it once a capture that began at this time has ended. */
    WorkflowHistory capturedAt(long beginNs) {
        WorkflowHistory copy = new WorkflowHistory(generation + 1, keyLimits);
        trails.forEach((id, trail) -> copy.trails.put(id, trail.capturedAt(beginNs)));
        return copy;
    }

    Turn turn(long token) {
        return new Turn(generation, token);
    }

    /** Returns the job's trail, which starts before the job is first sent. */
    JobTrail plan(PlannedJob job) {
        return trails.computeIfAbsent(job.id(), id -> new JobTrail(job));
    }

    Optional<JobTrail> find(String id) {
        return Optional.ofNullable(trails.get(id));
    }

    JobTrail trail(String id) {
        return find(id).orElseThrow(() -> new AssertionError("Job " + id + " was never enqueued."));
    }

    /** In the order in which they were planned. */
    List<JobTrail> trails() {
        return List.copyOf(trails.values());
    }

    /** Applies all rules. Those that need a job's last status are skipped while it has none. */
    void check() {
        for (JobTrail trail : trails.values()) {
            checkRecord(trail);
            checkEnd(trail);
            new StepCheck(trail).run();
            new WaitCheck(trail).run();
            new ChildrenCheck(this, trail).run();
        }
        DebounceCheck.run(this);
    }

    private static void checkRecord(JobTrail trail) {
        NewRecord sent = trail.job.record();
        for (Lease lease : trail.leases) {
            require(
                    Objects.equals(sent.key(), lease.record().key())
                            && Objects.equals(sent.value(), lease.record().nullableValue())
                            && trail.job.type().equals(lease.record().headers().get(BrokerHeaders.JOB_TYPE)),
                    "The record of job %s changed from %s to %s.",
                    trail,
                    sent,
                    lease.record());
        }
        for (Status status : trail.statuses) {
            require(
                    !status.info().hasPayload()
                            || status.info().getPayload().toStringUtf8().equals(sent.value()),
                    "The record of job %s changed from %s to %s",
                    trail,
                    sent,
                    status.info());
        }
    }

    private static void checkEnd(JobTrail trail) {
        JobInfo last = trail.last;
        if (last != null) {
            boolean explained = switch (last.getState()) {
                case JOB_STATE_COMPLETED -> trail.requested(Intent.COMPLETE);
                case JOB_STATE_DEAD -> trail.requested(Intent.REJECT);
                case JOB_STATE_CANCELLED ->
                    trail.requested(Intent.CANCEL) || !last.getSupersededBy().isEmpty();
                default -> false;
            };
            require(explained, "No request explains the end of job %s: %s", trail, last);
        }
    }
}
