package io.gq.cli.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** What the drill does to a broker. */
public enum Fault {
    /** SIGKILL. */
    KILL("killed"),
    /** SIGTERM: it hands its leaders over and ends. */
    STOP("stopped"),
    /** SIGSTOP, and SIGCONT after a while: no connection breaks. */
    PAUSE("paused");

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
    private static final long EXIT_POLL_NS = Duration.ofMillis(1).toNanos();

    private final String done;

    Fault(String done) {
        this.done = done;
    }

    /** As options and reports name it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What became of the broker, in a word. */
    String done() {
        return done;
    }

    /** Begins it; returns once the broker acknowledges nothing more, because it has ended or stands still. */
    void begin(ProcessHandle broker) throws DrillFailure {
        switch (this) {
            case KILL -> {
                broker.destroyForcibly();
                awaitExit(broker, Fault::runs);
            }
            case STOP -> {
                broker.destroy();
                awaitExit(broker, Fault::runs);
            }
            case PAUSE -> signal(broker, "STOP");
        }
    }

    /**
     * Waits until it is over: a broker was paused for so long and runs on; one that has ended stays so.
     *
     * @param pause of a paused broker
     */
    void end(ProcessHandle broker, Duration pause) throws DrillFailure {
        switch (this) {
            case KILL, STOP -> awaitExit(broker, ProcessHandle::isAlive);
            case PAUSE -> {
                try {
                    TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    signal(broker, "CONT");
                }
            }
        }
    }

    /** Whether the broker has to be started again afterwards. */
    boolean ends() {
        return this != PAUSE;
    }

    /** A process that has ended is alive until its parent reaps it, which can take longer than a failover. It has no executable meanwhile. */
    static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    /** Not by {@link ProcessHandle#onExit}, which looks at a process that is no child only every 300 ms. */
    private void awaitExit(ProcessHandle broker, Predicate<ProcessHandle> present) throws DrillFailure {
        long deadline = System.nanoTime() + EXIT_TIMEOUT.toNanos();
        while (present.test(broker)) {
            if (System.nanoTime() - deadline > 0) {
                throw new DrillFailure("broker process " + broker.pid() + " is still running " + EXIT_TIMEOUT
                        + " after it was " + done);
            }
            LockSupport.parkNanos(EXIT_POLL_NS);
        }
    }

    private static void signal(ProcessHandle broker, String name) throws DrillFailure {
        List<String> command = List.of("kill", "-" + name, Long.toString(broker.pid()));
        try {
            int status = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new DrillFailure(command + " failed with exit code " + status);
            }
        } catch (IOException e) {
            throw new DrillFailure(command + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillFailure("interrupted");
        }
    }
}
