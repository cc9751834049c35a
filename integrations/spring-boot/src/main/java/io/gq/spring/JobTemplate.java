package io.gq.spring;

import io.gq.client.GqException;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.JobBatch;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.schedule.Schedules;
import io.gq.core.record.BatchHeaders;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues objects as the JSON payloads of one queue's jobs. Thread-safe.
 *
 * <p>Calls block until the broker has acknowledged them, retry for {@code gq.call-timeout}, and then throw a
 * {@link GqException}. They take effect immediately, even inside a database transaction. Sending the same
 * {@link NewJob} again is safe, because the queue recognizes its id.
 */
public final class JobTemplate {

    private final Supplier<String> ids;
    private final QueueAccess queues;
    private final JobJson json;
    private final JobObservations observations;
    private final String queue;

    JobTemplate(Supplier<String> ids, QueueAccess queues, JobJson json, JobObservations observations, String queue) {
        this.ids = ids;
        this.queues = queues;
        this.json = json;
        this.observations = observations;
        this.queue = queue;
    }

    /** Returns a template for another queue. */
    public JobTemplate queue(String name) {
        JobQueues.checkName("queue", name);
        return new JobTemplate(ids, queues, json, observations, name);
    }

    /** Works like {@link #newJob(String, Object, String)}, with a random id. */
    public NewJob newJob(String type, @Nullable Object payload) {
        return newJob(type, payload, ids.get());
    }

    /**
     * Describes a job without sending it. Its methods, such as {@link NewJob#delay}, set the options.
     *
     * @param payload is written as JSON, except that null is the empty payload and a {@code byte[]} is stored as it is
     * @throws IllegalArgumentException if the payload cannot be serialized
     */
    public NewJob newJob(String type, @Nullable Object payload, String id) {
        return json.newJob(id, payload).type(type);
    }

    /** Enqueues a job with a random id and no options. Calling it again enqueues another job. */
    public JobHandle enqueue(String type, @Nullable Object payload) {
        return enqueue(newJob(type, payload));
    }

    /**
     * Enqueues a job, unless the queue already knows its key and id.
     *
     * @throws JobTypeConflictException if it knows them as a job of another type
     */
    public JobHandle enqueue(NewJob job) {
        enqueueAll(List.of(job));
        return handleOf(job);
    }

    JobHandle handleOf(NewJob job) {
        return job(job.id(), job.key() == null ? job.id() : job.key());
    }

    /** Returns the steps of a job, whose children go to its own queue. */
    Steps stepsOf(RunningJob job) {
        return new Steps(job, json, queue(job.queue()));
    }

    /**
     * Enqueues jobs in few requests. After a failure some of them may be stored, and it is safe to send all of them again.
     *
     * @throws JobTypeConflictException for the first job that is known with another type, after all others were enqueued
     */
    public EnqueueCounts enqueueAll(Collection<NewJob> jobs) {
        return observations.enqueue(
                queue, jobs, traced -> queues.existing(queue).submitAll(traced));
    }

    /**
     * Enqueues jobs as a batch and seals it. It is safe to repeat the call with the same jobs.
     *
     * @param completion runs when all of the jobs have ended; see {@link JobBatch#seal}
     * @return the completion job
     * @throws JobTypeConflictException if a job is known with another type, in which case the batch is not sealed, or if the batch was
     *     sealed with a job of another type
     */
    public JobHandle enqueueBatch(String name, Collection<NewJob> jobs, NewJob completion) {
        String completionId = BatchHeaders.completionId(BatchHeaders.checkName(name));
        if (completion.key() != null
                || !completion.delay().isZero()
                || completion.runAt().isPresent()) {
            // Sealing would reject it only after the jobs were stored.
            throw new IllegalArgumentException("A completion job can have no key, delay or run time.");
        }
        enqueueAll(jobs.stream().map(job -> job.batch(name)).toList());
        observations.enqueue(
                queue, List.of(completion), traced -> queues.get(queue).seal(name, traced.get(0)));
        return job(completionId, completionId);
    }

    /**
     * Creates or replaces a recurring job. If the timing is unchanged, so is the next firing, which makes it safe for
     * every instance to call this when it starts. The job's id is replaced by the schedule's name, because a
     * firing's id is derived from it, and a random one would hide the last firing from the next deployment.
     */
    public Schedules.Saved schedule(String name, NewJob job, Duration every, Schedules.Overlap overlap) {
        return queues.existing(queue).schedule(name, job.id(name), every, overlap);
    }

    /**
     * Works like {@link #schedule(String, NewJob, Duration, Schedules.Overlap)}.
     *
     * @param cron five fields, without the seconds that Spring's own expressions start with
     */
    public Schedules.Saved schedule(String name, NewJob job, String cron, ZoneId zone, Schedules.Overlap overlap) {
        return queues.existing(queue).schedule(name, job.id(name), cron, zone, overlap);
    }

    /** Sends a signal whose value is {@code true} to the job with this id. */
    public void signal(String id, String name) {
        job(id).signal(name);
    }

    /** Sends a signal to the job with this id, as {@link JobHandle#signal(String, Object)} does. */
    public void signal(String id, String name, @Nullable Object value) {
        job(id).signal(name, value);
    }

    /** Refers to the job with this id, preferring one without a key. It does not contact a broker. */
    public JobHandle job(String id) {
        return job(id, null);
    }

    /** Refers to the job with this id and key. */
    public JobHandle job(String id, @Nullable String key) {
        return new JobHandle(queues.get(queue), json, id, key);
    }

    /**
     * Returns the SDK's view of the queue, to list and retry jobs or fill a batch in steps. Do not close it.
     *
     * @throws IllegalStateException in a test with {@link InMemoryJobs}
     */
    public JobQueue operations() {
        if (queues.existing(queue) instanceof JobQueue real) {
            return real;
        }
        throw new IllegalStateException("JobTemplate.operations() needs a broker, and this test uses InMemoryJobs.");
    }
}
