package io.gq.core.queue;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a job's handler has done or waits for. Its kind and name identify it within the job, so a signal never stands in for a step.
 * Times are wall times, and 0 if they do not apply.
 *
 * @param untilMs approximately when a sleep or the wait for a signal ends, while it is waiting
 * @param children the batch of a {@link Kind#CHILDREN} step, whose counts are 0 until the step has completed; otherwise null
 */
public record JobStep(
        Kind kind,
        String name,
        State state,
        StepValue value,
        long startedMs,
        long endedMs,
        long untilMs,
        @Nullable BatchResult children) {

    /** Stored by ordinal: add constants only at the end. */
    public enum Kind {
        /** The value of a function. The first one that is stored is final. */
        STEP,
        /** A value that each save replaces, such as the cursor of a loop. */
        CHECKPOINT,
        SLEEP,
        SIGNAL,
        CHILDREN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Stored by ordinal: add constants only at the end. */
    public enum State {
        /** The handler is still enqueuing the children. */
        STARTING,
        WAITING,
        COMPLETED,
        /** No signal arrived in time. */
        TIMED_OUT
    }

    public boolean hasEnded() {
        return state == State.COMPLETED || state == State.TIMED_OUT;
    }

    /** Returns a phrase such as {@code signal 'approval'}. */
    public String describe() {
        return kind.label() + " '" + name + "'";
    }
}
