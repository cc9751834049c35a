package io.gq.client.jobs.testing;

import io.gq.client.GqException;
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
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BatchHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A job queue for unit tests. It records jobs, and runs them on the calling thread only in {@link #runNext}, {@link #runAll} and
 * {@link #await}. Thread-safe; one job runs at a time.
 *
 * <p>Identity, priorities, retries, snoozing and batches work as with a broker. Delays only decide the order: the queue's own clock
 * starts in 1970 and jumps to the next job that is due. Timeouts, expiry, tags and limits have no effect, and schedules do not fire.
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
    private JobHandlers handlers = JobHandlers.NONE;
    private int attemptsMax = QueuePolicy.DEFAULT.attemptsMax();
    private Instant now = Instant.EPOCH;

    private record Identity(String key, String id) {}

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
        StoredJob added = new StoredJob(job, afterBatch, jobs.size(), now);
        StoredJob known = jobs.putIfAbsent(new Identity(StoredJob.keyOf(job), job.id()), added);
        if (known == null) {
            open.add(added);
            return EnqueueResult.NEW;
        }
        if (!known.job.type().equals(job.type())) {
            throw new JobTypeConflictException(job.id(), job.type(), known.job.type());
        }
        return EnqueueResult.KNOWN;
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
        found.ifPresent(open::remove);
        return found.isPresent() && found.get().cancel();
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
     * Runs jobs until this one has ended. The limit is ignored.
     *
     * @throws GqException TIMEOUT if the job cannot end, because it or a job of its batch has no handler
     */
    @Override
    public Optional<JobStatus> await(String id, @Nullable String key, Duration limit) {
        BooleanSupplier ended =
                () -> status(id, key).map(job -> job.state().terminal()).orElse(true);
        var unused = runUntil(ended);
        if (!ended.getAsBoolean()) {
            throw new GqException(
                    ErrorCode.TIMEOUT,
                    "Job '" + id + "' cannot end, because no handler runs it or the jobs that it waits for.");
        }
        return status(id, key);
    }

    /**
     * Runs every job that has a handler until it has ended, including the jobs that handlers enqueue.
     *
     * @return how each attempt ended, in order
     * @throws IllegalStateException after 10,000 attempts, plus ten for each job that was waiting. Use {@link #runNext} for jobs
     *     that snooze or recur without end
     */
    public List<JobEvent> runAll() {
        return runUntil(() -> false);
    }

    private List<JobEvent> runUntil(BooleanSupplier done) {
        int runsMax = runsMax();
        List<JobEvent> outcomes = new ArrayList<>();
        while (!done.getAsBoolean()) {
            Optional<JobEvent> outcome = runNext();
            if (outcome.isEmpty()) {
                break;
            }
            outcomes.add(outcome.get());
            if (outcomes.size() == runsMax) {
                throw new IllegalStateException("The jobs of queue '" + name + "' have not ended after " + runsMax
                        + " attempts. The last one was: " + outcome.get());
            }
        }
        return List.copyOf(outcomes);
    }

    private synchronized int runsMax() {
        return RUNS_MAX + RUNS_PER_JOB * open.size();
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

    private boolean isBlocked(StoredJob stored) {
        return !stored.afterBatch.isEmpty()
                && open.stream().anyMatch(other -> other.job.batch().equals(stored.afterBatch));
    }

    private RunningJob start(StoredJob stored) {
        now = stored.readyAt(now);
        TestJob job = stored.start().queue(name).lost(() -> isCancelled(stored));
        String batch = stored.afterBatch;
        if (!batch.isEmpty()) {
            job.batchResult(new BatchCounts(
                    batch,
                    0,
                    count(batch, JobState.COMPLETED),
                    count(batch, JobState.DEAD),
                    count(batch, JobState.CANCELLED)));
        }
        return job.build();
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
            open.remove(stored);
        }
    }
}
