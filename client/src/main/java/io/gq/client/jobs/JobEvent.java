package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.core.queue.JobResult;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The start or the end of an attempt in this process. Each start is followed by exactly one end, which the broker may not have stored
 * yet. Listeners run on the handler's thread, except after a timeout or cancellation, when the handler may still be running.
 */
public final class JobEvent {

    /** What has happened. */
    public enum Kind {
        STARTED,
        COMPLETED,
        /** The handler threw or timed out, or the job was cancelled or lost its lease. */
        FAILED,
        SNOOZED,
        /** The worker's shutdown interrupted the handler, and the job is redelivered without using an attempt. */
        RELEASED,
        /** The job waits for a sleep, a signal or its children, without a worker and without using an attempt. */
        WAITING
    }

    private final Kind kind;
    private final RunningJob job;
    private final JobResult result;
    private final @Nullable Throwable thrown;

    private JobEvent(Kind kind, RunningJob job, JobResult result, @Nullable Throwable thrown) {
        this.kind = kind;
        this.job = job;
        this.result = result;
        this.thrown = thrown;
    }

    static JobEvent started(RunningJob job) {
        return new JobEvent(Kind.STARTED, job, JobResult.NONE, null);
    }

    static JobEvent released(RunningJob job) {
        return new JobEvent(Kind.RELEASED, job, JobResult.NONE, null);
    }

    static JobEvent returned(RunningJob job, @Nullable String text) {
        return new JobEvent(Kind.COMPLETED, job, job.result(text), null);
    }

    static JobEvent threw(RunningJob job, Throwable thrown) {
        if (thrown instanceof AttemptEndedError ended) {
            if (job.waiting()) {
                return new JobEvent(Kind.WAITING, job, JobResult.NONE, null);
            }
            return new JobEvent(Kind.FAILED, job, JobResult.NONE, Objects.requireNonNullElse(ended.getCause(), ended));
        }
        Optional<Throwable> snooze = thrown instanceof JobFailedException
                ? Optional.empty()
                : Causes.chain(thrown).stream()
                        .filter(JobSnoozedException.class::isInstance)
                        .findFirst();
        return new JobEvent(
                snooze.isPresent() ? Kind.SNOOZED : Kind.FAILED, job, JobResult.NONE, snooze.orElse(thrown));
    }

    public Kind kind() {
        return kind;
    }

    public RunningJob job() {
        return job;
    }

    /** Returns the result of a completed job, and otherwise {@link JobResult#NONE}. */
    public JobResult result() {
        return result;
    }

    /** Returns why an attempt failed. For a {@link JobFailedException} with a cause, it is that cause. */
    public Optional<Throwable> failure() {
        if (kind != Kind.FAILED) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                thrown instanceof JobFailedException own ? Objects.requireNonNullElse(own.getCause(), own) : thrown);
    }

    /** Returns the text that the job's history gets for a failed attempt, and otherwise the empty string. */
    public String cause() {
        if (kind != Kind.FAILED || thrown == null) {
            return "";
        }
        return thrown instanceof JobFailedException own ? String.valueOf(own.getMessage()) : Causes.of(thrown);
    }

    /** Returns true if the handler has ruled out a retry. Any other failure also ends the job if it has no attempts left. */
    public boolean permanent() {
        return thrown instanceof JobFailedException own && !own.retriable();
    }

    /** Returns the delay that the handler chose for a snooze or a retry, or zero. */
    public Duration delay() {
        if (thrown instanceof JobSnoozedException snooze) {
            return snooze.delay();
        }
        return thrown instanceof JobFailedException own ? own.retryDelay() : Duration.ZERO;
    }

    @Override
    public String toString() {
        return kind + " " + job + (kind == Kind.FAILED ? ": " + cause() : "");
    }
}
