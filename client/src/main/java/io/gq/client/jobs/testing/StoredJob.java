package io.gq.client.jobs.testing;

import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Debounce;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of one job in an {@link InMemoryJobQueue}, whose monitor guards it. */
final class StoredJob {

    private static final String WORKER = "in-memory";
    private static final QueuePolicy POLICY = QueuePolicy.DEFAULT;

    final NewJob job;
    /** The batch whose completion job this is, or empty. */
    final String afterBatch;

    final StoredSteps steps;

    private final long offset;
    private final List<JobStatus.Attempt> history = new ArrayList<>();
    /** PENDING also stands for SCHEDULED, which depends on the time. */
    private JobState state = JobState.PENDING;

    private Instant due;
    private boolean started;
    /** When the debouncing of its series ends at the latest. */
    private Instant dueMax = Instant.MAX;
    /** The job of its series that had started when this one arrived. */
    private @Nullable StoredJob predecessor;

    private String supersededBy = "";
    private JobResult result = JobResult.NONE;
    private volatile String progress = "";

    StoredJob(NewJob job, String afterBatch, long offset, Instant now, StoredSteps steps) {
        this.job = job;
        this.afterBatch = afterBatch;
        this.offset = offset;
        this.steps = steps;
        this.due = job.runAt().orElse(now.plus(job.delay()));
    }

    /**
     * Makes this the last job of its series.
     *
     * @param last the job that was, or null
     * @return true if that job is now superseded
     */
    boolean debounce(Debounce times, @Nullable StoredJob last, Instant now) {
        times.maxMs().ifPresent(maxMs -> dueMax = now.plusMillis(maxMs));
        boolean supersedes = false;
        if (last != null) {
            predecessor = last.started ? last : last.predecessor;
            supersedes = !last.started && last.cancel();
            if (supersedes) {
                last.supersededBy = job.id();
                last.history.add(new JobStatus.Attempt(now, "", "superseded by " + job.id()));
                dueMax = Collections.min(List.of(dueMax, last.dueMax));
            }
        }
        due = Collections.min(List.of(now.plusMillis(times.waitMs()), dueMax));
        return supersedes;
    }

    boolean followsOpenJob() {
        return !started && predecessor != null && !predecessor.state.terminal();
    }

    boolean isDelayed(Instant now) {
        return !started && job.debounce().isEmpty() && due.isAfter(now);
    }

    String supersededBy() {
        return supersededBy;
    }

    static String keyOf(NewJob job) {
        return job.key() == null ? job.id() : job.key();
    }

    JobState state() {
        return state;
    }

    /** Returns the earliest time at which the job can start, which is not before now. */
    Instant readyAt(Instant now) {
        Instant ready = steps.awaited()
                .filter(step -> step.kind() == JobStep.Kind.SLEEP)
                .map(step -> Instant.ofEpochMilli(step.untilMs()))
                .orElse(due);
        return ready.isAfter(now) ? ready : now;
    }

    TestJob start() {
        state = JobState.IN_FLIGHT;
        started = true;
        progress = "";
        steps.stopWaiting();
        return TestJob.of(job).attempt(steps.failures() + 1).onProgress(text -> progress = text);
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
            int failures = steps.failures() + 1;
            steps.failures(failures);
            steps.stopWaiting();
            history.add(new JobStatus.Attempt(now, WORKER, outcome.cause()));
            if (outcome.permanent() || failures >= job.attemptsMax().orElse(attemptsMax)) {
                state = JobState.DEAD;
            } else if (outcome.delay().isZero()) {
                due = now.plus(backoff(failures));
            }
        }
    }

    private Duration backoff(int failures) {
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

    boolean retry(Instant now) {
        if (state != JobState.DEAD) {
            return false;
        }
        state = JobState.PENDING;
        due = now;
        steps.failures(0);
        return true;
    }

    /** @param blocked whether it waits for a signal or for other jobs */
    JobStatus status(Instant now, boolean blocked) {
        boolean scheduled =
                state == JobState.PENDING && (blocked || readyAt(now).isAfter(now));
        boolean oneMore = state == JobState.IN_FLIGHT || state == JobState.COMPLETED;
        return new JobStatus(
                job.id(),
                scheduled ? JobState.SCHEDULED : state,
                0,
                offset,
                steps.failures() + (oneMore ? 1 : 0),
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
                scheduled && !started ? afterBatch : "",
                result.kind() == JobResult.Kind.TEXT ? JobFormat.TEXT : JobFormat.UNMARKED,
                result.droppedReason(),
                new JobOptions(
                        job.format(),
                        job.tags(),
                        job.headers(),
                        job.timeout(),
                        job.attemptsMax(),
                        job.backoff(),
                        job.timeToLive(),
                        job.debounce().orElse(null)),
                steps.all(),
                scheduled ? steps.awaited() : Optional.empty(),
                supersededBy);
    }
}
