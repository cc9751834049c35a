package io.gq.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The broker's metric names as Prometheus sees them. They are read from the source because many meters are registered on first use. */
final class MetricSurface {

    /** {@code BrokerMetrics.total} reads a metric instead of registering one. */
    private static final Pattern REGISTRATION =
            Pattern.compile("(counters?|timer|)(?<!total)\\(\\s*\"(gq_[a-z0-9_]+)\"");

    private MetricSurface() {}

    static NavigableSet<String> list() throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Code.ROOT.resolve("broker/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                REGISTRATION
                        .matcher(Files.readString(file))
                        .results()
                        .map(MetricSurface::exportedName)
                        .forEach(names::add);
            }
        }
        return names;
    }

    private static String exportedName(MatchResult registration) {
        String name = registration.group(2);
        return switch (registration.group(1)) {
            case "counter", "counters" -> name + "_total";
            case "timer" -> name + "_seconds";
            default -> name;
        };
    }
}
