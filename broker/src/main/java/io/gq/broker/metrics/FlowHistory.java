package io.gq.broker.metrics;

import io.gq.core.activity.FlowSample;
import io.gq.core.activity.QueueWork;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps 15 minutes of the rates and backlogs of topics, queues, groups and routes, so that the console's charts open filled. Rates are
 * computed per partition, because leadership moves between brokers. Thread-safe.
 */
public final class FlowHistory {

    /** With a sample that differs in every interval, this many take about 25 MB, or twice that if they are queues. */
    static final int SUBJECTS_MAX = 5_000;

    private static final long INTERVAL_MS = FlowSample.INTERVAL.toMillis();
    private static final long KEPT_MS = Duration.ofMinutes(15).toMillis();

    /** @param id differs after the subject has been deleted and created again, if the subject has one */
    public record Key(FlowSample.Subject subject, String id) {}

    /** @param in counts the records that have arrived, and {@code out} those that have left */
    public record Counts(long in, long out, QueueWork work) {

        public Counts(long in, long out) {
            this(in, out, QueueWork.NONE);
        }
    }

    /**
     * @param partitions how many the subject has on all brokers
     * @param counts of those that this broker accounts for, by any stable name
     */
    public record Reading(Key key, int partitions, Map<?, Counts> counts) {}

    /** Equal samples from {@code first.timeMs()} to {@code lastMs}, so that an idle subject costs one. */
    private record Run(FlowSample first, long lastMs) {}

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final List<Supplier<Stream<Reading>>> sources = new CopyOnWriteArrayList<>();
    private final Map<Key, Deque<Run>> runs = new HashMap<>();
    private Map<Key, Reading> previous = Map.of();
    private volatile long previousMs;
    private long previousNs;

    public FlowHistory(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    public void add(Supplier<Stream<Reading>> source) {
        sources.add(source);
    }

    /** Whether an interval has begun since the last sample. Does not wait for a sample that is being taken. */
    public boolean due() {
        return clock.millis() / INTERVAL_MS * INTERVAL_MS != previousMs;
    }

    /** Takes a sample if one is due. */
    public synchronized void tick() {
        long timeMs = clock.millis() / INTERVAL_MS * INTERVAL_MS;
        if (timeMs == previousMs) {
            return;
        }
        runs.values().forEach(all -> all.removeIf(run -> run.lastMs() < timeMs - KEPT_MS || run.lastMs() >= timeMs));
        runs.values().removeIf(Deque::isEmpty);
        long nowNs = nanoTime.getAsLong();
        double seconds = Math.max(1, nowNs - previousNs) / 1e9;
        Map<Key, Reading> current = new HashMap<>();
        sources.stream().flatMap(Supplier::get).forEach(reading -> current.put(reading.key(), reading));
        current.forEach((key, reading) -> {
            Reading before = previous.get(key);
            if (before != null && (runs.containsKey(key) || runs.size() < SUBJECTS_MAX)) {
                append(
                        runs.computeIfAbsent(key, unused -> new ArrayDeque<>(1)),
                        sample(timeMs, seconds, before, reading));
            }
        });
        previous = current;
        previousMs = timeMs;
        previousNs = nowNs;
    }

    private static FlowSample sample(long timeMs, double seconds, Reading before, Reading now) {
        FlowSample sum = new FlowSample(timeMs, 0, 0, 0, 0, now.partitions());
        for (Map.Entry<?, Counts> partition : now.counts().entrySet()) {
            Counts earlier = before.counts().get(partition.getKey());
            Counts counts = partition.getValue();
            if (earlier != null) {
                // A purge or an offset reset can lower a count.
                sum = sum.plus(new FlowSample(
                        timeMs,
                        Math.max(0, counts.in() - earlier.in()) / seconds,
                        Math.max(0, counts.out() - earlier.out()) / seconds,
                        Math.max(0, counts.in() - counts.out()),
                        1,
                        now.partitions(),
                        counts.work().perSecondSince(earlier.work(), seconds)));
            }
        }
        return sum;
    }

    private static void append(Deque<Run> all, FlowSample sample) {
        Run last = all.peekLast();
        boolean continues = last != null
                && last.lastMs() == sample.timeMs() - INTERVAL_MS
                && last.first().at(sample.timeMs()).equals(sample);
        all.add(new Run(continues ? all.removeLast().first() : sample, sample.timeMs()));
    }

    /** Oldest first. */
    public synchronized List<FlowSample> samples(Key key) {
        List<FlowSample> samples = new ArrayList<>();
        for (Run run : runs.getOrDefault(key, new ArrayDeque<>())) {
            for (long timeMs = Math.max(run.first().timeMs(), previousMs - KEPT_MS);
                    timeMs <= run.lastMs();
                    timeMs += INTERVAL_MS) {
                samples.add(run.first().at(timeMs));
            }
        }
        return samples;
    }
}
