package io.gq.simulation.world;

import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What happened in a run: a digest of its history, the rare states that it reached, and optionally a line for each event. */
public final class Trace {

    private static final int RECENT_LINES = 5_000;
    private static final int REPETITION_DISTANCE_MAX = 8;
    private static final Pattern LAST_INDEX = Pattern.compile("(i:\\d+\\)|index \\d+)$");

    /** Its text is built only if it is shown. */
    private record Line(long nanos, String source, Supplier<String> event) {

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%11.6f  %-10s %s", nanos / 1e9, source, event.get());
        }
    }

    private final Timeline timeline;
    private final Deque<Line> recent = new ArrayDeque<>();
    private final @Nullable PrintStream out;
    private final Map<String, Long> reached = new HashMap<>();
    private long digest;

    Trace(Timeline timeline, @Nullable PrintStream out) {
        this.timeline = timeline;
        this.out = out;
    }

    public void note(String source, String event) {
        mix(source.hashCode());
        mix(event.hashCode());
        print(source, () -> event);
    }

    /** Adds a value and the current time to the digest. */
    public void mix(long value) {
        digest = (Long.rotateLeft(digest, 23) ^ value) * 0x9E3779B97F4A7C15L + timeline.nowNanos();
    }

    /** Adds a line that is no part of the digest. */
    public void print(String source, Supplier<String> event) {
        Line line = new Line(timeline.nowNanos(), source, event);
        if (out != null) {
            out.println(line);
        }
        if (recent.size() == RECENT_LINES) {
            recent.remove();
        }
        recent.add(line);
    }

    /** A line that repeats a recent one, except for a client's index, is only counted, so that retries and load do not hide the cause. The count names the last such line of a client. */
    public List<String> recentLines(Predicate<String> relevant) {
        List<String> lines = new ArrayList<>();
        Deque<String> shown = new ArrayDeque<>();
        int repeated = 0;
        String lastOfClients = "";
        for (Line line : recent) {
            String text = line.toString();
            if (!relevant.test(text)) {
                continue;
            }
            String content = line.source().equals("client")
                    ? LAST_INDEX.matcher(line.event().get()).replaceFirst("")
                    : line.source() + line.event().get();
            if (shown.contains(content)) {
                repeated++;
                lastOfClients = line.source().equals("client")
                        ? ", up to: " + line.event().get()
                        : lastOfClients;
                continue;
            }
            if (shown.size() == REPETITION_DISTANCE_MAX) {
                shown.remove();
            }
            shown.add(content);
            if (repeated > 0) {
                lines.add(" ".repeat(13) + "... " + repeated + " similar" + lastOfClients);
                repeated = 0;
                lastOfClients = "";
            }
            lines.add(text);
        }
        return lines;
    }

    public void reached(String state) {
        reached.merge(state, 1L, Long::sum);
    }

    public Map<String, Long> reached() {
        return Map.copyOf(reached);
    }

    public long digest() {
        return digest;
    }
}
