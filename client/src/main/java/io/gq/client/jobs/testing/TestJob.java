package io.gq.client.jobs.testing;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.core.queue.BatchResult;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds the {@link RunningJob} that a worker would pass to the handler of a job. */
public final class TestJob {

    private final NewJob job;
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

    public RunningJob build() {
        return new RunningJob(queue, job, attempt, batchResult, progress, lost);
    }
}
