package io.gq.client.jobs;

import io.gq.client.GqException;
import io.gq.client.internal.Causes;
import io.gq.client.internal.StepValues;
import io.gq.core.ErrorCode;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one attempt, which {@link RunningJob} documents. The first wait or failure decides how the attempt ends. Thread-safe; no
 * lock is held while a function runs or a save is in flight.
 */
final class JobSteps {

    /** The failures that another attempt would repeat. */
    private static final Set<ErrorCode> PERMANENT =
            Set.of(ErrorCode.STEP_LIMIT_EXCEEDED, ErrorCode.INVALID_REQUEST, ErrorCode.MESSAGE_TOO_LARGE);

    private final @Nullable StepStore store;
    private final BooleanSupplier lost;

    // Guarded by this.
    private final Map<Id, JobStep> stored = new HashMap<>();
    private final Set<Id> used = new HashSet<>();
    /** The steps whose functions are running, or whose values are being stored. */
    private int running;
    /** Set once the handler has thrown. */
    private boolean unwound;

    private volatile int attempt;
    private volatile @Nullable AttemptEndedError ended;
    private volatile boolean closed;

    private record Id(Kind kind, String name) {
        @Override
        public String toString() {
            return kind.label() + " '" + name + "'";
        }
    }

    /** @param store null for a job that cannot have steps */
    JobSteps(@Nullable StepStore store, int attempt, BooleanSupplier lost) {
        this.store = store;
        this.attempt = attempt;
        this.lost = lost;
        if (store != null) {
            store.loaded().forEach(step -> stored.put(new Id(step.kind(), step.name()), step));
        }
    }

    <T extends @Nullable Object> T step(String name, StepCodec<T> codec, Callable<? extends T> function)
            throws Exception {
        Id id = new Id(Kind.STEP, name);
        countRunning(1); // first, so that the call either sees that the handler has thrown or is waited for
        try {
            JobStep step = begin(id);
            return decode(id, codec, step == null ? run(id, codec, function) : step);
        } finally {
            countRunning(-1);
        }
    }

    private <T extends @Nullable Object> JobStep run(Id id, StepCodec<T> codec, Callable<? extends T> function)
            throws Exception {
        try {
            store().checkSupported();
        } catch (GqException e) {
            throw failed("The job's " + id + " cannot be stored", e);
        }
        long startedAt = store().nanoTime();
        T value;
        try {
            value = function.call();
        } catch (Throwable e) {
            synchronized (this) {
                used.remove(id); // nothing is stored, so the handler may try again
            }
            throw e;
        }
        Duration time = Duration.ofNanos(store().nanoTime() - startedAt);
        return save(id, encode(id, codec, value), time, false);
    }

    private synchronized void countRunning(int change) {
        running += change;
        notifyAll();
    }

    <T> Optional<T> checkpoint(String name, StepCodec<T> codec) {
        Id id = new Id(Kind.CHECKPOINT, name);
        return Optional.ofNullable(begin(id)).map(step -> decode(id, codec, step));
    }

    <T extends @Nullable Object> void setCheckpoint(String name, StepCodec<T> codec, T value) {
        Id id = new Id(Kind.CHECKPOINT, name);
        var unusedEarlier = begin(id);
        var unused = save(id, encode(id, codec, value), Duration.ZERO, false);
    }

    void sleep(String name, Duration time) {
        var unused = await(new Id(Kind.SLEEP, name), time);
    }

    <T> Optional<T> waitFor(String name, StepCodec<T> codec, Duration timeout) {
        Id id = new Id(Kind.SIGNAL, name);
        return Optional.of(await(id, timeout))
                .filter(step -> step.state() == JobStep.State.COMPLETED)
                .map(step -> decode(id, codec, step));
    }

    private JobStep await(Id id, Duration time) {
        JobStep step = begin(id);
        if (step != null) {
            // It has its deadline, and a time that the handler derives from a date may be negative by now.
            return step.hasEnded() ? step : endedOrWait(save(id, StepValue.NONE, Duration.ZERO, false));
        }
        try {
            StepLimits.checkWait(time);
        } catch (IllegalArgumentException e) {
            throw reject("The time of " + id + " is invalid: " + e.getMessage(), null);
        }
        return endedOrWait(save(id, StepValue.NONE, time, false));
    }

    Children children(String name, List<NewJob> jobs, Consumer<List<NewJob>> enqueue) {
        Id id = new Id(Kind.CHILDREN, name);
        JobStep step = begin(id);
        if (jobs.stream().anyMatch(job -> !job.batch().isEmpty())) {
            throw reject("A job of " + id + " has a batch of its own. Children belong to their step's batch.", null);
        }
        if (step == null) {
            step = save(id, StepValue.NONE, Duration.ZERO, false);
        }
        String batch = Objects.requireNonNull(step.children()).batch();
        List<NewJob> children = new ArrayList<>();
        jobs.forEach(job -> children.add(job.id(batch + "-" + children.size()).batch(batch)));
        if (step.state() == JobStep.State.STARTING && !children.isEmpty()) {
            checkHeld();
            try {
                enqueue.accept(children);
            } catch (RuntimeException e) {
                throw failed("The jobs of " + id + " were not enqueued", e);
            }
        }
        if (!step.hasEnded()) {
            step = endedOrWait(save(id, StepValue.NONE, Duration.ZERO, true));
        }
        BatchResult result = Objects.requireNonNull(step.children());
        return new Children(new BatchCounts(batch, 0, result.completed(), result.dead(), result.cancelled()), children);
    }

    StepStore store() {
        if (store == null) {
            throw new IllegalStateException("This job cannot store steps. Build it with TestJob.");
        }
        return store;
    }

    /** Returns the stored step, or null if there is none. */
    private @Nullable JobStep begin(Id id) {
        throwIfEnded();
        checkHeld();
        try {
            StepLimits.checkName(id.name());
        } catch (IllegalArgumentException e) {
            throw reject("A " + id.kind().label() + " has an invalid " + e.getMessage(), null);
        }
        synchronized (this) {
            if (unwound) {
                throw attemptEnded();
            }
            if (id.kind() != Kind.CHECKPOINT && !used.add(id)) {
                throw reject("The handler uses " + id + " twice. Give each one its own name.", null);
            }
            return stored.get(id);
        }
    }

    /** A function that was running when another thread began to wait still stores its value, or it would run again. */
    private JobStep save(Id id, StepValue value, Duration time, boolean enqueued) {
        checkHeld();
        StepRequest.Saved saved;
        try {
            saved = store().save(id.kind(), id.name(), value, time, enqueued);
        } catch (GqException e) {
            throw failed("The job's " + id + " was not stored", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed("The job's " + id + " was not confirmed", e);
        }
        synchronized (this) {
            stored.put(id, saved.step());
            attempt = Math.min(attempt, saved.attempts() + 1); // concurrent responses can arrive in any order
        }
        return saved.step();
    }

    private <T extends @Nullable Object> StepValue encode(Id id, StepCodec<T> codec, T value) {
        try {
            StepValue encoded = codec.encode(value);
            StepValues.check(id.kind(), id.name(), encoded);
            return encoded;
        } catch (Exception | StackOverflowError e) {
            throw reject("The value of " + id + " cannot be stored: " + describe(e), e);
        }
    }

    private <T extends @Nullable Object> T decode(Id id, StepCodec<T> codec, JobStep step) {
        try {
            return codec.decode(step.value());
        } catch (Exception e) {
            throw reject("The value of " + id + " cannot be read: " + describe(e), e);
        }
    }

    private JobStep endedOrWait(JobStep step) {
        if (!step.hasEnded()) {
            throw end(new AttemptEndedError(step));
        }
        return step;
    }

    private void checkHeld() {
        if (closed || lost.getAsBoolean()) {
            throw end(attemptEnded());
        }
    }

    private static AttemptEndedError attemptEnded() {
        return new AttemptEndedError(new JobFailedException("The attempt has ended, so it cannot run further steps."));
    }

    private AttemptEndedError failed(String what, Throwable reason) {
        ErrorCode code = reason instanceof GqException call ? call.code() : ErrorCode.INTERNAL;
        String cause = what
                + (code == ErrorCode.UNSUPPORTED_VERSION
                        ? ", because steps require brokers of 0.5.0 or later at feature level 5: "
                        : ": ")
                + describe(reason);
        return fail(
                PERMANENT.contains(code) ? JobFailedException.permanent(cause) : new JobFailedException(cause), reason);
    }

    private AttemptEndedError reject(String cause, @Nullable Throwable reason) {
        return fail(JobFailedException.permanent(cause), reason);
    }

    private AttemptEndedError fail(JobFailedException failure, @Nullable Throwable reason) {
        failure.initCause(reason);
        return end(new AttemptEndedError(failure));
    }

    private static String describe(Throwable reason) {
        return Objects.requireNonNullElseGet(reason.getMessage(), () -> Causes.of(reason));
    }

    private synchronized AttemptEndedError end(AttemptEndedError error) {
        AttemptEndedError first = Objects.requireNonNullElse(ended, error);
        ended = first;
        return first;
    }

    /** Middleware may call the handler again, which then replays its steps. */
    synchronized void startRun() {
        used.clear();
    }

    /** Lets the steps on other threads finish after the handler has thrown, or they would have to run again. An interrupt ends that. */
    synchronized void finishRunning(Throwable thrown) {
        unwound = true;
        if (running == 0 || Causes.chain(thrown).stream().anyMatch(InterruptedException.class::isInstance)) {
            return;
        }
        try {
            while (running > 0 && !closed) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Overrides whatever a handler has made of an earlier {@link AttemptEndedError}. */
    void throwIfEnded() {
        AttemptEndedError error = ended;
        if (error != null) {
            throw error;
        }
    }

    boolean waiting() {
        AttemptEndedError error = ended;
        return error != null && error.getCause() == null;
    }

    int attempt() {
        return attempt;
    }

    /** Stops the threads that outlive the attempt at their next step. */
    void close() {
        closed = true;
    }
}
