package io.gq.simulation.workload.client;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.ProduceResponse;
import io.gq.testing.history.Append;
import io.gq.testing.history.HistoryRecorder;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of producing one batch.
 *
 * @param response the default instance unless the batch was acknowledged
 * @param failure the last one; null if the batch was acknowledged
 */
public record Produced(
        Append.Result result,
        ProduceResponse response,
        @Nullable CallFailure failure) {

    public boolean acknowledged() {
        return result == Append.Result.OK;
    }

    /** The offset of the batch's first record, or -1 unless it was acknowledged. */
    public long offset() {
        return acknowledged() ? response.getBaseOffset() : -1;
    }

    /** Fails the run if the batch was rejected for a reason that is neither temporary nor among these. */
    public Produced expect(ErrorCode... codes) {
        if (failure != null) {
            failure.expect(codes);
        }
        return this;
    }

    /** Fails the run unless the batch was acknowledged. */
    public Produced orThrow() {
        if (failure != null) {
            throw failure;
        }
        return this;
    }

    /** Completes the append of the batch's record with this index. */
    public void complete(HistoryRecorder.Invocation append, int index) {
        switch (result) {
            case OK -> append.ok(offset() + index, response.getTerm());
            case FAILED -> append.failed();
            case UNKNOWN -> append.unknown();
        }
    }

    @Override
    public String toString() {
        return failure == null
                ? "offset " + offset() + (response.getDuplicate() ? " (duplicate)" : "")
                : result + " " + failure.code();
    }
}
