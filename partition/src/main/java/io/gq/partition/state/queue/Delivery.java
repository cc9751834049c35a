package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A queue's row for one record.
 *
 * <pre>
 *   (backlog) --enter--> READY --lease--> LEASED --acknowledge--> COMPLETED
 *                          ^                |  \--last failure--> DEAD --copied--> BURIED --discard--> CANCELLED
 *                          \-- WAITING <--failure, or a wait for a step
 *   READY, WAITING --expired--> DEAD         READY, WAITING, LEASED --cancel--> CANCELLED
 * </pre>
 *
 * Only jobs keep a row once they have ended.
 *
 * @param timeMs for READY and WAITING the log time from which it may be leased; for an ended record the wall time of its end
 * @param attempts failed attempts
 * @param suspicion raised when its lease expires; from {@link #SUSPECT} on it is isolated from other suspects
 * @param history how many {@link Attempt} rows were ever written for it
 * @param letter the dead letter of a BURIED job, until retention deletes it
 * @param enqueuedMs the wall time at which it was entered; stored only if the mark is {@linkplain Mark#timed timed}, and otherwise 0
 * @param startedMs likewise, the wall time of its last lease
 * @param steps the number under which {@link StepRows} stores the job's steps, or {@link #NO_STEPS}
 */
public record Delivery(
        State state,
        long timeMs,
        int attempts,
        int suspicion,
        int history,
        Mark mark,
        @Nullable LetterId letter,
        long enqueuedMs,
        long startedMs,
        long steps) {

    public static final int SUSPECT = 2;

    static final long NO_STEPS = -1;

    /** Shares its byte with the suspicion, so that other rows keep their format. */
    private static final int HAS_STEPS = 0x80;

    /** Stored by ordinal: add constants only at the end. */
    public enum State {
        READY,
        WAITING,
        LEASED,
        DEAD,
        COMPLETED,
        BURIED,
        CANCELLED;

        public static final List<State> ALL = List.of(values());
        public static final List<State> OPEN = List.of(READY, WAITING, LEASED, DEAD);
        public static final List<State> ACTIVE = List.of(READY, WAITING, LEASED);
        public static final List<State> UNLEASED = List.of(READY, WAITING);
        public static final List<State> ENDED = List.of(COMPLETED, BURIED, CANCELLED);

        public Job.State ofJob() {
            return switch (this) {
                case READY -> Job.State.PENDING;
                case WAITING -> Job.State.SCHEDULED;
                case LEASED -> Job.State.IN_FLIGHT;
                case DEAD, BURIED -> Job.State.DEAD;
                case COMPLETED -> Job.State.COMPLETED;
                case CANCELLED -> Job.State.CANCELLED;
            };
        }
    }

    public Delivery(
            State state, long timeMs, int attempts, int suspicion, int history, Mark mark, @Nullable LetterId letter) {
        this(state, timeMs, attempts, suspicion, history, mark, letter, 0, 0, NO_STEPS);
    }

    /** A record without any history. */
    public static Delivery of(State state, Mark mark) {
        return new Delivery(state, 0, 0, 0, 0, mark, null);
    }

    public boolean isSuspect() {
        return suspicion >= SUSPECT;
    }

    public boolean hasSteps() {
        return steps != NO_STEPS;
    }

    Delivery withSteps(long number) {
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, letter, enqueuedMs, startedMs, number);
    }

    Delivery withoutFailures() {
        return new Delivery(state, timeMs, 0, suspicion, history, mark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery in(State newState, long newTimeMs) {
        return new Delivery(
                newState, newTimeMs, attempts, suspicion, history, mark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery enqueuedAt(long wallMs) {
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, letter, wallMs, startedMs, steps);
    }

    Delivery leasedAt(long wallMs) {
        return new Delivery(State.LEASED, 0, attempts, suspicion, history, mark, letter, enqueuedMs, wallMs, steps);
    }

    Delivery failed() {
        return new Delivery(
                state, timeMs, attempts + 1, suspicion, history, mark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery withSuspicion(int level) {
        return new Delivery(
                state, timeMs, attempts, Math.min(SUSPECT, level), history, mark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery withHistory(int count) {
        return new Delivery(state, timeMs, attempts, suspicion, count, mark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery withMark(Mark newMark) {
        return new Delivery(state, timeMs, attempts, suspicion, history, newMark, letter, enqueuedMs, startedMs, steps);
    }

    Delivery withLetter(@Nullable LetterId newLetter) {
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, newLetter, enqueuedMs, startedMs, steps);
    }

    /** The state is part of the row's key. */
    byte[] encode() {
        Encoder out = mark.encode(new Encoder()
                .i64(timeMs)
                .i32(attempts)
                .u8(suspicion | (hasSteps() ? HAS_STEPS : 0))
                .i32(history));
        if (mark.timed()) {
            out.i64(enqueuedMs).i64(startedMs);
        }
        if (hasSteps()) {
            out.i64(steps);
        }
        return (letter == null ? out : out.letter(letter)).toArray();
    }

    static Delivery decode(State state, byte[] row) {
        Decoder in = new Decoder(row);
        long timeMs = in.i64();
        int attempts = in.i32();
        int flags = in.u8();
        int history = in.i32();
        Mark mark = Mark.decode(in);
        long enqueuedMs = mark.timed() ? in.i64() : 0;
        long startedMs = mark.timed() ? in.i64() : 0;
        long steps = (flags & HAS_STEPS) != 0 ? in.i64() : NO_STEPS;
        LetterId letter = in.hasRemaining() ? in.letter() : null;
        return new Delivery(
                state, timeMs, attempts, flags & ~HAS_STEPS, history, mark, letter, enqueuedMs, startedMs, steps);
    }
}
