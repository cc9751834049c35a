package io.gq.client.jobs;

import io.gq.client.internal.StepValues;
import io.gq.client.schedule.Schedules;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What an application does with its jobs. Code that depends on this interface runs with a {@link JobQueue}, which documents the methods,
 * and in tests with an {@link io.gq.client.jobs.testing.InMemoryJobQueue}. Do not implement it, because it may gain methods.
 */
public interface JobOperations {

    CompletableFuture<EnqueueResult> submit(NewJob job);

    default EnqueueCounts submitAll(Collection<NewJob> jobs) {
        AtomicReference<JobTypeConflictException> first = new AtomicReference<>();
        EnqueueCounts counts = submitAll(jobs, conflict -> first.compareAndSet(null, conflict));
        if (first.get() != null) {
            throw first.get();
        }
        return counts;
    }

    EnqueueCounts submitAll(Collection<NewJob> jobs, Consumer<JobTypeConflictException> conflicts);

    /** Works like {@link JobBatch#seal}. */
    EnqueueResult seal(String batch, NewJob completion);

    Schedules.Saved schedule(String schedule, NewJob job, Duration every, Schedules.Overlap overlap);

    Schedules.Saved schedule(String schedule, NewJob job, String cron, ZoneId zone, Schedules.Overlap overlap);

    Optional<JobStatus> status(String id, @Nullable String key);

    Optional<JobStatus> await(String id, @Nullable String key, Duration limit);

    boolean cancel(String id, @Nullable String key);

    /** Sends a signal whose value is {@code true}, selecting the job by its id alone. */
    default void signal(String id, String name) {
        signal(id, null, name, StepValue.TRUE);
    }

    /** Sends a signal whose value is marked like a job's result: it is text, unless it starts like a JSON object or array. */
    default void signal(String id, @Nullable String key, String name, String value) {
        signal(id, key, name, StepValues.of(value));
    }

    /** Works like {@link JobQueue#signal(String, String, String, StepValue)}. */
    default void signal(String id, @Nullable String key, String name, StepValue value) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support signals.");
    }
}
