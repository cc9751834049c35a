package io.gq.chaos;

import java.time.Duration;

/**
 * What became of one step of the schedule.
 *
 * @param at when it was done, from the beginning of the schedule
 * @param held how long until it was healed
 * @param detail what was done to whom, or why nothing was
 */
record Injection(FaultKind kind, Result result, Duration at, Duration held, String detail) {

    enum Result {
        INJECTED,
        /** The attempt failed, or there was no time for it. */
        NOT_RUN,
        /** This machine cannot inject the fault. */
        UNAVAILABLE
    }

    boolean injected() {
        return result == Result.INJECTED;
    }
}
