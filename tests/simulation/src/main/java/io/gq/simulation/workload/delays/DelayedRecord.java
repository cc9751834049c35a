package io.gq.simulation.workload.delays;

import io.gq.core.TopicPartition;
import io.gq.simulation.workload.client.Produced;
import io.gq.testing.history.Append;
import io.gq.testing.history.DelayHistory;
import java.time.Duration;

/** One delayed record, and what its producer and an operator have been told about it. Its key equals its value. */
final class DelayedRecord {

    final String value;
    final TopicPartition partition;
    private final long invokeNs;
    private long earliestNs;
    private Append.Result result = Append.Result.UNKNOWN;
    private long offset = -1;
    private long acknowledgedMs = Long.MAX_VALUE;
    private boolean maybeCancelled;
    private boolean maybeHurried;

    DelayedRecord(String value, TopicPartition partition, long invokeNs, Duration delay) {
        this.value = value;
        this.partition = partition;
        this.invokeNs = invokeNs;
        this.earliestNs = invokeNs + delay.minus(Waiting.CLOCK_TOLERANCE).toNanos();
    }

    void produced(Produced batch, int index, long nowMs) {
        acknowledgedMs = batch.acknowledged() ? nowMs : Long.MAX_VALUE;
        result = batch.result();
        offset = batch.acknowledged() ? batch.offset() + index : -1;
    }

    /** From its acknowledgement, or -1. */
    long offset() {
        return offset;
    }

    /** Whether it was certainly committed when a leader's clock showed this time. */
    boolean committedBy(long timeMs) {
        return acknowledgedMs < timeMs - Waiting.CLOCK_TOLERANCE.toMillis();
    }

    /** Called before an operator requests its delivery. */
    void hurry(long nowNs) {
        maybeHurried = true;
        earliestNs = Math.min(earliestNs, nowNs);
    }

    boolean maybeHurried() {
        return maybeHurried;
    }

    void maybeCancelled() {
        maybeCancelled = true;
    }

    void cancelled() {
        result = Append.Result.FAILED;
    }

    DelayHistory.Sent sent() {
        boolean owed = result == Append.Result.OK && !maybeCancelled;
        return new DelayHistory.Sent(value, invokeNs, earliestNs - invokeNs, result, owed ? partition : null, offset);
    }
}
