package io.gq.chaos.workload;

import io.gq.client.GqException;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** The threads of a workload, and the failures that no fault excuses. */
final class Workers implements AutoCloseable {

    /** How long a healthy cluster may take for each step at the end of a run. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    static final Duration POLL = Duration.ofMillis(200);

    private static final int ERRORS_REPORTED = 5;

    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> errors = ConcurrentHashMap.newKeySet();
    private volatile boolean running = true;

    /** Runs a task that returns once {@link #running} is false. */
    void spawn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((ended, failure) -> error(name + " exited with " + failure));
        threads.add(thread);
        thread.start();
    }

    /** Repeats a step, which receives its number, at the load's pace. A step that fails is not retried. */
    void repeat(String name, Pace pace, Duration interval, LongConsumer step) {
        spawn(name, () -> {
            for (long number = 0; running; number++) {
                long startNs = System.nanoTime();
                try {
                    step.accept(number);
                } catch (GqException e) {
                    if (!e.retriable() && !e.outcomeUnknown()) {
                        error(name + ": " + e);
                    }
                }
                var unused = pace.next(startNs, interval.toNanos());
            }
        });
    }

    boolean running() {
        return running;
    }

    void error(String what) {
        errors.add(what);
    }

    void stop() {
        running = false;
    }

    /** Stops the threads and waits for them, because one that still runs could change the topics during the final read. */
    void join() {
        stop();
        if (!await(() -> threads.stream().noneMatch(Thread::isAlive))) {
            throw new IllegalStateException("Clients still run after " + PATIENCE.toSeconds() + " s: "
                    + threads.stream().filter(Thread::isAlive).toList());
        }
    }

    /** A client that failed may have left a gap in the history, so its errors make the run inconclusive. */
    CheckResult doubts() {
        return new CheckResult(
                Map.of(), List.of(), errors.stream().limit(ERRORS_REPORTED).toList());
    }

    @Override
    public void close() {
        stop();
        threads.forEach(Thread::interrupt);
    }

    /** Returns whether the condition came true within {@link #PATIENCE}. */
    static boolean await(BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            pause(POLL);
        }
        return true;
    }

    static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }
}
