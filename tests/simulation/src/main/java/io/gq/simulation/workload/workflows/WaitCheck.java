package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.workload.workflows.JobTrail.Parked;
import io.gq.simulation.workload.workflows.JobTrail.Reply;
import io.gq.simulation.workload.workflows.JobTrail.Saved;
import io.gq.simulation.workload.workflows.JobTrail.Sighting;
import io.gq.simulation.workload.workflows.JobTrail.Signal;
import io.gq.simulation.workload.workflows.JobTrail.StepId;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Checks that a job's sleeps and waits end for the right reason, and that the job stays parked until then. */
final class WaitCheck {

    /** Brokers round their times to milliseconds. */
    private static final long TOLERANCE_MS = 5;

    private final JobTrail trail;

    WaitCheck(JobTrail trail) {
        this.trail = trail;
    }

    void run() {
        for (Sighting sighting : trail.sightings()) {
            JobStep step = sighting.step();
            boolean completed = step.getState() == StepState.STEP_STATE_COMPLETED;
            if (step.getKind() == StepKind.STEP_KIND_SIGNAL && completed) {
                checkSent(step);
            } else if (step.getState() == StepState.STEP_STATE_TIMED_OUT
                    || (step.getKind() == StepKind.STEP_KIND_SLEEP && completed && !trail.requested(Intent.RUN_NOW))) {
                checkNotEarly(sighting);
            }
        }
        for (Reply reply : trail.replies) {
            if (reply.rejection() == null) {
                checkAcknowledged(reply);
            } else if (!reply.rejection().retriable()) {
                checkRejected(reply);
            }
        }
        trail.parks.forEach(this::checkParked);
    }

    private void checkSent(JobStep step) {
        long sent = trail.signals.stream().filter(one -> carries(step, one)).count();
        long rejected = trail.replies.stream()
                .filter(reply -> reply.rejection() != null && carries(step, reply.signal()))
                .count();
        require(sent > rejected, "Job %s has a signal that was rejected or never sent: %s", trail, step);
    }

    private void checkNotEarly(Sighting end) {
        StepId id = StepId.of(end.step());
        require(
                trail.writes.stream()
                        .anyMatch(write -> write.step().equals(id)
                                && TimeUnit.NANOSECONDS.toMillis(end.seenNs() - write.sentNs()) + TOLERANCE_MS
                                        >= write.timeMs()),
                "%s of job %s ended early.",
                id,
                trail);
    }

    private void checkAcknowledged(Reply reply) {
        StepId id = idOf(reply.signal());
        for (Sighting sighting : trail.sightings()) {
            if (StepId.of(sighting.step()).equals(id) && JobTrail.hasEnded(sighting.step())) {
                checkDelivered(reply, List.of(sighting.step()));
            }
        }
        for (Saved saved : trail.saves) {
            if (saved.write().step().equals(id) && saved.write().sentNs() >= reply.seenNs()) {
                checkDelivered(reply, List.of(saved.step()));
            }
        }
        for (Lease lease : trail.leases) {
            if (lease.askedNs() >= reply.seenNs()) {
                checkDelivered(reply, lease.steps());
            }
        }
        if (trail.last != null) {
            checkDelivered(reply, trail.last.getStepsList());
        }
    }

    private void checkDelivered(Reply reply, List<JobStep> steps) {
        require(
                steps.stream().anyMatch(step -> carries(step, reply.signal())),
                "%s was acknowledged, but job %s has %s",
                reply.signal(),
                trail,
                steps);
    }

    private void checkRejected(Reply reply) {
        Signal signal = reply.signal();
        boolean wrong;
        if (reply.rejection() == ErrorCode.UNKNOWN_RESOURCE) {
            wrong = trail.enqueuedNs <= signal.sentNs();
        } else {
            boolean repeated = trail.replies.stream()
                    .anyMatch(earlier -> earlier.rejection() == null
                            && earlier.seenNs() <= signal.sentNs()
                            && earlier.signal().value().equals(signal.value()));
            boolean started = trail.leases.stream().anyMatch(lease -> lease.seenNs() <= signal.sentNs());
            boolean waitedAfterwards = trail.saves.stream()
                    .anyMatch(saved -> saved.write().step().equals(idOf(signal))
                            && saved.write().sentNs() >= reply.seenNs()
                            && saved.step().getState() == StepState.STEP_STATE_WAITING);
            wrong = repeated || (started && waitedAfterwards && !trail.requested(Intent.RETRY));
        }
        require(!wrong, "Job %s had no reason to reject %s with %s.", trail, signal, reply.rejection());
    }

    private void checkParked(Parked parked) {
        for (Lease lease : trail.leases) {
            require(
                    !lease.turn().isAfter(parked.turn())
                            || parked.step()
                                    .in(lease.steps())
                                    .filter(JobTrail::hasEnded)
                                    .isPresent(),
                    "Job %s was leased while it waited for %s.",
                    trail,
                    parked.step());
        }
    }

    private static StepId idOf(Signal signal) {
        return new StepId(StepKind.STEP_KIND_SIGNAL, signal.name());
    }

    private static boolean carries(JobStep step, Signal signal) {
        return StepId.of(step).equals(idOf(signal))
                && step.getState() == StepState.STEP_STATE_COMPLETED
                && step.getValue().equals(signal.value());
    }
}
