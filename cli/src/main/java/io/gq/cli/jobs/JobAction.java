package io.gq.cli.jobs;

import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.schedule.Schedules;
import io.gq.core.queue.JobStep;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A change that can be made to many jobs. */
enum JobAction {
    CANCEL,
    RUN_NOW;

    /** Scheduled jobs come first, so that a completion job is cancelled before the end of its batch can start it. */
    List<JobState> states() {
        return this == CANCEL
                ? List.of(JobState.SCHEDULED, JobState.PENDING, JobState.IN_FLIGHT)
                : List.of(JobState.SCHEDULED);
    }

    /** Only a wait for a time can be ended early. A completion job waits for its batch. */
    boolean appliesTo(JobStatus job) {
        return states().contains(job.state())
                && (this == CANCEL
                        || (job.afterBatch().isEmpty() && obstacle(job).isEmpty()));
    }

    /** Explains why the action does not apply to a job that waits for a signal or its children. */
    Optional<String> obstacle(JobStatus job) {
        return job.waitingFor()
                .filter(step -> this == RUN_NOW && step.kind() != JobStep.Kind.SLEEP)
                .map(step -> "Job '" + JobText.oneLine(job.id()) + "' cannot run now, because it "
                        + StepText.waitsFor(step) + ". "
                        + (step.kind() == JobStep.Kind.SIGNAL
                                ? "Send the signal with gq jobs signal."
                                : "To end that wait, cancel them with gq jobs batch cancel."));
    }

    /** Returns false if the job is unknown or in another state. */
    boolean apply(JobQueue jobs, String id, @Nullable String key) {
        return this == CANCEL ? jobs.cancel(id, key) : jobs.runNow(id, key);
    }

    /** Changes a delayed job by its position, which saves looking it up on every leader. */
    void applyToDelayed(Schedules schedules, String queue, JobStatus job) {
        if (this == CANCEL) {
            schedules.cancel(queue, job.partition(), job.offset());
        } else {
            schedules.deliverNow(queue, job.partition(), job.offset());
        }
    }
}
