package io.gq.simulation;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Adds up the runs of one invocation. Thread-safe. */
final class Summary {

    private final Map<String, Integer> seedsByState = new TreeMap<>();
    private final List<Long> failed = new ArrayList<>();
    private Duration simulated = Duration.ZERO;
    private int runs;
    private final long beginNanos = System.nanoTime();

    synchronized void add(Result result) {
        runs++;
        simulated = simulated.plus(result.simulated());
        result.failure().ifPresent(failure -> failed.add(result.seed()));
        result.reached().keySet().forEach(state -> seedsByState.merge(state, 1, Integer::sum));
    }

    synchronized void addStuck(long seed) {
        runs++;
        failed.add(seed);
    }

    synchronized boolean isEmpty() {
        return runs == 0;
    }

    Duration real() {
        return Duration.ofNanos(System.nanoTime() - beginNanos);
    }

    synchronized boolean passed() {
        return failed.isEmpty();
    }

    /** The rarest states come first. */
    private void printStates(PrintStream out) {
        out.println("seeds  reached this state");
        seedsByState.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(state -> out.printf(Locale.ROOT, "%5d  %s%n", state.getValue(), state.getKey()));
    }

    synchronized void print(PrintStream out, boolean withStates) {
        if (withStates) {
            printStates(out);
        }
        Duration real = real();
        out.printf(
                Locale.ROOT,
                "%d %s, %d failed%s; %d simulated s in %.1f s, %.0f per second%n",
                runs,
                runs == 1 ? "seed" : "seeds",
                failed.size(),
                failed.isEmpty() ? "" : " " + failed,
                simulated.toSeconds(),
                real.toMillis() / 1e3,
                (double) simulated.toNanos() / real.toNanos());
    }
}
