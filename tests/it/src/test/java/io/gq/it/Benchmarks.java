package io.gq.it;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Measures two things in alternation, because the machine's speed varies more than they differ. */
public final class Benchmarks {

    private static final int PAIRS = Integer.getInteger("pairs", 5);

    /** The options of {@code bin/launch.sh}, in place of those that make a test's brokers start quickly. */
    private static final List<String> PRODUCTION_JVM = List.of(
            "-Xms1g",
            "-Xmx1g",
            "-XX:-UseSerialGC",
            "-XX:+UseG1GC",
            "-XX:G1HeapRegionSize=4m",
            "-XX:ThreadPriorityPolicy=1",
            "-XX:+UseTransparentHugePages",
            "-XX:TieredStopAtLevel=4",
            "-XX:CompileThresholdScaling=1",
            "-XX:MaxInlineLevel=7",
            "-XX:FreqInlineSize=150",
            "-XX:InlineSmallCode=1000",
            "-XX:LoopOptsCount=5");

    private Benchmarks() {}

    /** Starts the brokers as they would run in production. */
    public static void start(ClusterFixture cluster) {
        for (FixtureBroker broker : cluster.brokers()) {
            PRODUCTION_JVM.forEach(broker::jvmOption);
        }
        cluster.startAll();
    }

    public static double seconds(Runnable work) {
        long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Runs at least one pair to warm up, and then alternates the order. */
    public static <T> List<List<T>> pairs(Duration warmUp, Supplier<T> first, Supplier<T> second) {
        long warmNs = System.nanoTime() + warmUp.toNanos();
        do {
            var unused = List.of(first.get(), second.get());
        } while (System.nanoTime() - warmNs < 0);
        List<List<T>> pairs = new ArrayList<>();
        for (int i = 0; i < PAIRS; i++) {
            if (i % 2 == 0) {
                pairs.add(List.of(first.get(), second.get()));
            } else {
                T earlier = second.get();
                pairs.add(List.of(first.get(), earlier));
            }
        }
        return pairs;
    }

    public static <T> void report(String measure, List<List<T>> pairs, ToDoubleFunction<T> figure) {
        double[] ratios = sorted(pairs, pair -> figure.applyAsDouble(pair.get(1)) / figure.applyAsDouble(pair.get(0)));
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f and %.2f; ratio %.2f (%.2f to %.2f)%s%n",
                measure,
                sorted(pairs, pair -> figure.applyAsDouble(pair.get(0)))[PAIRS / 2],
                sorted(pairs, pair -> figure.applyAsDouble(pair.get(1)))[PAIRS / 2],
                ratios[PAIRS / 2],
                ratios[0],
                ratios[PAIRS - 1],
                confidence(ratios));
    }

    /** The range only grows with more pairs, whereas this interval of the median narrows. It needs at least eight. */
    private static String confidence(double[] ratios) {
        int rank = (int) ((ratios.length - 1.96 * Math.sqrt(ratios.length)) / 2);
        return rank < 1
                ? ""
                : String.format(
                        Locale.ROOT, ", 95%% confidence %.2f to %.2f", ratios[rank - 1], ratios[ratios.length - rank]);
    }

    private static <T> double[] sorted(List<T> pairs, ToDoubleFunction<T> value) {
        return pairs.stream().mapToDouble(value).sorted().toArray();
    }
}
