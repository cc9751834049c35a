package io.gq.simulation.world;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What happened in a run: a digest of its history, the rare states that it reached, and optionally a line for each event. */
public final class Trace {

    private final Timeline timeline;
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
        if (out != null) {
            out.printf(Locale.ROOT, "%11.6f  %-10s %s%n", timeline.nowNanos() / 1e9, source, event.get());
        }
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
