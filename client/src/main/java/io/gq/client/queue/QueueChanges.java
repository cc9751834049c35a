package io.gq.client.queue;

import io.gq.core.Rate;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.RetryBackoffs;
import java.time.Duration;
import java.util.List;

/** Collects changes for {@link Queues#alter}. Settings that are not set keep their values. Not thread-safe. */
public final class QueueChanges {

    private final AlterQueueRequest.Builder request = AlterQueueRequest.newBuilder();

    /** Sets how long a worker holds a record unless it renews the lease. */
    public QueueChanges lease(Duration time) {
        request.setLeaseMs(time.toMillis());
        return this;
    }

    /** Sets the number of failed attempts after which a record becomes a dead letter. */
    public QueueChanges attemptsMax(int attempts) {
        request.setAttemptsMax(attempts);
        return this;
    }

    /** Sets the backoff after the first failure, which doubles with each further one. */
    public QueueChanges retryFirst(Duration time) {
        request.setRetryFirstMs(time.toMillis());
        return this;
    }

    /** Sets the maximum of the doubling backoff. */
    public QueueChanges retryMax(Duration time) {
        request.setRetryMaxMs(time.toMillis());
        return this;
    }

    /** Sets the backoff after each failure, instead of doubling it. The last value repeats. */
    public QueueChanges retries(List<Duration> times) {
        request.setRetries(RetryBackoffs.newBuilder()
                .addAllRetryMs(times.stream().map(Duration::toMillis).toList()));
        return this;
    }

    /** Sets the age at which an unacknowledged record becomes a dead letter; zero for no limit. */
    public QueueChanges hold(Duration time) {
        request.setHoldMs(time.toMillis());
        return this;
    }

    /** Sets whether records with a higher priority are delivered first. */
    public QueueChanges priorities(boolean enabled) {
        request.setPriorities(enabled);
        return this;
    }

    /** Sets the maximum number of leased records; 0 removes the limit. */
    public QueueChanges runningMax(int records) {
        request.setRunningMax(records);
        return this;
    }

    /** Sets the maximum delivery rate; {@link Rate#NONE} removes the limit. */
    public QueueChanges rate(Rate rate) {
        request.setRate(rate.toString());
        return this;
    }

    /** Sets the maximum number of leased records per key; 0 removes the limit. */
    public QueueChanges keyRunningMax(int records) {
        request.setKeyRunningMax(records);
        return this;
    }

    /** Sets the maximum delivery rate per key; {@link Rate#NONE} removes the limit. */
    public QueueChanges keyRate(Rate rate) {
        request.setKeyRate(rate.toString());
        return this;
    }

    /** Sets one of the {@linkplain io.gq.core.queue.QueueConfig settings by name}. Any value but the default requires feature level 5. */
    public QueueChanges config(String setting, String value) {
        request.putConfig(setting, value);
        return this;
    }

    /** Converts the queue to a job queue: enables priorities, and deduplication on its topic for at least a day. */
    public QueueChanges jobs() {
        request.setJobs(true).setPriorities(true);
        return this;
    }

    /** Returns true if nothing has been set. */
    public boolean isEmpty() {
        return request.build().equals(AlterQueueRequest.getDefaultInstance());
    }

    AlterQueueRequest request(String queue) {
        return request.clone().setName(queue).build();
    }
}
