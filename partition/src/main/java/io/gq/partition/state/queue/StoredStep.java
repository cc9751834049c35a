package io.gq.partition.state.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.JobStep.State;
import io.gq.core.queue.StepValue;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of one step of a job. Its other times are wall times.
 *
 * @param position among the job's steps, in the order in which they were first stored
 * @param deadlineMs the log time at which a sleep or the wait for a signal ends; otherwise {@link #NEVER}
 */
@SuppressWarnings("EnumOrdinal")
record StoredStep(
        Id id,
        int position,
        State state,
        StepValue value,
        long startedMs,
        long endedMs,
        long deadlineMs,
        @Nullable BatchResult children) {

    /** Far enough from overflow for the arithmetic of timers. */
    static final long NEVER = 1L << 62;

    static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<State> STATES = List.of(State.values());

    /** Identifies a step within its job. */
    record Id(Kind kind, String name) {

        Encoder encode(Encoder out) {
            return out.u8(kind.ordinal()).text(name);
        }

        static Id decode(Decoder in) {
            return new Id(in.constant(KINDS), in.text());
        }
    }

    boolean isWaiting() {
        return state == State.WAITING;
    }

    StoredStep in(State newState) {
        return new StoredStep(id, position, newState, value, startedMs, endedMs, deadlineMs, children);
    }

    StoredStep completed(StepValue newValue, long wallMs) {
        return new StoredStep(id, position, State.COMPLETED, newValue, startedMs, wallMs, deadlineMs, children);
    }

    StoredStep completed(BatchResult counts, long wallMs) {
        return new StoredStep(id, position, State.COMPLETED, value, startedMs, wallMs, deadlineMs, counts);
    }

    /** Ends a sleep, or the wait for a signal that has not arrived. */
    StoredStep expired(long wallMs) {
        return completed(StepValue.NONE, wallMs).in(id.kind() == Kind.SLEEP ? State.COMPLETED : State.TIMED_OUT);
    }

    /** @param logOriginMs the wall time minus the log time */
    JobStep describe(long logOriginMs) {
        long untilMs = isWaiting() && deadlineMs != NEVER ? logOriginMs + deadlineMs : 0;
        return new JobStep(id.kind(), id.name(), state, value, startedMs, endedMs, untilMs, children);
    }

    /** The id is part of the row's key. */
    byte[] encode() {
        Encoder out = new Encoder().i32(position).u8(state.ordinal());
        encode(value, out).i64(startedMs).i64(endedMs).i64(deadlineMs);
        return (children == null ? out : encode(children, out)).toArray();
    }

    static StoredStep decode(Id id, byte[] row) {
        Decoder in = new Decoder(row);
        return new StoredStep(
                id,
                in.i32(),
                in.constant(STATES),
                decodeValue(in),
                in.i64(),
                in.i64(),
                in.i64(),
                id.kind() == Kind.CHILDREN ? decodeCounts(in) : null);
    }

    static Encoder encode(StepValue value, Encoder out) {
        return out.longText(value.content()).flag(value.text());
    }

    static StepValue decodeValue(Decoder in) {
        return new StepValue(in.longText(), in.flag());
    }

    static Encoder encode(BatchResult counts, Encoder out) {
        return out.text(counts.batch())
                .i64(counts.completed())
                .i64(counts.dead())
                .i64(counts.cancelled());
    }

    static BatchResult decodeCounts(Decoder in) {
        return new BatchResult(in.text(), in.i64(), in.i64(), in.i64());
    }
}
