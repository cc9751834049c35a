package io.gq.client.jobs;

import io.gq.client.queue.DeadLetter;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.Settlement;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The current state of a job. Brokers before 0.3.0 do not report the components from {@code key} on.
 *
 * @param attempts the number of attempts started
 * @param worker the worker that holds the job, or empty
 * @param due when a delayed job is due
 * @param history the most recent attempts, oldest first
 * @param result what the handler returned; empty unless the job is completed
 * @param progress the progress that the handler last reported, or empty
 * @param key equal to the id for a job that was enqueued without a key
 * @param retryAt approximately when the retry backoff, debouncing or wait ends
 * @param payload present only from {@link JobQueue#inspect}, and only until retention deletes the record
 * @param letter the dead letter of a dead job, once it has been written
 * @param enqueued when the job entered the queue; it does so again when its delay ends or it is retried after its death. The components
 *     from here on need feature level 4
 * @param started when it was last leased to a worker
 * @param batch the batch that counts the job, or empty
 * @param afterBatch the batch that a completion job still waits for, or empty. Its due time is then the end of the year 9999
 * @param resultFormat TEXT if the result was sent as text, and otherwise UNMARKED. It needs feature level 5
 * @param droppedReason why the result of a completed job is not stored, or empty. Below feature level 5, it is always the size
 * @param options the payload's format, tags, headers, timeout, attempt limit, backoff and expiry. They come with the payload from brokers
 *     of 0.5.0 or later, and are otherwise {@link JobOptions#NONE}
 * @param steps what the handler has stored, and the signals that the job has received, oldest first. They come with the payload
 * @param waitingFor the step that a scheduled job waits for
 * @param supersededBy for a debounced job that was cancelled, the id of the later job with the same key that runs in its place, or empty.
 *     That job may have been superseded too
 */
public record JobStatus(
        String id,
        JobState state,
        int partition,
        long offset,
        int attempts,
        String worker,
        Optional<Instant> due,
        List<Attempt> history,
        String result,
        String progress,
        String key,
        String type,
        int priority,
        Optional<Instant> retryAt,
        Optional<ByteBuffer> payload,
        Optional<DeadLetter.Id> letter,
        Optional<Instant> enqueued,
        Optional<Instant> started,
        Optional<Instant> ended,
        String batch,
        String afterBatch,
        JobFormat resultFormat,
        String droppedReason,
        JobOptions options,
        List<JobStep> steps,
        Optional<JobStep> waitingFor,
        String supersededBy) {

    /**
     * A finished attempt.
     *
     * @param cause why it failed, or its result if it completed the job
     */
    public record Attempt(Instant ended, String worker, String cause) {}

    public JobStatus {
        history = List.copyOf(history);
        steps = List.copyOf(steps);
        if (droppedReason.isEmpty() && resultFormat == JobFormat.UNMARKED && result.equals(Settlement.RESULT_DROPPED)) {
            droppedReason = JobResult.TOO_LARGE; // a broker before 0.5.0 reports only the notice
        }
    }

    /** Returns true if the job completed, but its result is not stored. {@link #result} then holds only a notice. */
    public boolean resultDropped() {
        return !droppedReason.isEmpty();
    }

    /** Returns the format of the payload, or UNMARKED if the status has no {@link #options}. */
    public JobFormat format() {
        return options.format();
    }

    /** Creates the status of a job without steps, which was not superseded. */
    public JobStatus(
            String id,
            JobState state,
            int partition,
            long offset,
            int attempts,
            String worker,
            Optional<Instant> due,
            List<Attempt> history,
            String result,
            String progress,
            String key,
            String type,
            int priority,
            Optional<Instant> retryAt,
            Optional<ByteBuffer> payload,
            Optional<DeadLetter.Id> letter,
            Optional<Instant> enqueued,
            Optional<Instant> started,
            Optional<Instant> ended,
            String batch,
            String afterBatch,
            JobFormat resultFormat,
            String droppedReason,
            JobOptions options) {
        this(
                id,
                state,
                partition,
                offset,
                attempts,
                worker,
                due,
                history,
                result,
                progress,
                key,
                type,
                priority,
                retryAt,
                payload,
                letter,
                enqueued,
                started,
                ended,
                batch,
                afterBatch,
                resultFormat,
                droppedReason,
                options,
                List.of(),
                Optional.empty(),
                "");
    }

    /** Creates the status of a job without options, whose result is unmarked. */
    public JobStatus(
            String id,
            JobState state,
            int partition,
            long offset,
            int attempts,
            String worker,
            Optional<Instant> due,
            List<Attempt> history,
            String result,
            String progress,
            String key,
            String type,
            int priority,
            Optional<Instant> retryAt,
            Optional<ByteBuffer> payload,
            Optional<DeadLetter.Id> letter,
            Optional<Instant> enqueued,
            Optional<Instant> started,
            Optional<Instant> ended,
            String batch,
            String afterBatch) {
        this(
                id,
                state,
                partition,
                offset,
                attempts,
                worker,
                due,
                history,
                result,
                progress,
                key,
                type,
                priority,
                retryAt,
                payload,
                letter,
                enqueued,
                started,
                ended,
                batch,
                afterBatch,
                JobFormat.UNMARKED,
                "",
                JobOptions.NONE);
    }

    /** Creates the status of a job without times or a batch. */
    public JobStatus(
            String id,
            JobState state,
            int partition,
            long offset,
            int attempts,
            String worker,
            Optional<Instant> due,
            List<Attempt> history,
            String result,
            String progress,
            String key,
            String type,
            int priority,
            Optional<Instant> retryAt,
            Optional<ByteBuffer> payload,
            Optional<DeadLetter.Id> letter) {
        this(
                id,
                state,
                partition,
                offset,
                attempts,
                worker,
                due,
                history,
                result,
                progress,
                key,
                type,
                priority,
                retryAt,
                payload,
                letter,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                "",
                "");
    }

    /** Creates the status of a job without a key, type or priority. */
    public JobStatus(
            String id,
            JobState state,
            int partition,
            long offset,
            int attempts,
            String worker,
            Optional<Instant> due,
            List<Attempt> history,
            String result,
            String progress) {
        this(
                id,
                state,
                partition,
                offset,
                attempts,
                worker,
                due,
                history,
                result,
                progress,
                id,
                "",
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
