package io.gq.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Takes the brokers' log into a run's trace. Each kind of message counts as a reached state. A message that reports a programming error
 * fails the run, because a broker catches most of those and carries on.
 */
final class BrokerLogs extends TurboFilter implements AutoCloseable {

    private static final Pattern DEFECT = Pattern.compile(
            "(NullPointer|IllegalState|IllegalArgument|IndexOutOfBounds|NoSuchElement|ClassCast|ConcurrentModification|Arithmetic"
                    + "|UnsupportedOperation|BufferUnderflow|BufferOverflow)Exception|AssertionError|StackOverflowError|OutOfMemoryError");

    /**
     * Ratis has no other exception for a group that is closing, or that cannot store its vote and is about to. With the last one it rejects a
     * new leader's snapshot notice until the copy from the former leader has been broken off.
     */
    private static final Pattern EXPECTED =
            Pattern.compile("IllegalStateException: (the Raft log is closed|the group is closing"
                    + "|\\S+ cannot store its vote|inProgressInstallSnapshotRequest: \\d+ is not eligible)");

    private static final Pattern FIELDS = Pattern.compile(" \\w+=.*");

    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Map<String, String> states = new HashMap<>();
    private final World world;

    BrokerLogs(World world) {
        this.world = world;
        logging.addTurboFilter(this);
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (format != null && isRecorded(logger, level)) {
            world.current()
                    .filter(SimulatedProcess::alive)
                    .ifPresent(process -> record(process.name(), logger, level, format, arguments, thrown));
        }
        return FilterReply.DENY;
    }

    /** Ratis logs every setting and every vote request as information. */
    private static boolean isRecorded(Logger logger, Level level) {
        return level.isGreaterOrEqual(logger.getName().startsWith("io.gq.") ? Level.INFO : Level.WARN);
    }

    private void record(
            String source,
            Logger logger,
            Level level,
            String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        Throwable cause = thrown != null ? thrown : MessageFormatter.getThrowableCandidate(arguments);
        Supplier<String> line = () -> level + " "
                + MessageFormatter.arrayFormat(format, arguments).getMessage() + (cause == null ? "" : ": " + cause);
        // Ratis builds some of its formats from names and numbers.
        String state = format.contains("@group-") || format.startsWith("{}")
                ? "log: a warning of " + logger.getName()
                : states.computeIfAbsent(
                        format, unused -> "log: " + FIELDS.matcher(format).replaceFirst(""));
        world.trace().mix(state.hashCode());
        world.trace().print(source, line);
        world.trace().reached(state);
        if (level.isGreaterOrEqual(Level.WARN)
                && DEFECT.matcher(line.get()).find()
                && !EXPECTED.matcher(line.get()).find()) {
            world.fail(new AssertionError(source + " logged a defect: " + line.get(), cause));
        }
    }

    @Override
    public void close() {
        logging.getTurboFilterList().remove(this);
    }
}
