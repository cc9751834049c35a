package io.gq.partition.state.queue;

import io.gq.core.queue.StepLimits;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * The row that a job has beside those of its steps.
 *
 * @param offset the job's, which a redrive changes
 * @param bytes of all values
 * @param fanOuts the steps that wait for children
 * @param awaited the waiting step that the handler saved last, if any
 * @param token of the lease whose release makes the job wait for that step, or {@link #PARKED} once it does
 */
record StepSummary(long offset, int count, int bytes, int fanOuts, StoredStep.@Nullable Id awaited, long token) {

    static final long PARKED = Long.MIN_VALUE;

    static StepSummary empty(long offset) {
        return new StepSummary(offset, 0, 0, 0, null, 0);
    }

    /** Returns the step that the job waits for without a worker, if any. */
    StoredStep.@Nullable Id parkedFor() {
        return token == PARKED ? awaited : null;
    }

    boolean isWithinLimits() {
        return count <= StepLimits.STEPS_MAX && bytes <= StepLimits.JOB_BYTES_MAX;
    }

    StepSummary plus(int steps, int valueBytes, int waitingFanOuts) {
        return new StepSummary(offset, count + steps, bytes + valueBytes, fanOuts + waitingFanOuts, awaited, token);
    }

    StepSummary awaiting(StoredStep.Id step, long leaseToken) {
        return new StepSummary(offset, count, bytes, fanOuts, step, leaseToken);
    }

    StepSummary awaitingNothing() {
        return new StepSummary(offset, count, bytes, fanOuts, null, 0);
    }

    StepSummary at(long newOffset) {
        return new StepSummary(newOffset, count, bytes, fanOuts, null, 0);
    }

    byte[] encode() {
        Encoder out = new Encoder().i64(offset).i32(count).i32(bytes).i32(fanOuts);
        return (awaited == null ? out : awaited.encode(out).i64(token)).toArray();
    }

    static StepSummary decode(byte[] row) {
        Decoder in = new Decoder(row);
        StepSummary summary = new StepSummary(in.i64(), in.i32(), in.i32(), in.i32(), null, 0);
        return in.hasRemaining() ? summary.awaiting(StoredStep.Id.decode(in), in.i64()) : summary;
    }
}
