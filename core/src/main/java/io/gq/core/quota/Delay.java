package io.gq.core.quota;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The time for which quotas hold a request back. It shrinks as time passes, and follows changes of the quota. Thread-safe. */
@FunctionalInterface
public interface Delay {
    Delay NONE = () -> 0;

    /** A waiting request notices a changed quota within this time. */
    Duration RECHECK_INTERVAL = Duration.ofMillis(500);

    /** Returns 0 if the request may proceed. */
    long remainingNanos();

    /** Returns the remaining time, rounded up. */
    default int remainingMs() {
        return (int) Math.min(Integer.MAX_VALUE, Math.ceil(remainingNanos() / 1e6));
    }

    /** Returns a delay that ends when both have ended. */
    default Delay and(Delay other) {
        return equals(NONE)
                ? other
                : other.equals(NONE) ? this : () -> Math.max(remainingNanos(), other.remainingNanos());
    }

    /** Returns a delay that also ends when the condition holds, such as when the client has gone. */
    default Delay unless(BooleanSupplier condition) {
        return equals(NONE) ? this : () -> condition.getAsBoolean() ? 0 : remainingNanos();
    }

    /** Runs the task when the delay has ended, on the calling thread if it already has. */
    default void then(Scheduler scheduler, Runnable task) {
        long nanos = remainingNanos();
        if (nanos == 0) {
            task.run();
        } else {
            scheduler.after(Duration.ofNanos(Math.min(nanos, RECHECK_INTERVAL.toNanos())), () -> then(scheduler, task));
        }
    }
}
