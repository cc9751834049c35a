package io.gq.spring;

import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.jobs.testing.InMemoryJobQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Replaces the cluster in a test that has {@code @Import(InMemoryJobs.class)}. No worker starts, and {@link JobTemplate} records its jobs
 * in an {@link InMemoryJobQueue} for each queue. They run on the calling thread in {@link #runAll} and {@link JobHandle#await}, with the
 * application's mapper, middleware and listeners. Thread-safe.
 */
public final class InMemoryJobs implements SmartInitializingSingleton {

    private static final int ROUNDS_MAX = 10_000;

    private final HandlerScanner scanner;
    private final HandlerAdapter adapter;
    private final JobJson json;
    private final Map<String, InMemoryJobQueue> queues = new ConcurrentSkipListMap<>();

    InMemoryJobs(HandlerScanner scanner, HandlerAdapter adapter, JobJson json) {
        this.scanner = scanner;
        this.adapter = adapter;
        this.json = json;
    }

    @Override
    public void afterSingletonsInstantiated() {
        scanner.scan().forEach((name, methods) -> queue(name).handlers(adapter.adapt(methods, () -> false)));
    }

    public InMemoryJobQueue queue(String name) {
        return queues.computeIfAbsent(name, InMemoryJobQueue::new);
    }

    /**
     * Returns the payloads that were enqueued with a job type in any queue, as a handler with this parameter would receive them.
     *
     * @throws IllegalArgumentException if one does not fit the class
     */
    public <T> List<@Nullable T> payloads(String type, Class<T> parameter) {
        return queues.values().stream()
                .flatMap(queue -> queue.enqueued().stream())
                .filter(job -> job.type().equals(type))
                .<@Nullable T>map(job -> payload(job, parameter))
                .toList();
    }

    @SuppressWarnings("unchecked") // Class.cast would reject a primitive type
    private <T> @Nullable T payload(NewJob job, Class<T> parameter) {
        try {
            return (T) json.readPayload(job.payload(), job.format(), parameter);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "The payload of job '" + job.id() + "' cannot be read as " + parameter.getName() + ".", e);
        }
    }

    /** Returns the argument for calling a handler directly, with a job from {@link io.gq.client.jobs.testing.TestJob}. */
    public Steps steps(RunningJob job) {
        return adapter.steps(job);
    }

    /** Works like {@link InMemoryJobQueue#runAll}, for all queues. */
    public List<JobEvent> runAll() {
        List<JobEvent> outcomes = new ArrayList<>();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            int before = outcomes.size();
            queues.values().forEach(queue -> outcomes.addAll(queue.runAll()));
            if (outcomes.size() == before) {
                return List.copyOf(outcomes);
            }
        }
        throw new IllegalStateException("The queues' jobs keep enqueuing each other after " + ROUNDS_MAX + " rounds.");
    }

    /** Removes the jobs of all queues. Call it before each test, because Spring shares a context among tests. */
    public void clear() {
        queues.values().forEach(InMemoryJobQueue::clear);
    }
}
