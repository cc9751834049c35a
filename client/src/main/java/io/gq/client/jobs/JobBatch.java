package io.gq.client.jobs;

import io.gq.core.record.BatchHeaders;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * A named set of jobs in one queue. Once it is sealed and all of its jobs have ended, in any state, the queue runs its completion job,
 * which is enqueued exactly once. A batch needs no creation: jobs join it with {@link NewJob#batch}. A running job of the batch may add
 * further ones, even after it was sealed. Thread-safe; calls block, and fail with UNSUPPORTED_VERSION below feature level 4.
 */
public final class JobBatch {

    private final JobQueue queue;
    private final String name;

    JobBatch(JobQueue queue, String name) {
        this.queue = queue;
        this.name = BatchHeaders.checkName(name);
    }

    public String name() {
        return name;
    }

    /** Returns the id of the completion job, by which it can be looked up or cancelled like any other. */
    public String completionId() {
        return BatchHeaders.completionId(name);
    }

    /** Works like {@link JobQueue#submitAll}, and adds the new jobs to this batch. */
    public EnqueueCounts submitAll(Collection<NewJob> jobs) {
        return queue.submitAll(jobs.stream().map(job -> job.batch(name)).toList());
    }

    /**
     * Seals the batch. Call it after the jobs were acknowledged. Safe to retry.
     *
     * @param completion the job to run, without a key, delay or run time. Its id is replaced by {@link #completionId}, and its handler finds the
     *     counts in {@link RunningJob#batchResult}
     * @return KNOWN if the batch was already sealed
     * @throws JobTypeConflictException if it was sealed with a job of another type
     */
    public EnqueueResult seal(NewJob completion) {
        return queue.seal(name, completion);
    }

    /** Counts the batch's jobs. All counts are zero for an unknown batch. */
    public BatchCounts counts() {
        return queue.counts(name);
    }

    /** Returns the status of the completion job, which is scheduled while it waits; nothing if the batch is not sealed. */
    public Optional<JobStatus> completion() {
        return queue.status(completionId(), completionId());
    }

    /** Waits for the end of the completion job, as {@link JobQueue#await(String, String, Duration)} does. */
    public Optional<JobStatus> await(Duration limit) {
        return queue.await(completionId(), completionId(), limit);
    }
}
