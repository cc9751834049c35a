package io.gq.bench.compare;

import io.gq.bench.compare.CompareDrill.Output;
import io.gq.bench.compare.CompareDrill.Subject;
import io.gq.bench.compare.ScaleRun.Figure;
import io.gq.bench.load.BenchReport;
import io.gq.cli.drill.DrillFailure;
import io.gq.cli.drill.DrillTarget;
import io.gq.client.GqException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares catch-up and the cost of many partitions. Started by {@code bench/compare/scale.sh}. */
@Command(
        name = "scale.sh",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs three gq brokers and then three Kafka brokers on this machine. Each cluster first recovers from kill -9 of a "
                    + "broker under 500 records/s on 30 partitions. It then creates many partitions with three replicas, "
                    + "idles, and receives 500 records/s spread over up to 1,000 of them.",
            "Results go to standard output, progress to standard error. Less is better in every row."
        },
        footer = {"", "Exit codes: 0 measured; 1 a run failed, or records were lost, duplicated or reordered; 2 usage."
        })
public final class CompareScale implements Callable<Integer> {
    @Option(names = "--partitions", paramLabel = "N", description = "Partitions; may be 0. Default: ${DEFAULT-VALUE}.")
    int partitions = 1000;

    @Option(names = "--kills", paramLabel = "N", description = "Kills per system; may be 0. Default: ${DEFAULT-VALUE}.")
    int kills = 3;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "Length of each measurement and of the pause before it. Default: ${DEFAULT-VALUE}.")
    int seconds = 20;

    @Option(names = "--only", split = ",", paramLabel = "gq|kafka", description = "Default: both.")
    List<Subject> only = List.of(Subject.values());

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Also measure the gq that is built in this directory.")
    @Nullable
    Path baseline;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Load on each new cluster before it is measured. Default: ${DEFAULT-VALUE}.")
    int warmUpSeconds;

    @Mixin
    ClusterOptions clusters = new ClusterOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "json prints an object with the figures of each system.")
    Output output = Output.TABLE;

    @Option(names = "--kafka-jars", required = true, hidden = true)
    Path kafkaJars = Path.of("");

    @Option(names = "--kafka-version", required = true, hidden = true)
    String kafkaVersion = "";

    public static void main(String[] args) {
        System.exit(new CommandLine(new CompareScale())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .execute(args));
    }

    @Override
    public Integer call() {
        if (partitions < 0 || kills < 0 || seconds < 1 || warmUpSeconds < 0) {
            System.err.printf(
                    "--partitions: %d, --kills: %d, --time: %d, --warm-up: %d (expected: at least 0, 0, 1 and 0)%n",
                    partitions, kills, seconds, warmUpSeconds);
            return CommandLine.ExitCode.USAGE;
        }
        Map<String, Map<Figure, Double>> results = new LinkedHashMap<>();
        try {
            if (only.contains(Subject.GQ)) {
                results.put("gq", measureGq(clusters.gq()));
            }
            if (baseline != null) {
                results.put("baseline", measureGq(clusters.gq(baseline.toAbsolutePath(), "baseline")));
            }
            if (only.contains(Subject.KAFKA)) {
                var kafka = clusters.kafka(kafkaVersion, kafkaJars);
                results.put(kafka.name(), measure(kafka, () -> new KafkaTarget(kafka)));
            }
        } catch (DrillFailure | CompareFailure | GqException | KafkaException e) {
            System.err.println("scale.sh: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
        System.out.print(output == Output.JSON ? json(results) : table(results));
        return CommandLine.ExitCode.OK;
    }

    private Map<Figure, Double> measureGq(GqCluster gq) throws DrillFailure {
        return measure(gq, gq::target);
    }

    private Map<Figure, Double> measure(Cluster cluster, Supplier<DrillTarget> connect) throws DrillFailure {
        try (var unused = new StopGuard(cluster)) {
            System.err.println("starting " + cluster.name());
            cluster.start();
            WarmUp.withSmallRecords(cluster, Duration.ofSeconds(warmUpSeconds), System.err);
            try (DrillTarget target = connect.get()) {
                return new ScaleRun(cluster, target, Duration.ofSeconds(seconds), System.err).run(kills, partitions);
            }
        }
    }

    private static String json(Map<String, Map<Figure, Double>> results) {
        Map<String, Map<String, Double>> json = new LinkedHashMap<>();
        results.forEach((system, figures) ->
                figures.forEach((figure, value) -> json.computeIfAbsent(system, name -> new LinkedHashMap<>())
                        .put(figure.name().toLowerCase(Locale.ROOT), value)));
        return BenchReport.json(json) + "\n";
    }

    private static String table(Map<String, Map<Figure, Double>> results) {
        List<List<String>> rows = new ArrayList<>();
        List<String> header = new ArrayList<>(List.of("Measurement"));
        header.addAll(results.keySet());
        rows.add(header);
        for (Figure figure : Figure.values()) {
            List<String> row = new ArrayList<>(List.of(figure.label));
            results.values().stream()
                    .filter(figures -> figures.containsKey(figure))
                    .forEach(figures -> row.add(CompareTable.figure(figures.get(figure))));
            if (row.size() > 1) {
                rows.add(row);
            }
        }
        return MarkdownTable.text(rows);
    }
}
