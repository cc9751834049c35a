package io.gq.bench.compare;

import io.gq.bench.compare.CompareDrill.Output;
import io.gq.bench.compare.FollowerReadRun.Latencies;
import io.gq.bench.load.BenchReport;
import io.gq.client.GqException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares reads from a follower with reads from the leader. Started by {@code bench/compare/follower-reads.sh}. */
@Command(
        name = "follower-reads.sh",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs three gq brokers in three racks on this machine, and measures the time from sending a record to receiving it. "
                    + "Kafka's Java consumer and gq's SDK each read one topic in the leader's rack and one in a follower's. "
                    + "The four topics take turns, so all figures come from the same seconds.",
            "Results go to standard output, progress to standard error."
        },
        footer = {
            "",
            "Exit codes: 0 measured; 1 the run failed, or another broker than the intended one was read; 2 usage."
        })
public final class CompareFollowerReads implements Callable<Integer> {
    private static final int RATE_MAX = 10_000;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second and topic. Default: ${DEFAULT-VALUE}.")
    int rate = 10;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "Length of the measurement. Default: ${DEFAULT-VALUE}.")
    int seconds = 20;

    @Mixin
    ClusterOptions clusters = new ClusterOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "json prints the percentiles of each consumer.")
    Output output = Output.TABLE;

    public static void main(String[] args) {
        System.exit(new CommandLine(new CompareFollowerReads())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .execute(args));
    }

    @Override
    public Integer call() {
        if (rate < 1 || rate > RATE_MAX || seconds < 1) {
            System.err.printf("--rate: %d, --time: %d (expected: 1 to %d, and at least 1)%n", rate, seconds, RATE_MAX);
            return CommandLine.ExitCode.USAGE;
        }
        try {
            Map<String, Latencies> results = measure();
            System.out.print(output == Output.JSON ? json(results) : table(results));
            return CommandLine.ExitCode.OK;
        } catch (CompareFailure | GqException | KafkaException e) {
            System.err.println("follower-reads.sh: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private Map<String, Latencies> measure() {
        GqCluster cluster = clusters.gq();
        try (var unused = new StopGuard(cluster)) {
            System.err.println("starting gq");
            cluster.startInRacks(FollowerReadRun.RACKS);
            return new FollowerReadRun(cluster, System.err).run(rate, Duration.ofSeconds(seconds));
        }
    }

    private static String json(Map<String, Latencies> results) {
        Map<String, Object> json = new LinkedHashMap<>();
        results.forEach((client, latencies) -> {
            json.put(client + "_leader", latencies.leader().json());
            json.put(client + "_follower", latencies.follower().json());
        });
        return BenchReport.json(json) + "\n";
    }

    private static String table(Map<String, Latencies> results) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Consumer, ms", "Leader p50", "Follower p50", "Added p50", "Leader p99", "Follower p99"));
        results.forEach((client, of) -> {
            List<String> row = new ArrayList<>(List.of(client));
            double added = of.follower().p50() - of.leader().p50();
            DoubleStream.of(
                            of.leader().p50(),
                            of.follower().p50(),
                            added,
                            of.leader().p99(),
                            of.follower().p99())
                    .forEach(ms -> row.add(String.format(Locale.ROOT, "%.2f", ms)));
            rows.add(row);
        });
        return MarkdownTable.text(rows);
    }
}
