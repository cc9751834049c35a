package io.gq.client.jobs;

import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** The steps of a job that a broker has leased to this worker. */
record LeasedSteps(LongSupplier clock, JobQueue queue, QueueConsumer consumer, QueueRecord record)
        implements StepStore {

    @Override
    public List<JobStep> loaded() {
        return record.steps();
    }

    @Override
    public void checkSupported() {
        queue.requireWorkflows("A step");
    }

    @Override
    public StepRequest.Saved save(JobStep.Kind kind, String name, StepValue value, Duration time, boolean enqueued)
            throws InterruptedException {
        return consumer.saveStep(record, kind, name, value, time, enqueued);
    }

    @Override
    public void enqueue(List<NewJob> children) {
        queue.enqueueAll(children);
    }

    @Override
    public long nanoTime() {
        return clock.getAsLong();
    }
}
