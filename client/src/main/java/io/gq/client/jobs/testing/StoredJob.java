package io.gq.client.jobs.testing;

import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The state of one job in an {@link InMemoryJobQueue}, whose monitor guards it. */
final class StoredJob {

    private static final String WORKER = "in-memory";
    private static final QueuePolicy POLICY = QueuePolicy.DEFAULT;

    final NewJob job;
    /** The batch whose completion job this is, or empty. */
    final String afterBatch;

    private final long offset;
    private final List<JobStatus.Attempt> history = new ArrayList<>();
    /** PENDING also stands for SCHEDULED, which depends on the time. */
    private JobState state = JobState.PENDING;

    private Instant due;
    private int failures;
    private JobResult result = JobResult.NONE;
    private volatile String progress = "";

    StoredJob(NewJob job, String afterBatch, long offset, Instant now) {
        this.job = job;
        this.afterBatch = afterBatch;
        this.offset = offset;
        this.due = job.runAt().orElse(now.plus(job.delay()));
    }

    static String keyOf(NewJob job) {
        return job.key() == null ? job.id() : job.key();
    }

    JobState state() {
        return state;
    }

    /** Returns the earliest time at which the job can start, which is not before now. */
    Instant readyAt(Instant now) {
        return due.isAfter(now) ? due : now;
    }

    TestJob start() {
        state = JobState.IN_FLIGHT;
        progress = "";
        return TestJob.of(job).attempt(failures + 1).onProgress(text -> progress = text);
    }

    void end(JobEvent outcome, int attemptsMax, Instant now) {
        if (state == JobState.CANCELLED) {
            return;
        }
        state = JobState.PENDING;
        due = now.plus(outcome.delay());
        if (outcome.kind() == JobEvent.Kind.COMPLETED) {
            state = JobState.COMPLETED;
            result = outcome.result();
            history.add(new JobStatus.Attempt(now, WORKER, result.plainText()));
        } else if (outcome.kind() == JobEvent.Kind.FAILED) {
            failures++;
            history.add(new JobStatus.Attempt(now, WORKER, outcome.cause()));
            if (outcome.permanent() || failures >= job.attemptsMax().orElse(attemptsMax)) {
                state = JobState.DEAD;
            } else if (outcome.delay().isZero()) {
                due = now.plus(backoff());
            }
        }
    }

    private Duration backoff() {
        List<Duration> own = job.backoff();
        if (!own.isEmpty()) {
            return own.get(Math.min(failures, own.size()) - 1);
        }
        Duration doubled = POLICY.retryFirst().multipliedBy(1L << Math.min(failures - 1, 30));
        return doubled.compareTo(POLICY.retryMax()) > 0 ? POLICY.retryMax() : doubled;
    }

    boolean cancel() {
        if (state.terminal()) {
            return false;
        }
        state = JobState.CANCELLED;
        return true;
    }

    /** @param blocked whether it waits for its batch */
    JobStatus status(Instant now, boolean blocked) {
        boolean scheduled = state == JobState.PENDING && (blocked || due.isAfter(now));
        boolean oneMore = state == JobState.IN_FLIGHT || state == JobState.COMPLETED;
        return new JobStatus(
                job.id(),
                scheduled ? JobState.SCHEDULED : state,
                0,
                offset,
                failures + (oneMore ? 1 : 0),
                state == JobState.IN_FLIGHT ? WORKER : "",
                Optional.empty(),
                history,
                result.plainText(),
                state == JobState.IN_FLIGHT ? progress : "",
                keyOf(job),
                job.type(),
                job.priority(),
                Optional.empty(),
                Optional.of(job.payload().asReadOnlyBuffer()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                job.batch(),
                scheduled ? afterBatch : "",
                result.kind() == JobResult.Kind.TEXT ? JobFormat.TEXT : JobFormat.UNMARKED,
                result.droppedReason(),
                new JobOptions(
                        job.format(),
                        job.tags(),
                        job.headers(),
                        job.timeout(),
                        job.attemptsMax(),
                        job.backoff(),
                        job.timeToLive()));
    }
}
