package io.gq.client.queue;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Delays a worker's next steps until the jobs in the current requests have reached theirs. The first of those jobs to continue would
 * otherwise send a request alone, and the others would wait for it: twice the Raft entries, and two round trips per step.
 *
 * <p>The delay ends one round trip after the last response at the latest. Except for {@link #awaits}, it is used on the client's loop.
 *
 * @param <J> identifies a job
 */
final class StepLinger<J> {

    /** Limits how long a broker that does not respond delays the steps for the others. */
    static final Duration MAX = Duration.ofMillis(100);

    private final Scheduler loop;
    private final LongSupplier nanoTime;
    private final Runnable onTimeout;
    private final Set<J> awaited = ConcurrentHashMap.newKeySet();
    private Scheduler.Cancellable timer = () -> {};
    private long startedAt;

    StepLinger(Scheduler loop, LongSupplier nanoTime, Runnable onTimeout) {
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.onTimeout = onTimeout;
    }

    boolean isActive() {
        return !awaited.isEmpty();
    }

    boolean awaits(J job) {
        return awaited.contains(job);
    }

    /** The job's step is being sent, and its next one is expected right after the response. */
    void add(J job) {
        if (!isActive()) {
            startedAt = nanoTime.getAsLong();
            endAfter(MAX);
        }
        awaited.add(job);
    }

    /** The job has reached its next step, or will have none soon. */
    void remove(J job) {
        if (awaited.remove(job) && !isActive()) {
            timer.cancel();
        }
    }

    /** No request is in flight any longer. */
    void responded() {
        Duration roundTrip = Duration.ofNanos(nanoTime.getAsLong() - startedAt);
        if (isActive() && roundTrip.multipliedBy(2).compareTo(MAX) < 0) {
            endAfter(roundTrip);
        }
    }

    private void endAfter(Duration delay) {
        timer.cancel();
        timer = loop.after(delay, () -> {
            awaited.clear();
            onTimeout.run();
        });
    }
}
