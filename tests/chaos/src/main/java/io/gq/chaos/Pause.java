package io.gq.chaos;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Lets time pass: what a fault holds is held by the clock. */
final class Pause {

    private static final Duration POLL = Duration.ofMillis(200);

    private Pause() {}

    /** Polls a condition, and returns whether it came true within the timeout. */
    static boolean until(Duration timeout, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            of(POLL);
        }
        return true;
    }

    /** @throws IllegalStateException where the thread is interrupted: the run is over */
    static void of(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
