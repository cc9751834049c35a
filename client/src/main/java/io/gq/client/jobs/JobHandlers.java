package io.gq.client.jobs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handlers with their middleware and listeners, which workers and tests can share. Immutable: the methods that add return a copy. */
public final class JobHandlers {

    public static final JobHandlers NONE = new JobHandlers(Map.of(), null, List.of(), List.of());

    private final Map<String, JobHandler> byType;
    private final @Nullable JobHandler fallback;
    private final List<JobMiddleware> middleware;
    private final List<Listener> listeners;

    private record Listener(JobEvent.Kind kind, Consumer<JobEvent> action) {}

    private JobHandlers(
            Map<String, JobHandler> byType,
            @Nullable JobHandler fallback,
            List<JobMiddleware> middleware,
            List<Listener> listeners) {
        this.byType = byType;
        this.fallback = fallback;
        this.middleware = middleware;
        this.listeners = listeners;
    }

    /** Sets the handler for one job type. */
    public JobHandlers handle(String type, JobHandler handler) {
        return and(new JobHandlers(Map.of(type, handler), null, List.of(), List.of()));
    }

    /** Sets the handler for all other types and for jobs without a type. */
    public JobHandlers handle(JobHandler handler) {
        return new JobHandlers(byType, handler, middleware, listeners);
    }

    /** Adds middleware. The first one that is added is the outermost. */
    public JobHandlers use(JobMiddleware inner) {
        return new JobHandlers(byType, fallback, concat(middleware, List.of(inner)), listeners);
    }

    /** Adds a listener. What it throws is logged, and does not affect the job. */
    public JobHandlers on(JobEvent.Kind kind, Consumer<JobEvent> listener) {
        Listener added = new Listener(Objects.requireNonNull(kind), Objects.requireNonNull(listener));
        return new JobHandlers(byType, fallback, middleware, concat(listeners, List.of(added)));
    }

    JobHandlers and(JobHandlers later) {
        Map<String, JobHandler> all = new HashMap<>(byType);
        all.putAll(later.byType);
        return new JobHandlers(
                all,
                later.fallback == null ? fallback : later.fallback,
                concat(middleware, later.middleware),
                concat(listeners, later.listeners));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    public boolean handles(String type) {
        return fallback != null || byType.containsKey(type);
    }

    /**
     * Runs one attempt on the calling thread, with the middleware and listeners but without a timeout, and returns how it ended. It is
     * meant for tests, and reports nothing to a broker.
     *
     * @throws IllegalArgumentException if there is no handler for the job's type
     */
    public JobEvent run(RunningJob job) {
        if (!handles(job.type())) {
            throw new IllegalArgumentException("There is no handler for the type '" + job.type() + "'.");
        }
        emit(JobEvent.started(job));
        JobEvent end;
        try {
            end = JobEvent.returned(job, call(job));
        } catch (Throwable e) {
            end = JobEvent.threw(job, e);
        }
        job.steps().close();
        emit(end);
        return end;
    }

    boolean isEmpty() {
        return fallback == null && byType.isEmpty();
    }

    /** Returns the types to request from a broker, or none for all. */
    Set<String> types() {
        return fallback == null ? byType.keySet() : Set.of();
    }

    @Nullable
    String call(RunningJob job) throws Exception {
        try {
            return callFrom(0, job);
        } catch (Throwable e) {
            job.steps().finishRunning(e);
            throw e;
        }
    }

    private @Nullable String callFrom(int depth, RunningJob job) throws Exception {
        try {
            if (depth < middleware.size()) {
                return middleware.get(depth).handle(job, passed -> callFrom(depth + 1, passed));
            }
            job.steps().startRun();
            return Objects.requireNonNull(byType.getOrDefault(job.type(), fallback))
                    .handle(job);
        } finally {
            job.steps().throwIfEnded(); // at each depth, so that no middleware sees a wait as a result or an exception
        }
    }

    void emit(JobEvent event) {
        for (Listener listener : listeners) {
            if (listener.kind() == event.kind()) {
                try {
                    listener.action().accept(event);
                } catch (Throwable e) {
                    AttemptLog.listenerFailed(event, e);
                }
            }
        }
    }
}
