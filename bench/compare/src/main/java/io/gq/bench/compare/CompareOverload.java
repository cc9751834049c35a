package io.gq.bench.compare;

import io.gq.bench.compare.CompareDrill.Output;
import io.gq.bench.compare.OverloadRun.Protocol;
import io.gq.bench.compare.OverloadRun.Result;
import io.gq.bench.load.BenchReport;
import io.gq.client.GqException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the throughput of overloaded brokers with what their CPU allows. Started by {@code bench/compare/overload.sh}. */
@Command(
        name = "overload.sh",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs three gq brokers on this machine and overloads them in two ways: with half the CPU that a load needs, and with "
                    + "three times the load that they can take. It reports the acknowledged share of what the CPU allows, and how "
                    + "health checks and describe-cluster respond meanwhile. It needs the right to create control groups.",
            "Results go to standard output, progress to standard error."
        },
        footer = {"", "Exit codes: 0 measured; 1 the run failed; 2 usage."})
public final class CompareOverload implements Callable<Integer> {
    private static final double CORES_MIN = 0.01;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "grpc|kafka|rest",
            description = "The protocols to measure. Default: all.")
    List<Protocol> protocols = new ArrayList<>(List.of(Protocol.values()));

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second of the load that gets half its CPU. Default: ${DEFAULT-VALUE}.")
    int rate = 500;

    @Option(
            names = "--cores",
            paramLabel = "CORES",
            description = "CPU limit of each broker under three times the load. Default: ${DEFAULT-VALUE}.")
    double cores = 0.2;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Load before each protocol's first measurement. Default: ${DEFAULT-VALUE}.")
    int warmUpSeconds = 20;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "Length of each measurement. Default: ${DEFAULT-VALUE}.")
    int seconds = 20;

    @Mixin
    ClusterOptions clusters = new ClusterOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "json prints one object for each row.")
    Output output = Output.TABLE;

    public static void main(String[] args) {
        System.exit(new CommandLine(new CompareOverload())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (rate < 1 || seconds < 1 || warmUpSeconds < 0 || cores < CORES_MIN) {
            System.err.printf(
                    Locale.ROOT,
                    "--rate: %d, --time: %d, --warm-up: %d, --cores: %s (expected: at least 1, 1, 0 and %s)%n",
                    rate,
                    seconds,
                    warmUpSeconds,
                    cores,
                    CORES_MIN);
            return CommandLine.ExitCode.USAGE;
        }
        try {
            List<Map<String, Object>> rows = measure();
            System.out.print(output == Output.JSON ? BenchReport.json(rows) + "\n" : table(rows));
            return CommandLine.ExitCode.OK;
        } catch (CompareFailure | GqException | KafkaException | UncheckedIOException e) {
            System.err.println("overload.sh: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private List<Map<String, Object>> measure() throws InterruptedException {
        GqCluster cluster = clusters.gq();
        try (var unused = new StopGuard(cluster)) {
            System.err.println("starting gq");
            cluster.start();
            List<Map<String, Object>> rows = new ArrayList<>();
            for (Protocol protocol : protocols) {
                try (OverloadRun run = new OverloadRun(cluster, protocol, Duration.ofSeconds(seconds))) {
                    Runtime.getRuntime().addShutdownHook(new Thread(run::lift, "compare-lift"));
                    rows.add(
                            row(protocol, "half the CPU", run.withHalfTheCpu(rate, Duration.ofSeconds(warmUpSeconds))));
                    rows.add(row(protocol, "three times the load", run.withThreeTimesTheLoad(cores)));
                }
            }
            return rows;
        }
    }

    private static Map<String, Object> row(Protocol protocol, String overload, Result result) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("protocol", protocol.name().toLowerCase(Locale.ROOT));
        row.put("overload", overload);
        row.put("offered_per_s", Math.round(result.offered()));
        row.put("allowed_per_s", Math.round(result.allowed()));
        row.put("acknowledged_per_s", Math.round(result.acknowledged()));
        row.put("percent_of_allowed", Math.round(100 * result.share()));
        row.put("rejected_per_s", Math.round(result.rejected()));
        row.put("failed_per_s", Math.round(result.failed()));
        row.put("slowest_check_ms", result.slowestCheckMs());
        row.put("failed_checks", result.failedChecks());
        row.put("resident_mb", result.residentMb());
        System.err.println(row);
        return row;
    }

    private static String table(List<Map<String, Object>> rows) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.copyOf(rows.get(0).keySet()));
        rows.forEach(row -> cells.add(row.values().stream().map(String::valueOf).toList()));
        return MarkdownTable.text(cells);
    }
}
