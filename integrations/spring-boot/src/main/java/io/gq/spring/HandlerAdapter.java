package io.gq.spring;

import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.RunningJob;
import io.gq.core.queue.Settlement;
import io.gq.spring.JobObservations.Outcome;
import io.micrometer.observation.Observation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an attempt with a handler method, and translates its result or exception for the SDK's worker. */
final class HandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerAdapter.class);

    private final JobJson json;
    private final JobObservations observations;
    private final String queue;

    HandlerAdapter(JobJson json, JobObservations observations, String queue) {
        this.json = json;
        this.observations = observations;
        this.queue = queue;
    }

    /** @param aborted whether the shutdown has interrupted the handlers */
    @Nullable
    String run(HandlerMethod method, RunningJob job, BooleanSupplier aborted)
            throws JobFailedException, InterruptedException {
        Observation observation = observations.start(queue, job);
        Outcome outcome = Outcome.COMPLETED;
        try (Observation.Scope scope = observation.openScope()) {
            return result(job, method.invoke(job, json));
        } catch (Throwable failure) {
            observation.error(failure);
            if (aborted.getAsBoolean()) {
                // Libraries report an interrupt with exceptions of their own, which must not use up an attempt either.
                outcome = Outcome.INTERRUPTED;
                throw new InterruptedException("The application is shutting down.");
            }
            List<Throwable> chain = Failures.chain(failure);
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
            if (text.isEmpty()) {
                LOG.warn("result is larger than 64 KB, completing the job without it queue={} job={}", queue, job.id());
            }
            return text.orElse(Settlement.RESULT_DROPPED);
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn(
                    "result cannot be written as JSON, completing the job without it queue={} job={}",
                    queue,
                    job.id(),
                    e);
            return null;
        }
    }
}
