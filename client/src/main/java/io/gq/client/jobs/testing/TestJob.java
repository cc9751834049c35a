package io.gq.client.jobs.testing;

import io.gq.client.internal.StepValues;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.jobs.StepStore;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.JobStep.State;
import io.gq.core.queue.StepValue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link RunningJob} that a worker would pass to the handler of a job. It keeps the steps that the handler stores, so each
 * {@link #build} is the job's next run. A wait throws {@link io.gq.client.jobs.AttemptEndedError} unless its end was set here.
 */
public final class TestJob {

    private final NewJob job;
    private final AtomicInteger batches = new AtomicInteger();
    private final StoredSteps steps = new StoredSteps(() -> "children-" + batches.incrementAndGet());
    private final List<NewJob> enqueued = new CopyOnWriteArrayList<>();
    private String queue = "jobs";
    private int attempt = 1;
    private @Nullable BatchResult batchResult;
    private Consumer<String> progress = text -> {};
    private BooleanSupplier lost = () -> false;

    private TestJob(NewJob job) {
        this.job = job;
    }

    /** Starts with the first attempt at this job, in a queue named "jobs". */
    public static TestJob of(NewJob job) {
        return new TestJob(job);
    }

    public TestJob queue(String name) {
        queue = name;
        return this;
    }

    public TestJob attempt(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("attempt: " + number + " (expected: >= 1)");
        }
        attempt = number;
        return this;
    }

    /** Makes it the completion job of a batch. */
    public TestJob batchResult(BatchCounts counts) {
        batchResult = new BatchResult(counts.batch(), counts.completed(), counts.dead(), counts.cancelled());
        return this;
    }

    /** Sets what receives each of the handler's progress reports. */
    public TestJob onProgress(Consumer<String> listener) {
        progress = listener;
        return this;
    }

    /** Sets what {@link RunningJob#lost} returns. */
    public TestJob lost(BooleanSupplier condition) {
        lost = condition;
        return this;
    }

    /** Stores a step, whose function then does not run. */
    public TestJob step(String name, String value) {
        return completed(Kind.STEP, name, StepValues.of(value));
    }

    public TestJob checkpoint(String name, String value) {
        return completed(Kind.CHECKPOINT, name, StepValues.of(value));
    }

    /** Ends a sleep. */
    public TestJob slept(String name) {
        return completed(Kind.SLEEP, name, StepValue.NONE);
    }

    /** Delivers a signal whose value is {@code true}. */
    public TestJob signal(String name) {
        return completed(Kind.SIGNAL, name, StepValue.TRUE);
    }

    public TestJob signal(String name, String value) {
        return completed(Kind.SIGNAL, name, StepValues.of(value));
    }

    /** Ends the wait for a signal without one. */
    public TestJob timedOut(String signal) {
        steps.end(Kind.SIGNAL, signal, State.TIMED_OUT, StepValue.NONE, null, 0);
        return this;
    }

    /** Ends the wait for children. */
    public TestJob children(String name, BatchCounts counts) {
        BatchResult result = new BatchResult(counts.batch(), counts.completed(), counts.dead(), counts.cancelled());
        steps.end(Kind.CHILDREN, name, State.COMPLETED, StepValue.NONE, result, 0);
        return this;
    }

    private TestJob completed(Kind kind, String name, StepValue value) {
        StepValues.check(kind, name, value);
        steps.end(kind, name, State.COMPLETED, value, null, 0);
        return this;
    }

    /** Returns the steps that were set here or stored by the handler, oldest first. */
    public List<JobStep> steps() {
        return steps.all();
    }

    /** Returns the children that the handler has enqueued. */
    public List<NewJob> enqueued() {
        return List.copyOf(enqueued);
    }

    public RunningJob build() {
        steps.failures(attempt - 1);
        return build(new MemoryStepStore(steps, 0, enqueued::addAll));
    }

    RunningJob build(StepStore store) {
        return new RunningJob(queue, job, attempt, batchResult, progress, lost, store);
    }
}
