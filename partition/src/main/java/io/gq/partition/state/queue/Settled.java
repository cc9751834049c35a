package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/**
 * A range of records whose lease a worker has ended.
 *
 * @param token of that lease
 * @param worker the {@linkplain #hash hash} of the worker's name
 */
public record Settled(OffsetRange offsets, long token, int worker, Outcome outcome) {

    /** Stored by ordinal: add constants only at the end. */
    public enum Outcome {
        ACKNOWLEDGED,
        RELEASED,
        RETRIED,
        BURIED
    }

    private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

    static Settled of(Lease lease, Outcome outcome) {
        return new Settled(new OffsetRange(lease.from(), lease.to()), lease.token(), hash(lease.worker()), outcome);
    }

    /** A name may be far longer than the rest of the record. */
    public static int hash(String worker) {
        return worker.hashCode();
    }

    /** Whether the other one is the same settlement of the following records. */
    boolean continuesWith(Settled next) {
        return offsets.to() == next.offsets.from()
                && token == next.token
                && worker == next.worker
                && outcome == next.outcome;
    }

    Settled extendedTo(long to) {
        return new Settled(new OffsetRange(offsets.from(), to), token, worker, outcome);
    }

    @SuppressWarnings("EnumOrdinal")
    Encoder encode(Encoder out) {
        return out.i64(offsets.from())
                .i32(Math.toIntExact(offsets.size()))
                .i64(token)
                .i32(worker)
                .u8(outcome.ordinal());
    }

    static Settled decode(Decoder in) {
        long from = in.i64();
        return new Settled(new OffsetRange(from, from + in.i32()), in.i64(), in.i32(), in.constant(OUTCOMES));
    }
}
