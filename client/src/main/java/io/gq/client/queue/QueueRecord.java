package io.gq.client.queue;

import io.gq.client.consumer.ConsumedRecord;
import io.gq.core.queue.JobStep;
import io.gq.core.record.RecordHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record that is leased to this worker until the worker settles it or the lease expires. */
public final class QueueRecord {

    private final ConsumedRecord record;
    private final Lease lease;
    private final int attempts;
    private final int priority;
    private final List<JobStep> steps;
    private volatile boolean lost;
    private volatile boolean settled;
    private volatile @Nullable String failure;
    private volatile Runnable onLost = () -> {};

    QueueRecord(ConsumedRecord record, Lease lease, int attempts, int priority, List<JobStep> steps) {
        this.record = record;
        this.lease = lease;
        this.attempts = attempts;
        this.priority = priority;
        this.steps = steps;
    }

    /** Returns the record as a consumer of the topic would see it. */
    public ConsumedRecord record() {
        return record;
    }

    /** Returns the key decoded as UTF-8. */
    public @Nullable String keyText() {
        return record.keyText();
    }

    /** Returns the value decoded as UTF-8. */
    public @Nullable String valueText() {
        return record.valueText();
    }

    public List<RecordHeader> headers() {
        return record.headers();
    }

    /** Returns the number of earlier failed attempts. */
    public int attempts() {
        return attempts;
    }

    /** Returns the steps that the job had when it was leased. */
    public List<JobStep> steps() {
        return steps;
    }

    /** Returns true once a broker has reported that the record was cancelled or that its lease expired. */
    public boolean lost() {
        return lost;
    }

    /** Sets a listener that is called when the record is {@linkplain #lost() lost}. It must not block. */
    public void onLost(Runnable listener) {
        onLost = listener;
        if (lost) {
            listener.run();
        }
    }

    void lose() {
        lost = true;
        onLost.run();
    }

    /** Returns true while the worker still has to report an outcome. */
    boolean open() {
        return !settled && !lost;
    }

    void settle() {
        settled = true;
    }

    void failed(String cause) {
        failure = cause;
    }

    /** Returns why this attempt failed, or null if it has not. */
    @Nullable
    String failure() {
        return failure == null && lost ? "The record was cancelled or its lease expired." : failure;
    }

    Lease lease() {
        return lease;
    }

    long token() {
        return lease.token;
    }

    int priority() {
        return priority;
    }

    @Override
    public String toString() {
        return record.topicPartition() + "@" + record.offset() + " attempt " + (attempts + 1);
    }
}
