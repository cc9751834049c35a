package io.gq.client.jobs.testing;

import io.gq.client.GqException;
import io.gq.client.internal.StepValues;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobOperations;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.JobStep.State;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.StepValue;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.Debounce;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A job queue for unit tests. It records jobs, and runs them on the calling thread only in {@link #runNext}, {@link #runAll} and
 * {@link #await}. Thread-safe; one job runs at a time.
 *
 * <p>Identity, priorities, retries, snoozing, batches, steps and debouncing work as with a broker. Delays, sleeps and debouncing only decide
 * the order: the queue's own clock starts in 1970 and jumps to the next job that is due. A wait for a signal lasts until {@link #signal} or
 * {@link #timeOut}. The timeouts of attempts, expiry, tags and limits have no effect, and schedules do not fire.
 */
public final class InMemoryJobQueue implements JobOperations {

    private static final int RUNS_MAX = 10_000;
    private static final int RUNS_PER_JOB = 10;

    private final String name;
    /** Held while a job runs, without this object's monitor, so that a handler's other threads can enqueue. */
    private final Object runLock = new Object();

    // Guarded by this.
    private final Map<Identity, StoredJob> jobs = new LinkedHashMap<>();
    private final Set<StoredJob> open = new LinkedHashSet<>();
    private final Map<String, NewJob> schedules = new LinkedHashMap<>();
    /** The number of open jobs in each batch that has any. */
    private final Map<String, Integer> openInBatch = new HashMap<>();

    private final Map<Series, StoredJob> lastOfSeries = new HashMap<>();
    /** The most jobs that one call has added. */
    private int submittedMax;

    private final AtomicInteger batches = new AtomicInteger();
    private JobHandlers handlers = JobHandlers.NONE;
    private int attemptsMax = QueuePolicy.DEFAULT.attemptsMax();
    private Instant now = Instant.EPOCH;

    private record Identity(String key, String id) {}

    private record Series(String key, String type) {}

    public InMemoryJobQueue(String name) {
        this.name = name;
    }

    /** Replaces the handlers. Jobs of other types stay pending. */
    public synchronized InMemoryJobQueue handlers(JobHandlers all) {
        handlers = all;
        return this;
    }

    /** Sets the attempt limit of jobs without their own. The default is 5, as in a new queue. */
    public synchronized InMemoryJobQueue attemptsMax(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts: " + attempts + " (expected: >= 1)");
        }
        attemptsMax = attempts;
        return this;
    }

    /** Returns the jobs that were added, in order and whatever their state. */
    public synchronized List<NewJob> enqueued() {
        return jobs.values().stream().map(stored -> stored.job).toList();
    }

    /** Returns the job of each schedule, by the schedule's name. */
    public synchronized Map<String, NewJob> schedules() {
        return Map.copyOf(schedules);
    }

    /** Removes all jobs, and keeps the handlers and schedules. */
    public synchronized void clear() {
        jobs.clear();
        open.clear();
        openInBatch.clear();
        lastOfSeries.clear();
        submittedMax = 0;
        now = Instant.EPOCH;
    }

    @Override
    public CompletableFuture<EnqueueResult> submit(NewJob job) {
        try {
            return CompletableFuture.completedFuture(add(job, ""));
        } catch (JobTypeConflictException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public EnqueueCounts submitAll(Collection<NewJob> all, Consumer<JobTypeConflictException> conflicts) {
        synchronized (this) {
            submittedMax = Math.max(submittedMax, all.size());
        }
        EnqueueCounts counts = EnqueueCounts.NONE;
        for (NewJob job : all) {
            try {
                counts = counts.plus(add(job, ""));
            } catch (JobTypeConflictException e) {
                conflicts.accept(e);
            }
        }
        return counts;
    }

    @Override
    public EnqueueResult seal(String batch, NewJob completion) {
        if (completion.key() != null
                || !completion.delay().isZero()
                || completion.runAt().isPresent()) {
            throw new IllegalArgumentException("A completion job can have no key, delay or run time.");
        }
        return add(completion.id(BatchHeaders.completionId(BatchHeaders.checkName(batch))), batch);
    }

    private synchronized EnqueueResult add(NewJob job, String afterBatch) {
        StoredJob added = new StoredJob(
                job, afterBatch, jobs.size(), now, new StoredSteps(() -> "children-" + batches.incrementAndGet()));
        StoredJob known = jobs.putIfAbsent(new Identity(StoredJob.keyOf(job), job.id()), added);
        if (known == null) {
            opened(added);
            job.debounce().ifPresent(times -> debounce(added, times));
            return EnqueueResult.NEW;
        }
        if (!known.job.type().equals(job.type())) {
            throw new JobTypeConflictException(job.id(), job.type(), known.job.type());
        }
        return EnqueueResult.KNOWN;
    }

    private void debounce(StoredJob added, Debounce times) {
        StoredJob last = lastOfSeries.put(new Series(StoredJob.keyOf(added.job), added.job.type()), added);
        if (added.debounce(times, last, now)) {
            closed(Objects.requireNonNull(last));
        }
    }

    private void opened(StoredJob stored) {
        open.add(stored);
        openInBatch.merge(stored.job.batch(), 1, Integer::sum);
    }

    private void closed(StoredJob stored) {
        if (open.remove(stored)) {
            openInBatch.computeIfPresent(stored.job.batch(), (batch, count) -> count == 1 ? null : count - 1);
        }
    }

    @Override
    public Schedules.Saved schedule(String schedule, NewJob job, Duration every, Schedules.Overlap overlap) {
        return save(schedule, job);
    }

    @Override
    public Schedules.Saved schedule(String schedule, NewJob job, String cron, ZoneId zone, Schedules.Overlap overlap) {
        return save(schedule, job);
    }

    private synchronized Schedules.Saved save(String schedule, NewJob job) {
        if (job.debounce().isPresent()) {
            throw new IllegalArgumentException("A recurring job cannot be debounced.");
        }
        return new Schedules.Saved(0, 0, Instant.MAX, schedules.put(schedule, job) != null);
    }

    /** Returns the status of a job, including its payload and options. */
    @Override
    public synchronized Optional<JobStatus> status(String id, @Nullable String key) {
        return find(id, key).map(stored -> stored.status(now, isBlocked(stored)));
    }

    @Override
    public synchronized boolean cancel(String id, @Nullable String key) {
        Optional<StoredJob> found = find(id, key);
        found.ifPresent(this::closed);
        return found.isPresent() && found.get().cancel();
    }

    /** Returns a dead job to the queue with its attempts reset and its steps kept. Returns false if the job is not dead. */
    public synchronized boolean retry(String id, @Nullable String key) {
        Optional<StoredJob> retried = find(id, key).filter(stored -> stored.retry(now));
        retried.ifPresent(this::opened);
        return retried.isPresent();
    }

    @Override
    public synchronized void signal(String id, @Nullable String key, String name, StepValue value) {
        StepValues.checkSignal(name, value);
        StoredJob stored = find(id, key)
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_RESOURCE, "Queue '" + this.name + "' has no job '" + id + "'."));
        JobStep known =
                stored.steps.find(Kind.SIGNAL, name).filter(JobStep::hasEnded).orElse(null);
        if (known != null) {
            if (known.state() == State.TIMED_OUT) {
                throw conflict(id, "no longer waits for signal '" + name + "': the wait has timed out.");
            }
            if (!known.value().equals(value)) {
                throw conflict(id, "already has signal '" + name + "' with another value.");
            }
        } else if (stored.state().terminal()) {
            throw conflict(id, "has ended.");
        } else if (stored.isDelayed(now) || hasOpenJobs(stored.afterBatch)) {
            throw conflict(id, "is delayed, and cannot receive a signal until it is due.");
        } else {
            stored.steps.end(Kind.SIGNAL, name, State.COMPLETED, value, null, now.toEpochMilli());
        }
    }

    private static GqException conflict(String id, String reason) {
        return new GqException(ErrorCode.CONFLICT, "Job '" + id + "' " + reason);
    }

    /**
     * Lets a job's wait for a signal time out. The job continues when jobs are run again.
     *
     * @throws IllegalStateException if the job is not waiting for a signal, for example because it has not run yet
     */
    public synchronized void timeOut(String id, @Nullable String key) {
        StoredJob stored = find(id, key).filter(open::contains).orElse(null);
        JobStep wait = stored == null ? null : stored.steps.awaited().orElse(null);
        if (stored == null || wait == null || wait.kind() != Kind.SIGNAL) {
            throw new IllegalStateException("Job '" + id + "' is not waiting for a signal. Call runAll() first.");
        }
        stored.steps.end(Kind.SIGNAL, wait.name(), State.TIMED_OUT, StepValue.NONE, null, now.toEpochMilli());
    }

    private Optional<StoredJob> find(String id, @Nullable String key) {
        StoredJob exact = jobs.get(new Identity(key == null ? id : key, id));
        if (exact != null || key != null) {
            return Optional.ofNullable(exact);
        }
        List<StoredJob> keyed = jobs.values().stream()
                .filter(stored -> stored.job.id().equals(id))
                .toList();
        if (keyed.size() > 1) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST, keyed.size() + " jobs have the id '" + id + "'. Select one by its key.");
        }
        return keyed.stream().findFirst();
    }

    /**
     * Runs jobs until this one has ended, or the job that has superseded it. The limit is ignored.
     *
     * @throws GqException TIMEOUT if the job cannot end, because it or a job that it waits for has no handler or waits for a signal
     */
    @Override
    public Optional<JobStatus> await(String id, @Nullable String key, Duration limit) {
        var unused = runUntil(() -> hasEnded(id, key));
        synchronized (this) {
            Optional<JobStatus> last = latest(id, key).map(stored -> stored.status(now, isBlocked(stored)));
            if (last.isPresent() && !last.get().state().terminal()) {
                String reason = last.get()
                        .waitingFor()
                        .map(step -> "it waits for " + step.describe())
                        .orElse("no handler runs it or the jobs that it waits for");
                throw new GqException(ErrorCode.TIMEOUT, "Job '" + id + "' cannot end, because " + reason + ".");
            }
            return last;
        }
    }

    private synchronized boolean hasEnded(String id, @Nullable String key) {
        return latest(id, key).map(stored -> stored.state().terminal()).orElse(true);
    }

    private Optional<StoredJob> latest(String id, @Nullable String key) {
        Optional<StoredJob> found = find(id, key);
        while (found.isPresent() && !found.get().supersededBy().isEmpty()) {
            found = find(found.get().supersededBy(), found.get().job.key());
        }
        return found;
    }

    /**
     * Runs every job that has a handler until it has ended or waits for a signal, including the jobs that handlers enqueue.
     *
     * @return how each attempt ended, in order
     * @throws IllegalStateException after 10,000 attempts, plus ten for each job that was waiting or is in the largest set of children. Use
     *     {@link #runNext} for jobs that snooze or recur without end
     */
    public List<JobEvent> runAll() {
        return runUntil(() -> false);
    }

    private List<JobEvent> runUntil(BooleanSupplier done) {
        int waiting = openJobs();
        List<JobEvent> outcomes = new ArrayList<>();
        while (!done.getAsBoolean()) {
            Optional<JobEvent> outcome = runNext();
            if (outcome.isEmpty()) {
                break;
            }
            outcomes.add(outcome.get());
            if (outcomes.size() >= runsMax(waiting)) {
                throw new IllegalStateException("The jobs of queue '" + name + "' have not ended after "
                        + outcomes.size() + " attempts. The last one was: " + outcome.get());
            }
        }
        return List.copyOf(outcomes);
    }

    private synchronized int openJobs() {
        return open.size();
    }

    private synchronized int runsMax(int waiting) {
        return RUNS_MAX + RUNS_PER_JOB * Math.max(waiting, submittedMax);
    }

    /** Runs one attempt of the job that is due next. Returns how it ended, or nothing if no job can start. */
    public Optional<JobEvent> runNext() {
        synchronized (runLock) {
            StoredJob next;
            RunningJob running;
            JobHandlers current;
            synchronized (this) {
                next = next().orElse(null);
                if (next == null) {
                    return Optional.empty();
                }
                running = start(next);
                current = handlers;
            }
            JobEvent outcome = current.run(running);
            end(next, outcome);
            return Optional.of(outcome);
        }
    }

    private Optional<StoredJob> next() {
        return open.stream()
                .filter(stored -> stored.state() == JobState.PENDING && handlers.handles(stored.job.type()))
                .filter(stored -> !isBlocked(stored))
                .min(Comparator.comparing((StoredJob stored) -> stored.readyAt(now))
                        .thenComparingInt(stored -> -stored.job.priority()));
    }

    /** Returns true if the job waits for something other than time. */
    private boolean isBlocked(StoredJob stored) {
        JobStep wait = stored.steps.awaited().orElse(null);
        if (wait == null) {
            return hasOpenJobs(stored.afterBatch) || stored.followsOpenJob();
        }
        return wait.kind() == Kind.SIGNAL
                || (wait.children() != null && hasOpenJobs(wait.children().batch()));
    }

    private boolean hasOpenJobs(String batch) {
        return !batch.isEmpty() && openInBatch.containsKey(batch);
    }

    private RunningJob start(StoredJob stored) {
        now = stored.readyAt(now);
        endWaits(stored.steps);
        TestJob job = stored.start().queue(name).lost(() -> isCancelled(stored));
        if (!stored.afterBatch.isEmpty()) {
            BatchResult result = result(stored.afterBatch);
            job.batchResult(new BatchCounts(result.batch(), 0, result.completed(), result.dead(), result.cancelled()));
        }
        return job.build(new MemoryStepStore(stored.steps, now.toEpochMilli(), this::submitAll));
    }

    /** Completes the sleeps whose time has passed, and the children that have all ended. */
    private void endWaits(StoredSteps steps) {
        long nowMs = now.toEpochMilli();
        for (JobStep step : steps.all()) {
            if (step.state() != State.WAITING) {
                continue;
            }
            BatchResult children = step.children();
            if (step.kind() == Kind.SLEEP && step.untilMs() <= nowMs) {
                steps.end(step.kind(), step.name(), State.COMPLETED, StepValue.NONE, null, nowMs);
            } else if (children != null && !hasOpenJobs(children.batch())) {
                steps.end(step.kind(), step.name(), State.COMPLETED, StepValue.NONE, result(children.batch()), nowMs);
            }
        }
    }

    private BatchResult result(String batch) {
        return new BatchResult(
                batch, count(batch, JobState.COMPLETED), count(batch, JobState.DEAD), count(batch, JobState.CANCELLED));
    }

    private synchronized boolean isCancelled(StoredJob stored) {
        return stored.state() == JobState.CANCELLED;
    }

    private long count(String batch, JobState state) {
        return jobs.values().stream()
                .filter(stored -> stored.job.batch().equals(batch) && stored.state() == state)
                .count();
    }

    private synchronized void end(StoredJob stored, JobEvent outcome) {
        stored.end(outcome, attemptsMax, now);
        if (stored.state().terminal()) {
            closed(stored);
        }
    }
}
