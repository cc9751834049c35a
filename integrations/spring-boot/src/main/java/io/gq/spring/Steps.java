package io.gq.spring;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.jobs.StepAction;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.core.ParameterizedTypeReference;

/**
 * The parameter that makes a {@link JobHandler} method a workflow. It has the steps of {@link RunningJob}, which documents their rules,
 * with values that the application's mapper converts like results. Thread-safe.
 *
 * <p>A step is stored outside any database transaction, and a wait rolls back the one that it is in. Start transactions inside the steps'
 * functions, not around the handler.
 */
public final class Steps {

    private final RunningJob job;
    private final JobJson json;
    private final JobTemplate template;

    /**
     * The function of a step.
     *
     * @param <E> the checked exception that it throws, if any
     */
    @FunctionalInterface
    public interface StepFunction<T, E extends Exception> {
        T call() throws E;
    }

    /**
     * The children of a job, which have all ended.
     *
     * @param counts their batch, and how they ended
     * @param jobs in the order in which they were given
     */
    public record Children(BatchCounts counts, List<JobHandle> jobs) {
        public Children {
            jobs = List.copyOf(jobs);
        }
    }

    Steps(RunningJob job, JobJson json, JobTemplate template) {
        this.job = job;
        this.json = json;
        this.template = template;
    }

    /**
     * Runs a function unless the step is stored, and returns the stored value, which is null only if the function returned null. A value
     * that cannot be written as JSON or read as this type fails the job permanently.
     */
    public <T, E extends Exception> T step(String name, Class<T> type, StepFunction<? extends T, E> function) throws E {
        return run(name, type, function);
    }

    /** Works like {@link #step(String, Class, StepFunction)}, for a generic type. */
    public <T, E extends Exception> T step(
            String name, ParameterizedTypeReference<T> type, StepFunction<? extends T, E> function) throws E {
        return run(name, type.getType(), function);
    }

    /** Runs a function without a value unless the step is stored. */
    public <E extends Exception> void step(String name, StepAction<E> action) throws E {
        job.step(name, action);
    }

    @SuppressWarnings("unchecked") // only the function throws checked exceptions
    private <T, E extends Exception> T run(String name, Type type, StepFunction<? extends T, E> function) throws E {
        try {
            return job.step(name, json.<T>codec(type), function::call);
        } catch (Exception e) {
            throw (E) e;
        }
    }

    /** Returns the value that {@link #setCheckpoint} stored last, in this attempt or an earlier one. */
    public <T> Optional<T> checkpoint(String name, Class<T> type) {
        return job.checkpoint(name, json.<T>codec(type));
    }

    /** Works like {@link #checkpoint(String, Class)}, for a generic type. */
    public <T> Optional<T> checkpoint(String name, ParameterizedTypeReference<T> type) {
        return job.checkpoint(name, json.<T>codec(type.getType()));
    }

    /** Stores or replaces a value, such as the cursor of a long loop. */
    public void setCheckpoint(String name, Object value) {
        job.setCheckpoint(name, json.codec(Object.class), value);
    }

    /** Works like {@link RunningJob#sleep}. */
    public void sleep(String name, Duration time) {
        job.sleep(name, time);
    }

    /**
     * Waits without a worker for a {@linkplain JobHandle#signal signal}, which may have arrived earlier.
     *
     * @param type Boolean for a signal without a value. A value that does not fit it fails the job permanently
     * @return the signal's value, or nothing if the wait has timed out or the value is null
     */
    public <T> Optional<T> waitFor(String signal, Class<T> type, Duration timeout) {
        return job.waitFor(signal, json.<T>codec(type), timeout);
    }

    /** Works like {@link #waitFor(String, Class, Duration)}, for a generic type. */
    public <T> Optional<T> waitFor(String signal, ParameterizedTypeReference<T> type, Duration timeout) {
        return job.waitFor(signal, json.<T>codec(type.getType()), timeout);
    }

    /**
     * Enqueues jobs into this job's queue once, and waits without a worker until all of them have ended, in any state.
     *
     * @param jobs from {@link JobTemplate#newJob}, the same in every run, and without a batch. Their ids are replaced
     */
    public Children children(String name, List<NewJob> jobs) {
        var ended = job.children(name, jobs, template::enqueueAll);
        return new Children(
                ended.counts(), ended.jobs().stream().map(template::handleOf).toList());
    }
}
