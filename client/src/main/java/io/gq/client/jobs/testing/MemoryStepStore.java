package io.gq.client.jobs.testing;

import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.StepStore;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Connects one attempt to its job's steps. The time stands still while it runs. */
record MemoryStepStore(StoredSteps steps, long nowMs, Consumer<List<NewJob>> queue) implements StepStore {

    @Override
    public List<JobStep> loaded() {
        return steps.all();
    }

    @Override
    public StepRequest.Saved save(JobStep.Kind kind, String name, StepValue value, Duration time, boolean enqueued) {
        return steps.save(kind, name, value, time, enqueued, nowMs);
    }

    @Override
    public void enqueue(List<NewJob> children) {
        queue.accept(children);
    }

    @Override
    public long nanoTime() {
        return 0;
    }
}
