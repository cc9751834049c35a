package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import io.gq.bench.load.Driver.SenderOptions;
import io.gq.bench.load.Load;
import io.gq.bench.load.LoadResult;
import io.gq.bench.load.LoadSpec;
import io.gq.bench.load.Payloads;
import io.gq.cli.drill.Drill;
import io.gq.cli.drill.DrillFailure;
import io.gq.cli.drill.DrillReport;
import io.gq.cli.drill.DrillTarget;
import io.gq.cli.drill.Fault;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;

/** Measures one running cluster: first its catch-up after a crash, and then what many partitions cost. */
final class ScaleRun {
    /** Less is better for all of them. */
    enum Figure {
        HEALTHY_S("Healthy again after kill -9 and restart, s"),
        CREATE_S("Until the new partitions are writable, s"),
        IDLE_CORES("Idle CPU of all brokers, cores"),
        THREADS("Threads of the broker with the most"),
        RESIDENT_MB("Resident memory of all brokers, MB"),
        PUBLISH_P50_MS("Publish latency over all partitions, p50, ms"),
        PUBLISH_P99_MS("Publish latency over all partitions, p99, ms"),
        LOADED_CORES("CPU of all brokers under that load, cores");

        final String label;

        Figure(String label) {
            this.label = label;
        }
    }

    private static final int DRILL_PARTITIONS = 30;
    private static final int RECORDS_PER_S = 500;
    private static final int PARTITIONS_PER_TOPIC_MAX = 1000;

    private final Cluster cluster;
    private final DrillTarget target;
    private final Duration time;
    private final PrintStream log;
    private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);

    /** @param time of each measurement, and of the pause before it */
    ScaleRun(Cluster cluster, DrillTarget target, Duration time, PrintStream log) {
        this.cluster = cluster;
        this.target = target;
        this.time = time;
        this.log = log;
    }

    /** A count of 0 leaves its figures out. */
    Map<Figure, Double> run(int kills, int partitions) throws DrillFailure {
        if (kills > 0) {
            catchUp(kills);
        }
        if (partitions > 0) {
            create(partitions);
            idle();
            publish();
        }
        return figures;
    }

    private void catchUp(int kills) throws DrillFailure {
        var settings =
                new Drill.Settings("catch-up", DRILL_PARTITIONS, 0, kills, RECORDS_PER_S, Fault.KILL, time, time);
        Drill drill = new Drill(target, settings, log);
        DrillReport report = drill.run();
        report.print(log);
        if (!report.verdict().clean()) {
            throw new CompareFailure("Records were lost, duplicated or reordered.");
        }
        drill.cleanUp();
        record(Figure.HEALTHY_S, report.healthyMsP50() / 1e3);
    }

    private void create(int partitions) {
        long startNanos = System.nanoTime();
        for (int made = 0; made < partitions; made += PARTITIONS_PER_TOPIC_MAX) {
            target.createTopic(topic(made), Math.min(PARTITIONS_PER_TOPIC_MAX, partitions - made), Servers.COUNT);
        }
        record(Figure.CREATE_S, (System.nanoTime() - startNanos) / 1e9);
    }

    private static String topic(int firstPartition) {
        return "many-" + firstPartition / PARTITIONS_PER_TOPIC_MAX;
    }

    private void idle() {
        List<Long> pids = cluster.pids();
        pause();
        double before = ProcStat.cpuSeconds(pids);
        pause();
        record(Figure.IDLE_CORES, (ProcStat.cpuSeconds(pids) - before) / time.toSeconds());
        record(Figure.THREADS, (double) pids.stream()
                .mapToLong(pid -> ProcStat.status(pid, "Threads"))
                .max()
                .orElseThrow());
        record(
                Figure.RESIDENT_MB,
                pids.stream().mapToLong(pid -> ProcStat.status(pid, "VmRSS")).sum() * 1024 / 1e6);
    }

    private void pause() {
        long endNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            Commands.pause();
        }
    }

    private void publish() {
        LoadSpec spec = new LoadSpec(
                topic(0),
                Payloads.generated(1 << 10, new SplittableRandom(1)),
                1,
                0,
                RECORDS_PER_S,
                new SenderOptions(
                        OptionalInt.of(128),
                        Optional.of(Duration.ZERO)), // a batch per record, each to the next partition
                time,
                time);
        try (Driver driver = cluster.connect()) {
            CpuWatch cpu = new CpuWatch(cluster.pids());
            LoadResult load = Load.produce(driver, spec, cpu);
            record(Figure.PUBLISH_P50_MS, load.publish().orElseThrow().p50());
            record(Figure.PUBLISH_P99_MS, load.publish().orElseThrow().p99());
            record(Figure.LOADED_CORES, cpu.seconds() / load.seconds());
        }
    }

    private void record(Figure figure, double value) {
        figures.put(figure, value);
        log.println(cluster.name() + ": " + figure.label + ": " + CompareTable.figure(value));
    }
}
