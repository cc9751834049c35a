package io.gq.bench.compare;

import io.gq.bench.compare.Trial.Scale;
import io.gq.bench.compare.Trial.Shape;
import io.gq.bench.load.Driver;
import io.gq.bench.load.LoadResult;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs the trials of some rows pair by pair: one cluster is started, warmed, measured and stopped, then the other, and over again.
 * The two never run at the same time.
 */
final class Comparison {

    private static final int REPLICAS = 3;

    private final Cluster gq;
    private final Cluster peer;
    private final Cluster floor;
    private final List<Row> rows;
    private final Duration clusterWarmUp;
    private final Scale scale;
    private final PrintStream log;
    private int topics;
    private boolean cancelled;

    /** @param clusterWarmUp load on a cluster just started, before its first trial; shared by the kinds of load that follow */
    Comparison(
            Cluster gq,
            Cluster peer,
            Cluster floor,
            List<Row> rows,
            Duration clusterWarmUp,
            Scale scale,
            PrintStream log) {
        this.gq = gq;
        this.peer = peer;
        this.floor = floor;
        this.rows = rows;
        this.clusterWarmUp = clusterWarmUp;
        this.scale = scale;
        this.log = log;
    }

    /** A trial that ran, or the reason why it did not. */
    private record Attempt(Optional<Measured> measured, String reason) {}

    List<RowResult> run(int pairs) {
        List<Map<Trial, Attempt>> ofGq = new ArrayList<>();
        List<Map<Trial, Attempt>> ofPeer = new ArrayList<>();
        List<Map<Trial, Attempt>> ofFloor = new ArrayList<>();
        for (int pair = 1; pair <= pairs; pair++) {
            ofGq.add(measure(gq, rows.stream().map(Row::gq), clusterWarmUp, pair));
            ofPeer.add(measure(peer, rows.stream().map(Row::peer), clusterWarmUp, pair));
            ofFloor.add(measure(floor, rows.stream().flatMap(row -> row.floor().stream()), Duration.ZERO, pair));
        }
        return rows.stream().map(row -> result(row, ofGq, ofPeer, ofFloor)).toList();
    }

    private static RowResult result(
            Row row,
            List<Map<Trial, Attempt>> ofGq,
            List<Map<Trial, Attempt>> ofPeer,
            List<Map<Trial, Attempt>> ofFloor) {
        List<RowResult.Pair> pairs = new ArrayList<>();
        Optional<String> reason = Optional.empty();
        for (int i = 0; i < ofGq.size(); i++) {
            Attempt a = ofGq.get(i).get(row.gq());
            Attempt b = ofPeer.get(i).get(row.peer());
            if (a != null && b != null && a.measured.isPresent() && b.measured.isPresent()) {
                pairs.add(RowResult.Pair.of(
                        row,
                        row.figure().applyAsDouble(a.measured.get()),
                        row.figure().applyAsDouble(b.measured.get())));
            } else {
                reason = Stream.of(a, b)
                        .filter(attempt -> attempt != null && attempt.measured.isEmpty())
                        .map(Attempt::reason)
                        .findFirst();
            }
        }
        List<Double> floors = ofFloor.stream()
                .flatMap(attempts -> row.floor().map(attempts::get).flatMap(Attempt::measured).stream())
                .map(row.figure()::applyAsDouble)
                .toList();
        return new RowResult(row, pairs, floors, reason);
    }

    private Map<Trial, Attempt> measure(Cluster cluster, Stream<Trial> wanted, Duration warmUp, int pair) {
        List<Trial> trials = wanted.distinct().toList();
        Map<Trial, Attempt> attempts = new LinkedHashMap<>();
        if (trials.isEmpty()) {
            return attempts;
        }
        say("pair " + pair + ", " + cluster.name() + ": starting");
        try {
            start(cluster);
            warmUp(cluster, trials, warmUp);
            trials.forEach(trial -> attempts.put(trial, attempt(cluster, trial, scale, "measured")));
        } finally {
            stop(cluster);
        }
        return attempts;
    }

    private synchronized void start(Cluster cluster) {
        if (cancelled) {
            throw new CompareFailure("interrupted");
        }
        cluster.start();
    }

    private synchronized void stop(Cluster cluster) {
        cluster.stop();
    }

    /** Stops what runs and starts nothing more; from any thread. {@link #run} fails then. */
    synchronized void cancel() {
        cancelled = true;
        gq.stop();
        peer.stop();
        floor.stop();
    }

    /** The time is fixed, because a rate that has stopped rising on a noisy machine does not show that the compiler has finished. */
    private void warmUp(Cluster cluster, List<Trial> trials, Duration time) {
        if (time.isZero()) {
            return;
        }
        // One producer first: 64 clients that connect at once in a cold JVM can exceed their connect timeout.
        List<Trial> kinds = Stream.concat(Stream.of(new Trial(Shape.PRODUCE_1K_64K, Map.of())), trials.stream())
                .map(trial -> new Trial(trial.shape(), Map.of(), Trial.PARTITIONS, trial.kafkaClient()))
                .distinct()
                .toList();
        Scale share = new Scale(Duration.ZERO, time.dividedBy(kinds.size()), scale.consumeBytes());
        for (Trial kind : kinds) {
            Attempt warm = attempt(cluster, kind, share, "warm-up");
            if (warm.measured.isEmpty()) {
                throw new CompareFailure(warm.reason);
            }
        }
    }

    private Attempt attempt(Cluster cluster, Trial trial, Scale howLong, String what) {
        try (Driver driver = trial.kafkaClient() ? cluster.connectKafka() : cluster.connect()) {
            return attempt(cluster, driver, trial, howLong, what);
        }
    }

    private Attempt attempt(Cluster cluster, Driver driver, Trial trial, Scale howLong, String what) {
        settle();
        String topic = "compare-" + ++topics;
        try {
            driver.createTopic(topic, trial.partitions(), REPLICAS, trial.topicConfig());
        } catch (RuntimeException e) {
            return refused(cluster, trial, cluster.name() + " refused the topic: " + e.getMessage());
        }
        try {
            CpuWatch cpu = new CpuWatch(cluster.pids());
            LoadResult load = trial.run(driver, topic, howLong, cpu);
            Measured measured = new Measured(load, cpu.seconds());
            say(line(cluster, trial, what, measured));
            return new Attempt(Optional.of(measured), "");
        } catch (RuntimeException e) {
            return refused(cluster, trial, cluster.name() + ": " + e.getMessage());
        } finally {
            delete(driver, topic);
        }
    }

    private Attempt refused(Cluster cluster, Trial trial, String reason) {
        say("  " + cluster.name() + " " + name(trial) + " not run: " + reason);
        return new Attempt(Optional.empty(), reason);
    }

    private void delete(Driver driver, String topic) {
        try {
            driver.deleteTopic(topic);
        } catch (RuntimeException e) {
            say("  topic " + topic + " stays: " + e.getMessage());
        }
    }

    private static String line(Cluster cluster, Trial trial, String what, Measured m) {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "  %s %s %s: %.1f MB/s, %.0f records/s, %.2f broker CPU, %.1f MB/broker-CPU-s",
                cluster.name(),
                name(trial),
                what,
                m.megabytesPerSecond(),
                m.recordsPerSecond(),
                m.brokerCpuSeconds() / m.load().seconds(),
                m.megabytesPerBrokerCpuSecond()));
        m.load()
                .publish()
                .ifPresent(p -> text.append(String.format(
                        Locale.ROOT, ", publish p50 %.2f p99 %.2f p99.9 %.2f ms", p.p50(), p.p99(), p.p999())));
        m.load()
                .endToEnd()
                .ifPresent(p -> text.append(String.format(
                        Locale.ROOT, ", e2e p50 %.2f p99 %.2f p99.9 %.2f ms", p.p50(), p.p99(), p.p999())));
        return text.toString();
    }

    private static String name(Trial trial) {
        String shape = trial.shape().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return shape
                + (trial.topicConfig().isEmpty() ? "" : " " + trial.topicConfig())
                + (trial.partitions() == Trial.PARTITIONS ? "" : " on " + trial.partitions() + " partitions")
                + (trial.kafkaClient() ? " with Kafka's client" : "");
    }

    /** What the one before left to be written to disk is written before the next begins. */
    private void settle() {
        try {
            boolean unused = new ProcessBuilder("sync").start().waitFor(1, TimeUnit.MINUTES);
        } catch (IOException e) {
            say("  sync: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompareFailure("interrupted", e);
        }
    }

    private void say(String line) {
        log.println(line);
    }
}
