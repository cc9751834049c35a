package io.gq.core.queue;

import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a job.
 *
 * @param key the record's key as text, which is the id for a job that was enqueued without one
 * @param attempts attempts started
 * @param worker the worker that holds it, or empty
 * @param dueMs the wall time at which a delayed job is due, otherwise 0
 * @param retryAtMs the approximate wall time at which its retry backoff, debouncing or wait ends, otherwise 0
 * @param history the most recent attempts, oldest first
 * @param letter the dead letter of a dead job, once it has been written
 * @param payload null unless it was requested and retention has not deleted it
 * @param batch the batch that counts the job, or empty
 * @param afterBatch the batch that a completion job still waits for, or empty
 * @param resultKind what the last attempt's text is if the job has completed
 * @param droppedReason why its result is not stored, or empty
 * @param headers the record's, which {@link JobOptions} decodes; empty unless the payload was requested and is still stored
 */
public record Job(
        String id,
        String key,
        String type,
        int priority,
        int partition,
        long offset,
        State state,
        int attempts,
        String worker,
        long dueMs,
        long retryAtMs,
        List<Attempt> history,
        String progress,
        @Nullable LetterId letter,
        @Nullable ByteBuffer payload,
        Times times,
        String batch,
        String afterBatch,
        JobResult.Kind resultKind,
        String droppedReason,
        List<RecordHeader> headers,
        Workflow workflow) {

    /**
     * Wall times, or 0 if a time is unknown or has not come.
     *
     * @param enqueuedMs when the job entered the queue; it does so again when its delay ends or it is redriven
     * @param startedMs when it was last leased to a worker
     */
    public record Times(long enqueuedMs, long startedMs, long endedMs) {

        public static final Times UNKNOWN = new Times(0, 0, 0);

        /** The time by which the partitions of a list are merged, newest first. */
        public long recencyMs() {
            return enqueuedMs == 0 ? endedMs : enqueuedMs;
        }
    }

    public enum State {
        /** Delayed, debounced, or waiting for its next attempt or for a step. */
        SCHEDULED,
        PENDING,
        IN_FLIGHT,
        COMPLETED,
        DEAD,
        /** Cancelled, purged, or discarded from the dead letters. */
        CANCELLED,
        /** Ended at feature level 2, which did not keep the outcome. */
        ENDED
    }

    public Job {
        history = List.copyOf(history);
        headers = List.copyOf(headers);
    }

    /** Describes a job without steps. */
    public Job(
            String id,
            String key,
            String type,
            int priority,
            int partition,
            long offset,
            State state,
            int attempts,
            String worker,
            long dueMs,
            long retryAtMs,
            List<Attempt> history,
            String progress,
            @Nullable LetterId letter,
            @Nullable ByteBuffer payload,
            Times times,
            String batch,
            String afterBatch,
            JobResult.Kind resultKind,
            String droppedReason,
            List<RecordHeader> headers) {
        this(
                id,
                key,
                type,
                priority,
                partition,
                offset,
                state,
                attempts,
                worker,
                dueMs,
                retryAtMs,
                history,
                progress,
                letter,
                payload,
                times,
                batch,
                afterBatch,
                resultKind,
                droppedReason,
                headers,
                Workflow.NONE);
    }

    /** Describes a job without headers, whose result is unmarked. */
    public Job(
            String id,
            String key,
            String type,
            int priority,
            int partition,
            long offset,
            State state,
            int attempts,
            String worker,
            long dueMs,
            long retryAtMs,
            List<Attempt> history,
            String progress,
            @Nullable LetterId letter,
            @Nullable ByteBuffer payload,
            Times times,
            String batch,
            String afterBatch) {
        this(
                id,
                key,
                type,
                priority,
                partition,
                offset,
                state,
                attempts,
                worker,
                dueMs,
                retryAtMs,
                history,
                progress,
                letter,
                payload,
                times,
                batch,
                afterBatch,
                JobResult.Kind.UNMARKED,
                "",
                List.of(),
                Workflow.NONE);
    }

    /** Describes a job without times and without a batch. */
    public Job(
            String id,
            String key,
            String type,
            int priority,
            int partition,
            long offset,
            State state,
            int attempts,
            String worker,
            long dueMs,
            long retryAtMs,
            List<Attempt> history,
            String progress,
            @Nullable LetterId letter,
            @Nullable ByteBuffer payload) {
        this(
                id,
                key,
                type,
                priority,
                partition,
                offset,
                state,
                attempts,
                worker,
                dueMs,
                retryAtMs,
                history,
                progress,
                letter,
                payload,
                Times.UNKNOWN,
                "",
                "");
    }
}
