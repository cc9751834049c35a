package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepLimits;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.StepView;
import java.util.Locale;

/** Decides by the applied state whether a job can take a signal, and explains why not. Replicas decide again. */
final class SignalCheck {

    private SignalCheck() {}

    /**
     * Returns false if the job has this signal already.
     *
     * @throws BrokerException if it cannot take the signal
     */
    static boolean isNew(QueueView queue, Job job, JobSignal signal, long logOriginMs) {
        StepView steps = queue.steps(job.offset(), queue.delivery(job.offset(), Delivery.State.ALL));
        JobStep stored = steps.find(JobStep.Kind.SIGNAL, signal.name(), logOriginMs);
        String named = "signal '" + signal.name() + "'";
        if (stored != null && stored.state() == JobStep.State.COMPLETED) {
            if (stored.value().equals(signal.value())) {
                return false;
            }
            throw conflict(job, "has already received " + named + " with another value");
        }
        if (stored != null && stored.state() == JobStep.State.TIMED_OUT) {
            throw conflict(job, "no longer waits for " + named + ", because the wait has timed out");
        }
        if (job.dueMs() != 0) {
            throw conflict(job, "is still delayed. Send the signal once it is due");
        }
        if (job.state() != Job.State.SCHEDULED
                && job.state() != Job.State.PENDING
                && job.state() != Job.State.IN_FLIGHT) {
            throw conflict(job, "is " + job.state().name().toLowerCase(Locale.ROOT));
        }
        if (!steps.hasCapacity(signal.value(), stored == null)) {
            throw StepLimits.exceeded(JobStep.Kind.SIGNAL, signal.name());
        }
        return true;
    }

    private static BrokerException conflict(Job job, String reason) {
        return new BrokerException(ErrorCode.CONFLICT, "Job '" + job.id() + "' " + reason + ".");
    }
}
