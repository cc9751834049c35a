package io.gq.broker.queues;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.partition.leader.queue.QueueEvents;
import java.util.Map;
import java.util.function.LongConsumer;

/** What workers do with the records of a queue in a partition. */
final class JobMeters implements QueueEvents {

    private final LongConsumer dispatched;
    private final LongConsumer completed;
    private final LongConsumer retried;
    private final LongConsumer dead;
    private final LongConsumer duration;

    JobMeters(BrokerMetrics metrics, Map<String, String> labels) {
        dispatched = metrics.counter("gq_queue_jobs_dispatched", "Records delivered to workers", labels);
        completed = metrics.counter("gq_queue_jobs_completed", "Records acknowledged by workers", labels);
        retried = metrics.counter("gq_queue_jobs_retried", "Failed attempts that will be retried", labels);
        dead = metrics.counter("gq_queue_jobs_dead", "Records that became dead letters", labels);
        duration = metrics.timer(
                "gq_queue_job_duration", "Time from the delivery of a record to its acknowledgement", labels);
    }

    @Override
    public void dispatched(long records) {
        dispatched.accept(records);
    }

    @Override
    public void completed(long records, long tookNs) {
        completed.accept(records);
        for (long i = 0; i < records && tookNs >= 0; i++) {
            duration.accept(tookNs);
        }
    }

    @Override
    public void retried(long records) {
        retried.accept(records);
    }

    @Override
    public void dead(long records) {
        dead.accept(records);
    }
}
