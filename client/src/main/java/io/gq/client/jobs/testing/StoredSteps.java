package io.gq.client.jobs.testing;

import io.gq.client.GqException;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.JobStep.State;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The steps of one job and the failed attempts that they reset, by a broker's rules and limits. Thread-safe. */
final class StoredSteps {

    private final Supplier<String> batchNames;
    private final Map<Id, JobStep> steps = new LinkedHashMap<>();
    private @Nullable Id awaited;
    private int bytes;
    private int failures;

    private record Id(Kind kind, String name) {}

    StoredSteps(Supplier<String> batchNames) {
        this.batchNames = batchNames;
    }

    synchronized List<JobStep> all() {
        return List.copyOf(steps.values());
    }

    synchronized Optional<JobStep> find(Kind kind, String name) {
        return Optional.ofNullable(steps.get(new Id(kind, name)));
    }

    /** Returns the wait that the handler saved last, unless it has ended. */
    synchronized Optional<JobStep> awaited() {
        return awaited == null
                ? Optional.empty()
                : Optional.ofNullable(steps.get(awaited)).filter(step -> !step.hasEnded());
    }

    synchronized void stopWaiting() {
        awaited = null;
    }

    synchronized int failures() {
        return failures;
    }

    synchronized void failures(int count) {
        failures = count;
    }

    synchronized StepRequest.Saved save(
            Kind kind, String name, StepValue value, Duration time, boolean enqueued, long nowMs) {
        Id id = new Id(kind, name);
        JobStep known = steps.get(id);
        JobStep step = known == null || kind == Kind.CHECKPOINT ? created(kind, name, value, time, nowMs) : known;
        if (enqueued && step.state() == State.STARTING) {
            step = new JobStep(kind, name, State.WAITING, value, step.startedMs(), 0, 0, step.children());
        }
        put(step);
        if (known == null) {
            failures = 0;
        }
        if (step.state() == State.WAITING) {
            awaited = id;
        }
        return new StepRequest.Saved(step, failures);
    }

    private JobStep created(Kind kind, String name, StepValue value, Duration time, long nowMs) {
        long timeMs = time.toMillis();
        return switch (kind) {
            case STEP, CHECKPOINT -> new JobStep(kind, name, State.COMPLETED, value, nowMs, nowMs, 0, null);
            case SLEEP, SIGNAL ->
                timeMs == 0
                        ? new JobStep(kind, name, expired(kind), value, nowMs, nowMs, 0, null)
                        : new JobStep(kind, name, State.WAITING, value, nowMs, 0, nowMs + timeMs, null);
            case CHILDREN ->
                new JobStep(kind, name, State.STARTING, value, nowMs, 0, 0, new BatchResult(batchNames.get(), 0, 0, 0));
        };
    }

    /** Returns the state of a wait whose time has passed. */
    private static State expired(Kind kind) {
        return kind == Kind.SIGNAL ? State.TIMED_OUT : State.COMPLETED;
    }

    /** Stores a step as ended, whether or not the handler has reached it. */
    synchronized void end(
            Kind kind, String name, State state, StepValue value, @Nullable BatchResult children, long nowMs) {
        long startedMs = find(kind, name).map(JobStep::startedMs).orElse(nowMs);
        put(new JobStep(kind, StepLimits.checkName(name), state, value, startedMs, nowMs, 0, children));
    }

    private void put(JobStep step) {
        Id id = new Id(step.kind(), step.name());
        JobStep known = steps.get(id);
        int total = bytes
                + step.value().bytes()
                - (known == null ? 0 : known.value().bytes());
        if (total > StepLimits.JOB_BYTES_MAX || (known == null && steps.size() == StepLimits.STEPS_MAX)) {
            BrokerException exceeded = StepLimits.exceeded(step.kind(), step.name());
            throw new GqException(ErrorCode.STEP_LIMIT_EXCEEDED, String.valueOf(exceeded.getMessage()));
        }
        steps.put(id, step);
        bytes = total;
    }
}
