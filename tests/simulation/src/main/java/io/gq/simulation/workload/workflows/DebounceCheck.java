package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.proto.v1.JobState;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the debounced jobs of each key and type. One client enqueues them, and waits for each acknowledgement, so they are stored in the
 * order in which they were planned.
 */
final class DebounceCheck {

    private DebounceCheck() {}

    static void run(WorkflowHistory history) {
        Map<List<String>, List<JobTrail>> allSeries = new LinkedHashMap<>();
        for (JobTrail trail : history.trails()) {
            if (trail.job.program().role() == Program.Role.DEBOUNCED) {
                allSeries
                        .computeIfAbsent(List.of(trail.job.key(), trail.job.type()), any -> new ArrayList<>())
                        .add(trail);
            }
        }
        for (List<JobTrail> series : allSeries.values()) {
            for (int index = 0; index < series.size(); index++) {
                JobTrail trail = series.get(index);
                List<JobTrail> successors = series.subList(index + 1, series.size());
                checkSuperseded(trail, successors);
                successors.forEach(successor -> checkOrder(trail, successor));
            }
        }
    }

    /** The last job of a series has no successor, so it either runs or is cancelled on request. */
    private static void checkSuperseded(JobTrail trail, List<JobTrail> successors) {
        String by = trail.last == null ? "" : trail.last.getSupersededBy();
        if (by.isEmpty()) {
            return;
        }
        require(
                trail.leases.isEmpty() && trail.endedAs(JobState.JOB_STATE_CANCELLED),
                "Job %s has started, but was superseded by %s.",
                trail,
                by);
        // A status may skip successors that were superseded themselves.
        String next = successors.stream()
                .filter(one -> one.last != null
                        && (one.job.id().equals(by)
                                || one.last.getSupersededBy().isEmpty()))
                .map(one -> one.job.id())
                .findFirst()
                .orElse("none");
        require(by.equals(next), "Job %s was superseded by %s, but its successor is %s.", trail, by, next);
    }

    private static void checkOrder(JobTrail predecessor, JobTrail successor) {
        if (predecessor.leases.isEmpty()) {
            return;
        }
        for (Lease lease : successor.leases) {
            boolean ranAfterwards =
                    predecessor.leases.stream().anyMatch(other -> other.turn().isAfter(lease.turn()));
            require(
                    predecessor.mayHaveEndedBy(lease.seenNs())
                            && (!ranAfterwards || predecessor.requested(Intent.RETRY)),
                    "Job %s started before its predecessor %s had ended.",
                    successor,
                    predecessor);
        }
    }
}
