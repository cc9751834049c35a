package io.gq.simulation;

import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How one seed's run ended.
 *
 * @param lastEvents the lines of the trace that led to the failure
 */
record Result(
        long seed,
        Optional<Throwable> failure,
        List<String> lastEvents,
        long digest,
        Duration simulated,
        long events,
        Map<String, Long> reached) {

    private static final int LAST_EVENTS = 40;
    private static final Pattern GROUP = Pattern.compile("group[ =]([0-9a-f-]{36})");

    /** @param trace receives a line for each event */
    static Result of(long seed, Consumer<SimulatedProcess> script, @Nullable PrintStream trace) {
        World world = new World(seed, trace);
        BrokerLogs logs = new BrokerLogs(world);
        try (logs) {
            Optional<Throwable> failure = world.run(script);
            return new Result(
                    seed,
                    failure,
                    failure.map(cause -> lastEvents(world, cause)).orElse(List.of()),
                    world.trace().digest(),
                    Duration.ofNanos(world.nowNanos()),
                    world.events(),
                    world.trace().reached());
        }
    }

    /** If the failure names a group, the other groups are left out. */
    private static List<String> lastEvents(World world, Throwable failure) {
        Matcher group = GROUP.matcher(String.valueOf(failure.getMessage()));
        String subject = group.find() ? group.group(1) : "";
        String ratisName = subject.substring(subject.lastIndexOf('-') + 1).toUpperCase(Locale.ROOT);
        List<String> lines = world
                .trace()
                .recentLines(line -> line.contains(subject) || line.contains(ratisName) || line.contains(" FAULT "))
                .stream()
                .map(line -> subject.isEmpty()
                        ? line
                        : line.replace(" group=" + subject, "").replace("@group-" + ratisName, ""))
                .toList();
        return lines.subList(Math.max(0, lines.size() - LAST_EVENTS), lines.size());
    }
}
