package io.gq.spring;

import io.gq.client.jobs.AttemptEndedError;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobMiddleware;
import io.gq.client.jobs.JobSnoozedException;
import io.gq.client.jobs.RunningJob;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobResult;
import io.gq.spring.JobObservations.Outcome;
import io.micrometer.observation.Observation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;

/** Turns handler methods into the SDK's handlers, and translates their results and exceptions. */
final class HandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerAdapter.class);

    private final JobJson json;
    private final JobObservations observations;
    private final ObjectProvider<JobMiddleware> middleware;
    private final ApplicationEventPublisher events;
    private final Supplier<JobTemplate> template;

    HandlerAdapter(
            JobJson json,
            JobObservations observations,
            ObjectProvider<JobMiddleware> middleware,
            ApplicationEventPublisher events,
            Supplier<JobTemplate> template) {
        this.json = json;
        this.observations = observations;
        this.middleware = middleware;
        this.events = events;
        this.template = template;
    }

    /**
     * The application's middleware runs inside the observation, and sees the exceptions as the methods throw them.
     *
     * @param aborted whether the shutdown has interrupted the handlers
     */
    JobHandlers adapt(Map<String, HandlerMethod> methods, BooleanSupplier aborted) {
        JobHandlers handlers = JobHandlers.NONE.use((job, next) -> observe(job, () -> next.handle(job), aborted));
        for (JobMiddleware own : middleware.orderedStream().toList()) {
            handlers = handlers.use(own);
        }
        for (JobEvent.Kind kind : JobEvent.Kind.values()) {
            handlers = handlers.on(kind, events::publishEvent);
        }
        for (Map.Entry<String, HandlerMethod> method : methods.entrySet()) {
            handlers = handlers.handle(
                    method.getKey(), job -> result(job, method.getValue().invoke(job, () -> steps(job))));
        }
        return handlers;
    }

    Steps steps(RunningJob job) {
        return template.get().stepsOf(job);
    }

    private @Nullable String observe(RunningJob job, Callable<@Nullable String> attempt, BooleanSupplier aborted)
            throws JobFailedException, InterruptedException {
        Observation observation = observations.start(job);
        Outcome outcome = Outcome.COMPLETED;
        try (Observation.Scope scope = observation.openScope()) {
            return attempt.call();
        } catch (AttemptEndedError ended) {
            outcome = outcome(ended, aborted);
            if (ended.getCause() != null) {
                observation.error(ended.getCause());
            }
            throw ended;
        } catch (Throwable failure) {
            List<Throwable> chain = Failures.chain(failure);
            Optional<JobSnoozedException> snooze = snooze(chain);
            if (snooze.isPresent()) {
                outcome = Outcome.SNOOZED;
                throw snooze.get();
            }
            observation.error(failure);
            if (aborted.getAsBoolean()) {
                // Libraries report an interrupt with exceptions of their own, which must not use up an attempt either.
                outcome = Outcome.INTERRUPTED;
                throw new InterruptedException("The application is shutting down.");
            }
            JobFailedException failed = translate(chain);
            failed.initCause(failure);
            outcome = chain.stream().anyMatch(InterruptedException.class::isInstance)
                    ? Outcome.INTERRUPTED
                    : failed.retriable() ? Outcome.FAILED : Outcome.REJECTED;
            throw failed;
        } finally {
            boolean interrupted = job.lost() || Thread.currentThread().isInterrupted();
            observations.end(observation, interrupted ? Outcome.INTERRUPTED : outcome);
        }
    }

    private static Outcome outcome(AttemptEndedError ended, BooleanSupplier aborted) {
        if (!(ended.getCause() instanceof JobFailedException failed)) {
            return Outcome.WAITING;
        }
        if (aborted.getAsBoolean()) {
            return Outcome.INTERRUPTED;
        }
        return failed.retriable() ? Outcome.FAILED : Outcome.REJECTED;
    }

    /** Ignores a snooze that the application has wrapped in a verdict of its own. */
    private static Optional<JobSnoozedException> snooze(List<Throwable> chain) {
        return chain.stream()
                .takeWhile(e -> !(e instanceof PermanentFailureException
                        || e instanceof RetryAfterException
                        || e instanceof JobFailedException))
                .filter(JobSnoozedException.class::isInstance)
                .map(JobSnoozedException.class::cast)
                .findFirst();
    }

    /** Searches the causes too, because proxies and futures wrap what a handler throws. */
    private static JobFailedException translate(List<Throwable> chain) {
        String cause = Failures.describe(chain);
        for (Throwable failure : chain) {
            if (failure instanceof PermanentFailureException
                    || (failure instanceof JobFailedException own && !own.retriable())) {
                return JobFailedException.permanent(cause);
            }
            if (failure instanceof RetryAfterException retry) {
                return JobFailedException.retryAfter(retry.delay(), cause);
            }
            if (failure instanceof JobFailedException own && !own.retryDelay().isZero()) {
                return JobFailedException.retryAfter(own.retryDelay(), cause);
            }
        }
        return new JobFailedException(cause);
    }

    /** The work is done at this point, so no problem with the result may fail the job. */
    private @Nullable String result(RunningJob job, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        try {
            Optional<String> text = json.writeResult(value);
            if (text.isPresent()) {
                job.resultFormat(JobFormat.JSON);
                return text.get();
            }
            LOG.warn(
                    "result is larger than 64 KB, completing the job without it queue={} job={}",
                    job.queue(),
                    job.id());
            job.dropResult(JobResult.TOO_LARGE);
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn(
                    "result cannot be written as JSON, completing the job without it queue={} job={}",
                    job.queue(),
                    job.id(),
                    e);
            job.dropResult("it cannot be written as JSON: " + Objects.requireNonNullElse(e.getMessage(), e));
        }
        return null;
    }
}
