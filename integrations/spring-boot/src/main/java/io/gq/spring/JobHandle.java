package io.gq.spring;

import io.gq.client.GqException;
import io.gq.client.jobs.JobOperations;
import io.gq.client.jobs.JobStatus;
import io.gq.core.queue.StepValue;
import io.gq.spring.JobResultException.Reason;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/** Refers to one job. Thread-safe; calls block and are safe to retry. */
public final class JobHandle {

    private final JobOperations queue;
    private final JobJson json;
    private final String id;
    private final @Nullable String key;

    JobHandle(JobOperations queue, JobJson json, String id, @Nullable String key) {
        this.queue = queue;
        this.json = json;
        this.id = id;
        this.key = key;
    }

    public String id() {
        return id;
    }

    /** Returns the job's status, or nothing if the queue does not know it. */
    public Optional<JobStatus> status() {
        return queue.status(id, key);
    }

    /** Cancels the job. Returns false if it has already ended or is unknown. */
    public boolean cancel() {
        return queue.cancel(id, key);
    }

    /** Works like {@link #signal(String, Object)}, with the value {@code true}. */
    public void signal(String name) {
        signal(name, true);
    }

    /**
     * Sends a signal, which the job keeps until its handler {@linkplain Steps#waitFor waits for it}.
     *
     * @param value is written as JSON of at most 64 KB; a handler in Spring cannot distinguish null from a timeout
     * @throws IllegalArgumentException if the value cannot be serialized
     * @throws GqException UNKNOWN_RESOURCE if the queue does not know the job. CONFLICT if the job is delayed or has ended, has the signal
     *     with another value, or its wait has timed out
     */
    public void signal(String name, @Nullable Object value) {
        try {
            queue.signal(id, key, name, value == null ? new StepValue("null", false) : json.writeValue(value));
        } catch (IOException e) {
            throw new IllegalArgumentException("The signal's value cannot be written as JSON: " + e.getMessage(), e);
        }
    }

    /**
     * Waits for the job to end and returns its result, which is null if the handler returned none. For a debounced job that is superseded,
     * it is the result of the job that runs in its place.
     *
     * @throws JobResultException if the job did not complete, or its result is not available as this type
     * @throws GqException TIMEOUT if the job has not ended within the limit; it is not cancelled
     */
    public <T> @Nullable T await(Class<T> type, Duration limit) {
        return result(type, limit);
    }

    /** Works like {@link #await(Class, Duration)}, for a generic type. */
    public <T> @Nullable T await(ParameterizedTypeReference<T> type, Duration limit) {
        return result(type.getType(), limit);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // both callers pass the type that T stands for
    private <T> @Nullable T result(Type type, Duration limit) {
        JobStatus job = queue.await(id, key, limit).orElseThrow(this::unknown);
        return switch (job.state()) {
            case COMPLETED -> (T) read(job, type);
            case DEAD -> throw failure(Reason.DEAD, "is dead: " + lastCause(job.history()), null);
            case CANCELLED -> throw failure(Reason.CANCELLED, "was cancelled.", null);
            default -> throw unknown();
        };
    }

    private @Nullable Object read(JobStatus job, Type type) {
        if (job.resultDropped()) {
            throw failure(Reason.DROPPED, "completed, but its result was not stored: " + job.droppedReason(), null);
        }
        try {
            return json.read(job.result(), job.resultFormat(), type);
        } catch (IOException e) {
            throw failure(Reason.UNREADABLE, "completed, but its result is not a " + type.getTypeName() + ".", e);
        }
    }

    private static String lastCause(List<JobStatus.Attempt> history) {
        return history.isEmpty()
                ? "no attempt is recorded."
                : history.get(history.size() - 1).cause();
    }

    private JobResultException unknown() {
        return failure(Reason.UNKNOWN, "was never enqueued, or the queue no longer remembers how it ended.", null);
    }

    private JobResultException failure(Reason reason, String text, @Nullable Throwable cause) {
        return new JobResultException(reason, "Job '" + id + "' " + text, cause);
    }

    @Override
    public String toString() {
        return "job " + id;
    }
}
