package io.gq.client.jobs;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.SendFuture;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.DeadLetters;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueLimits;
import io.gq.core.queue.StepValue;
import io.gq.core.record.BatchHeaders;
import io.gq.proto.v1.BatchRequest;
import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of jobs, stored in the topic of the same name. Thread-safe. Close it to flush the jobs that were enqueued.
 *
 * <p>A job is identified by its key and id. The queue knows it until it ends and for the topic's deduplication window
 * after that. If an operation is given no key, it selects the job that was enqueued without one, or else the only job
 * with that id; it fails with INVALID_REQUEST if several jobs remain.
 */
public final class JobQueue implements JobOperations, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JobQueue.class);

    private final ClientRuntime runtime;
    private final String name;
    private final Duration timeout;
    private final QueueCalls calls;
    private final JobLookup lookup;
    private final KnownTypes knownTypes;
    private @Nullable Producer producer; // guarded by this
    private volatile boolean replaceSupported;
    private volatile boolean batchesSupported;
    private volatile boolean workflowsSupported;

    /** For internal use; call {@link io.gq.client.GqClient#jobs} instead. */
    public JobQueue(ClientRuntime runtime, String name) {
        this(runtime, name, Duration.ofSeconds(30));
    }

    private JobQueue(ClientRuntime runtime, String name, Duration timeout) {
        this.runtime = runtime;
        this.name = name;
        this.timeout = timeout;
        this.calls = new QueueCalls(runtime);
        this.lookup = new JobLookup(runtime, name, timeout);
        this.knownTypes = new KnownTypes(runtime, name, timeout);
    }

    /** Returns a view with a different request timeout. The default is 30 s. */
    public JobQueue within(Duration limit) {
        return new JobQueue(runtime, name, TimeLimits.bounded(limit));
    }

    /**
     * Creates the queue and its topic unless they exist. If the topic already holds records, a new queue skips them and
     * a warning is logged. For further settings, use {@link Queues#createWithTopic}.
     *
     * @param partitions the partition count of a new topic, which cannot be increased later
     * @throws GqException TOPIC_EXISTS if a topic of this name exists without deduplication
     */
    public JobQueue create(int partitions) {
        return create(partitions, QueueLimits.NONE);
    }

    /** Creates the queue with limits. An existing queue keeps its own, and a warning is logged if they differ. */
    public JobQueue create(int partitions, QueueLimits limits) {
        QueueDescription queue = ensure(partitions, limits, LOG::warn);
        if (limits.any() && !limits.equals(queue.limits())) {
            LOG.warn(
                    "queue exists with other limits, change them with Queues.alter queue={} limits={}",
                    name,
                    queue.limits());
        }
        return this;
    }

    /** Works like {@link #create(int, QueueLimits)}, but returns the settings in effect and passes warnings to the caller. */
    public QueueDescription ensure(int partitions, QueueLimits limits, Consumer<String> warnings) {
        return new JobQueueSetup(runtime, name, timeout).ensure(partitions, limits, warnings);
    }

    /**
     * Returns a local check for jobs that are about to be sent. It throws {@link IllegalArgumentException} if a job is
     * too large for the topic or has a priority or tags that the queue would ignore. The queue need not exist yet.
     *
     * @param replace whether the jobs will be sent with {@link #replace}
     */
    public Consumer<NewJob> validator(boolean replace) {
        if (replace) {
            requireReplace();
        }
        return new JobQueueSetup(runtime, name, timeout).validator(replace);
    }

    /**
     * Enqueues a job unless the queue already knows its key and id.
     *
     * @return a future that completes when the broker has acknowledged the job, or fails with a {@link GqException},
     *     after which it is safe to submit the job again. That is a {@link JobTypeConflictException} if the known job has
     *     another type, which needs brokers of 0.5.0 or later and the permission to describe the queue
     */
    @Override
    public CompletableFuture<EnqueueResult> submit(NewJob job) {
        return send(record(job, false), job);
    }

    /**
     * Works like {@link #submit}, but also replaces a cancelled job with the same key and id. A job in any other state
     * is left unchanged and reported as known.
     *
     * @throws GqException UNSUPPORTED_VERSION below feature level 3
     */
    public CompletableFuture<EnqueueResult> replace(NewJob job) {
        requireReplace();
        return send(record(job, true), job);
    }

    private void requireReplace() {
        if (!replaceSupported) {
            calls.requireLevel3("Replacing a cancelled job", timeout);
            replaceSupported = true;
        }
    }

    /** An earlier broker would store the job and ignore its batch or debouncing. */
    private ProducerRecord record(NewJob job, boolean replace) {
        if (!job.batch().isEmpty()) {
            requireBatches();
        }
        if (job.debounce().isPresent()) {
            requireWorkflows("A debounced job");
        }
        return job.record(name, replace);
    }

    void requireWorkflows(String operation) {
        if (!workflowsSupported) {
            calls.require(Feature.WORKFLOWS, operation, timeout);
            workflowsSupported = true;
        }
    }

    private void requireBatches() {
        if (!batchesSupported) {
            calls.require(Feature.JOB_BATCHES, "A batch of jobs", timeout);
            batchesSupported = true;
        }
    }

    /**
     * Returns a batch of this queue's jobs.
     *
     * @param batch 1 to 230 characters
     */
    public JobBatch batch(String batch) {
        return new JobBatch(this, batch);
    }

    @Override
    public EnqueueResult seal(String batch, NewJob completion) {
        ProducerRecord record = completion.completionRecord(name, batch);
        requireBatches();
        return Futures.join(send(record, completion.id(BatchHeaders.completionId(batch))), "seal batch " + batch);
    }

    BatchCounts counts(String batch) {
        requireBatches();
        BatchResponse counts = calls.batch(
                BatchRequest.newBuilder().setQueue(name).setBatch(batch).build(), timeout);
        return new BatchCounts(batch, counts.getOpen(), counts.getCompleted(), counts.getDead(), counts.getCancelled());
    }

    private CompletableFuture<EnqueueResult> send(ProducerRecord record, NewJob job) {
        CompletableFuture<RecordMetadata> sent = producer().send(record);
        return sent.thenCompose(written -> ((SendFuture<RecordMetadata>) sent)
                .known()
                .map(known -> known
                        ? knownTypes.check(job, written.topicPartition().partition())
                        : CompletableFuture.completedFuture(EnqueueResult.NEW))
                .orElseGet(() -> CompletableFuture.completedFuture(EnqueueResult.UNREPORTED)));
    }

    /**
     * Submits jobs and waits for their acknowledgements.
     *
     * @throws JobTypeConflictException for the first job that is known with another type, after all others were enqueued
     * @throws GqException if any job failed; others may have been stored, and it is safe to submit all of them again
     */
    @Override
    public EnqueueCounts submitAll(Collection<NewJob> jobs) {
        return JobOperations.super.submitAll(jobs);
    }

    /**
     * Works like {@link #submitAll(Collection)}, but does not fail for jobs that are known with another type.
     *
     * @param conflicts receives those jobs in order, on the calling thread. They are not part of the returned counts
     */
    @Override
    public EnqueueCounts submitAll(Collection<NewJob> jobs, Consumer<JobTypeConflictException> conflicts) {
        String operation = "enqueue in " + name;
        List<CompletableFuture<EnqueueResult>> results = new ArrayList<>();
        for (NewJob job : jobs) {
            CompletableFuture<EnqueueResult> last = submit(job);
            results.add(last);
            if (last.isCompletedExceptionally()
                    && Errors.fromCall(
                                    operation,
                                    last.handle((none, failure) -> failure).join())
                            .retriable()) {
                break; // no broker responds, and each remaining job would wait just as long
            }
        }
        EnqueueCounts counts = EnqueueCounts.NONE;
        for (CompletableFuture<EnqueueResult> result : results) {
            try {
                counts = counts.plus(Futures.join(result, operation));
            } catch (JobTypeConflictException e) {
                conflicts.accept(e);
            }
        }
        return counts;
    }

    /** Works like {@link #submit}, without reporting whether the job was new. */
    public CompletableFuture<Void> enqueue(NewJob job) {
        return submit(job).thenAccept(result -> {});
    }

    /** Works like {@link #submitAll}, without reporting how many jobs were new. */
    public void enqueueAll(Collection<NewJob> jobs) {
        var unused = submitAll(jobs);
    }

    /**
     * Creates or replaces a recurring job, as {@link Schedules#put} does. Each firing is a separate job with the id
     * {@code ID@DUE-TIME}. The job's delay or run time, if any, sets the first firing.
     *
     * @param schedule the name by which {@link Schedules#delete} removes it
     */
    public Schedules.Saved schedule(String schedule, NewJob job, Duration every) {
        return schedule(schedule, job, every, Schedules.Overlap.ALLOW);
    }

    /** Works like {@link #schedule(String, NewJob, Duration)}, and can skip a firing while the last job is open. */
    @Override
    public Schedules.Saved schedule(String schedule, NewJob job, Duration every, Schedules.Overlap overlap) {
        return schedules().put(schedule, job.recurringRecord(name).every(every), overlap);
    }

    /** Works like {@link #schedule(String, NewJob, Duration)}, with a cron expression. */
    public Schedules.Saved schedule(String schedule, NewJob job, String cron, ZoneId zone) {
        return schedule(schedule, job, cron, zone, Schedules.Overlap.ALLOW);
    }

    /** Works like {@link #schedule(String, NewJob, Duration, Schedules.Overlap)}, with a cron expression. */
    @Override
    public Schedules.Saved schedule(String schedule, NewJob job, String cron, ZoneId zone, Schedules.Overlap overlap) {
        return schedules().put(schedule, job.recurringRecord(name).cron(cron, zone), overlap);
    }

    private synchronized Producer producer() {
        if (producer == null) {
            producer = new Producer.Builder(runtime)
                    .blockMax(timeout)
                    .deliveryTimeout(timeout)
                    .build();
        }
        return producer;
    }

    /** Returns the status of a job with this id, preferring the one without a key. If keys share ids, pass the key. */
    public Optional<JobStatus> status(String id) {
        return JobLookup.preferred(status(List.of(id)));
    }

    /** Returns the status of a job, or nothing if the queue does not know it. */
    @Override
    public Optional<JobStatus> status(String id, @Nullable String key) {
        return lookup.one(id, key);
    }

    /** Returns every job that has one of these ids, whatever its key. */
    public List<JobStatus> status(List<String> ids) {
        return lookup.find(ids, null, false);
    }

    /** Returns the jobs with these ids, including their payloads. A null key matches every key. */
    public List<JobStatus> inspect(List<String> ids, @Nullable String key) {
        return lookup.find(ids, key, true);
    }

    /** Returns the first {@code max} jobs of {@link #stream(JobState)}. */
    public List<JobStatus> list(@Nullable JobState state, int max) {
        if (max < 1) {
            throw new IllegalArgumentException("max: " + max + " (expected: >= 1)");
        }
        return lookup.scan(state, 0, 0, max).limit(max).toList();
    }

    /**
     * Returns the jobs in a state, or in all states if it is null, ordered by partition and offset. Pages are fetched
     * as the stream is consumed, so the result is not a snapshot.
     */
    public Stream<JobStatus> stream(@Nullable JobState state) {
        return stream(state, 0, 0);
    }

    /** Continues a listing from a partition and offset, inclusive. */
    public Stream<JobStatus> stream(@Nullable JobState state, int partition, long offset) {
        return lookup.scan(state, partition, offset, Integer.MAX_VALUE);
    }

    /**
     * Like {@link #stream(JobState)}, with the most recently enqueued job of all partitions first.
     *
     * @throws GqException UNSUPPORTED_VERSION if a leader is older than 0.4.0
     */
    public Stream<JobStatus> newest(@Nullable JobState state) {
        return newest(state, Map.of());
    }

    /**
     * Continues {@link #newest(JobState)}.
     *
     * @param before for each partition of which jobs were read, the offset of the last one
     */
    public Stream<JobStatus> newest(@Nullable JobState state, Map<Integer, Long> before) {
        return lookup.newest(state, before);
    }

    /** Calls {@link #await(String, String, Duration)} without a key. */
    public Optional<JobStatus> await(String id, Duration limit) {
        return await(id, null, limit);
    }

    /**
     * Waits until a job is completed, dead or cancelled. Once the job has been found, broker outages do not end the wait.
     * If brokers do not respond, it can exceed the limit by the client's request timeout, which is 2 s by default.
     * If a debounced job is superseded, it waits for the job that runs in its place, and returns the status of that one.
     *
     * @return the final status, or nothing if the queue does not know the job
     * @throws GqException TIMEOUT if the job has not ended within the limit, or the last failure if the brokers are unavailable then
     */
    @Override
    public Optional<JobStatus> await(String id, @Nullable String key, Duration limit) {
        Predicate<Optional<JobStatus>> ended = job -> job.isEmpty()
                || (job.get().state().terminal() && job.get().supersededBy().isEmpty());
        LongSupplier clock = runtime.outside().nanoTime();
        long deadline = clock.getAsLong() + TimeLimits.bounded(limit).toNanos();
        Supplier<Duration> remaining = () -> Duration.ofNanos(deadline - clock.getAsLong());
        Optional<JobStatus> first = lookupWithin(remaining.get()).one(id, key);
        if (ended.test(first)) {
            return first;
        }
        AtomicReference<JobStatus> latest = new AtomicReference<>(first.orElseThrow());
        Optional<JobStatus> last = calls.pollUntil(remaining.get(), () -> lookUpAgain(latest, key, remaining), ended);
        if (!ended.test(last)) {
            throw new GqException(
                    ErrorCode.TIMEOUT,
                    describeOpen(id, last.orElseThrow()) + " after " + limit.toMillis() + " ms.",
                    true,
                    false,
                    "wait longer, or check that the queue has workers",
                    Duration.ZERO,
                    null);
        }
        return last;
    }

    /** Follows a series of superseded jobs without a pause, but not for longer than one request beyond the deadline. */
    private Optional<JobStatus> lookUpAgain(
            AtomicReference<JobStatus> latest, @Nullable String key, Supplier<Duration> remaining) {
        while (true) {
            JobStatus job = Objects.requireNonNull(latest.get());
            JobLookup within = lookupWithin(remaining.get());
            Optional<JobStatus> found = job.supersededBy().isEmpty()
                    ? within.one(
                            job.id(), job.key().equals(job.id()) || job.key().isEmpty() ? key : job.key())
                    : within.one(job.supersededBy(), job.key());
            found.ifPresent(latest::set);
            if (found.isEmpty()
                    || found.get().supersededBy().isEmpty()
                    || remaining.get().plus(runtime.config().requestTimeout()).isNegative()) {
                return found;
            }
        }
    }

    private static String describeOpen(String id, JobStatus last) {
        return last.id().equals(id)
                ? "Job '" + id + "' is still " + last.state().name().toLowerCase(Locale.ROOT)
                : "Job '" + id + "' was superseded, and its series has not ended";
    }

    /** Always leaves the time for one request, so that a short limit still finds a job that has ended. */
    private JobLookup lookupWithin(Duration remaining) {
        Duration enough = Collections.max(List.of(remaining, runtime.config().requestTimeout()));
        return enough.compareTo(timeout) < 0 ? new JobLookup(runtime, name, enough) : lookup;
    }

    /** Calls {@link #cancel(String, String)} without a key. */
    public boolean cancel(String id) {
        return cancel(id, null);
    }

    /**
     * Cancels a job. A running handler is interrupted within a third of the queue's lease.
     *
     * @return false if the job has already ended or is unknown
     */
    @Override
    public boolean cancel(String id, @Nullable String key) {
        return change(
                id,
                key,
                state -> !state.terminal(),
                SettlementKind.SETTLEMENT_KIND_CANCEL,
                job -> schedules().cancel(name, job.partition(), job.offset()));
    }

    /**
     * Sends a signal to a job, which keeps it until its handler waits for it. Safe to retry. Requires feature level 5.
     *
     * @param name 1 to 255 printable characters
     * @param value at most 64 KB; {@link StepValue#TRUE} for a signal without a value
     * @throws GqException UNKNOWN_RESOURCE if the queue does not know the job. CONFLICT if the job is delayed or has ended, has the signal
     *     with another value, or its wait has timed out
     */
    @Override
    public void signal(String id, @Nullable String key, String name, StepValue value) {
        new JobSignals(runtime, this.name, timeout).send(id, key, name, value);
    }

    /**
     * Ends a job's delay, retry backoff, debouncing or sleep. Requires feature level 3.
     *
     * @return false if the job is not {@link JobState#SCHEDULED}, or waits for a signal or its children
     */
    public boolean runNow(String id, @Nullable String key) {
        calls.requireLevel3("Running a scheduled job early", timeout);
        return change(
                id,
                key,
                state -> state == JobState.SCHEDULED,
                SettlementKind.SETTLEMENT_KIND_RUN_NOW,
                job -> schedules().deliverNow(name, job.partition(), job.offset()));
    }

    /** Looks the job up again if its delay ended, or its leader changed, between the lookup and the change. */
    private boolean change(
            String id,
            @Nullable String key,
            Predicate<JobState> applicable,
            SettlementKind kind,
            Consumer<JobStatus> ifDelayed) {
        return runtime.retry(timeout, e -> e.retriable() || e.code() == ErrorCode.UNKNOWN_SCHEDULE, () -> {
            JobStatus job = lookup.one(id, key).orElse(null);
            if (job == null || !applicable.test(job.state())) {
                return false;
            }
            if (job.due().isPresent()) {
                ifDelayed.accept(job);
                return true;
            }
            return calls.settled(name, kind, job.partition(), job.offset(), timeout);
        });
    }

    private Schedules schedules() {
        return new Schedules(runtime).within(timeout);
    }

    /**
     * Returns a dead job to the queue with its attempts reset. Requires feature level 3.
     *
     * @return false if the job is not dead
     */
    public boolean retry(String id, @Nullable String key) {
        DeadLetters letters = new Queues(runtime).within(timeout).deadLetters(name);
        // A dead letter can outlive its job's status, so an unknown job is still searched for.
        Optional<JobStatus> job = lookup.one(id, key);
        if (job.isPresent() && job.get().state() != JobState.DEAD && job.get().state() != JobState.ENDED) {
            return false;
        }
        String exactKey =
                job.map(JobStatus::key).filter(found -> !found.isEmpty()).orElse(key);
        DeadLetterFilter filter = job.flatMap(JobStatus::letter)
                .map(DeadLetterFilter.ALL::id)
                .orElse(DeadLetterFilter.ALL.jobId(id).key(exactKey));
        return letters.redrive(filter.max(1)) > 0;
    }

    /** Returns a builder for a worker of this queue. */
    public JobWorker.Builder worker() {
        return new JobWorker.Builder(runtime, name, timeout);
    }

    /** Waits for outstanding acknowledgements and releases the producer. */
    @Override
    public void close() {
        closeProducer();
        knownTypes.await();
    }

    private synchronized void closeProducer() {
        if (producer != null) {
            producer.close();
            producer = null;
        }
    }
}
