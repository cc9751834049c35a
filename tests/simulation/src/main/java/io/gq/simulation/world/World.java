package io.gq.simulation.world;

import io.gq.testing.ManualClock;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One run's time, randomness and processes. Nothing in the simulation is thread-safe, because only one thread runs at a time. */
public final class World {

    private static final long START_MS = ManualClock.START.toEpochMilli();

    /** Far more than a healthy run needs; a loop without backoff would otherwise take hours of real time. */
    private static final long EVENTS_MAX = 30_000_000;

    private final Timeline timeline = new Timeline();
    private final Carriers carriers = new Carriers(Duration.ofSeconds(30), Carrier::new, this::step);
    private final Locks locks = new Locks(this);
    private final Set<SimulatedProcess> processes = new LinkedHashSet<>();
    private final Deque<Thread> unwinding = new ArrayDeque<>();
    private final SplittableRandom random;
    private final Trace trace;
    private @Nullable SimulatedProcess current;
    private @Nullable Throwable failure;
    private boolean ending;

    /** @param out receives a line for each event */
    public World(long seed, @Nullable PrintStream out) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(timeline, out);
    }

    /** The run that the calling thread belongs to, if any. */
    public static @Nullable World ofThread() {
        return Thread.currentThread() instanceof Carrier carrier ? carrier.world() : null;
    }

    /** Runs until the script returns or something fails, and returns the first failure. Throws {@link Stuck} if a task hangs. */
    public Optional<Throwable> run(Consumer<SimulatedProcess> script) {
        SimulatedProcess director = start("run");
        director.execute(() -> {
            script.accept(director);
            ending = true;
        });
        carriers.run();
        return Optional.ofNullable(failure);
    }

    public SimulatedProcess start(String name) {
        SimulatedProcess process = new SimulatedProcess(this, name);
        processes.add(process);
        process.onExit(() -> processes.remove(process));
        return process;
    }

    /** Ends the run after the current event. */
    public void fail(Throwable cause) {
        if (!ending) {
            trace.print(current().map(SimulatedProcess::name).orElse("run"), () -> "FAILED: " + cause);
            failure = cause;
            ending = true;
        }
    }

    public RandomGenerator random() {
        return random;
    }

    /** Mostly far below the bound and sometimes near it, as real latencies are. */
    public long latencyNanos(long bound) {
        long bits = random.nextLong(); // one draw and no division, because nearly every event needs a latency
        long uniform = Math.multiplyHigh(bits >>> 1, 2 * bound);
        return 1 + (uniform >> (((bits & 0xFFFF) * 6) >> 16));
    }

    public Timeline timeline() {
        return timeline;
    }

    public Locks locks() {
        return locks;
    }

    public Trace trace() {
        return trace;
    }

    public long nowNanos() {
        return timeline.nowNanos();
    }

    /** The true wall time. */
    public long wallMs() {
        return START_MS + nowNanos() / 1_000_000;
    }

    public long events() {
        return carriers.steps();
    }

    /** The process whose task is running. */
    public Optional<SimulatedProcess> current() {
        return Optional.ofNullable(current);
    }

    /** Reads the state of other processes. Until it returns, no lock makes the caller wait. */
    public <T> T observe(Supplier<T> question) {
        SimulatedProcess caller = current;
        current = null;
        try {
            return question.get();
        } finally {
            current = caller;
        }
    }

    /** As {@link #current()}, for the callers that cannot afford an allocation. */
    @Nullable
    SimulatedProcess running() {
        return current;
    }

    void current(@Nullable SimulatedProcess process) {
        current = process;
    }

    Carriers carriers() {
        return carriers;
    }

    /** Resumes the blocked task of a killed process, so that its thread is freed. */
    void unwind(Thread blocked) {
        unwinding.add(blocked);
    }

    private boolean step() {
        SimulatedProcess last = current;
        current = null;
        try {
            if (last != null && !ending) {
                last.checkInvariant();
            }
            if (!unwinding.isEmpty()) {
                carriers.resume(unwinding.remove());
            } else if (ending) {
                List.copyOf(processes).forEach(SimulatedProcess::kill);
                return !unwinding.isEmpty();
            } else if (events() > EVENTS_MAX) {
                throw new AssertionError("The run exceeded " + EVENTS_MAX + " events.");
            } else {
                timeline.step();
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        return true;
    }

    private final class Carrier extends Thread {

        Carrier(Runnable task) {
            super(task, "simulation");
        }

        World world() {
            return World.this;
        }
    }
}
