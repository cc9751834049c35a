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
 *                          \-- WAITING <--failure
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
        long startedMs) {

    public static final int SUSPECT = 2;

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
        this(state, timeMs, attempts, suspicion, history, mark, letter, 0, 0);
    }

    /** A record without any history. */
    public static Delivery of(State state, Mark mark) {
        return new Delivery(state, 0, 0, 0, 0, mark, null);
    }

    public boolean isSuspect() {
        return suspicion >= SUSPECT;
    }

    Delivery in(State newState, long newTimeMs) {
        return new Delivery(newState, newTimeMs, attempts, suspicion, history, mark, letter, enqueuedMs, startedMs);
    }

    Delivery enqueuedAt(long wallMs) {
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, letter, wallMs, startedMs);
    }

    Delivery leasedAt(long wallMs) {
        return new Delivery(State.LEASED, 0, attempts, suspicion, history, mark, letter, enqueuedMs, wallMs);
    }

    Delivery failed() {
        return new Delivery(state, timeMs, attempts + 1, suspicion, history, mark, letter, enqueuedMs, startedMs);
    }

    Delivery withSuspicion(int level) {
        return new Delivery(
                state, timeMs, attempts, Math.min(SUSPECT, level), history, mark, letter, enqueuedMs, startedMs);
    }

    Delivery withHistory(int count) {
        return new Delivery(state, timeMs, attempts, suspicion, count, mark, letter, enqueuedMs, startedMs);
    }

    Delivery withMark(Mark newMark) {
        return new Delivery(state, timeMs, attempts, suspicion, history, newMark, letter, enqueuedMs, startedMs);
    }

    Delivery withLetter(@Nullable LetterId newLetter) {
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, newLetter, enqueuedMs, startedMs);
    }

    /** The state is part of the row's key. */
    byte[] encode() {
        Encoder out = mark.encode(
                new Encoder().i64(timeMs).i32(attempts).u8(suspicion).i32(history));
        if (mark.timed()) {
            out.i64(enqueuedMs).i64(startedMs);
        }
        return (letter == null ? out : out.letter(letter)).toArray();
    }

    static Delivery decode(State state, byte[] row) {
        Decoder in = new Decoder(row);
        long timeMs = in.i64();
        int attempts = in.i32();
        int suspicion = in.u8();
        int history = in.i32();
        Mark mark = Mark.decode(in);
        long enqueuedMs = mark.timed() ? in.i64() : 0;
        long startedMs = mark.timed() ? in.i64() : 0;
        LetterId letter = in.hasRemaining() ? in.letter() : null;
        return new Delivery(state, timeMs, attempts, suspicion, history, mark, letter, enqueuedMs, startedMs);
    }
}
