package io.gq.bench.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gq.bench.compare.CompareDrill.Output;
import io.gq.cli.drill.Drill;
import io.gq.cli.drill.DrillFailure;
import io.gq.cli.drill.DrillReport;
import io.gq.cli.drill.DrillTarget;
import io.gq.cli.drill.Fault;
import io.gq.client.GqException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures gq's Kafka listener and Kafka with the same Kafka programs. Started by {@code bench/compare/kafka-tools.sh}. */
@Command(
        name = "kafka-tools.sh",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs kafka-producer-perf-test and kafka-consumer-perf-test against three gq brokers (with fsync) and then three Kafka "
                    + "brokers (without): 1 KB records, 64 KB batches, acks=all, 6 partitions, 3 replicas. It repeats the writes "
                    + "with a commit every 100 ms, and times transactions over three partitions. It then kills leaders "
                    + "under a Java producer with default settings and measures the gap between acknowledgements.",
            "Results go to standard output, progress to standard error."
        },
        footer = {"", "Exit codes: 0 measured; 1 a run failed, or records were lost, duplicated or reordered; 2 usage."
        })
public final class CompareKafkaTools implements Callable<Integer> {

    private static final int PARTITIONS = 6;
    private static final int DRILL_RECORDS_PER_S = 500;
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<Map.Entry<String, String>> ROWS = List.of(
            Map.entry("Produce, MB/s", "/produce_mb_s"),
            Map.entry("Consume, MB/s", "/consume_mb_s"),
            Map.entry("Produce with a commit every 100 ms, MB/s", "/transactions/produce_mb_s"),
            Map.entry("Commit over 3 partitions, p50, ms", "/transactions/commit_ms_p50"),
            Map.entry("Entire transaction over 3 partitions, p50, ms", "/transactions/transaction_ms_p50"),
            Map.entry("Gap after kill -9, p50, ms", "/failover/gap_ms_p50"),
            Map.entry("Gap after kill -9, max, ms", "/failover/gap_ms_max"));

    @Option(names = "--records", paramLabel = "N", description = "Records per run. Default: ${DEFAULT-VALUE}.")
    int records = 600_000;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "Runs after the warm-up; the median is reported. Default: ${DEFAULT-VALUE}.")
    int runs = 3;

    @Option(
            names = "--commits",
            paramLabel = "N",
            description = "Transactions that are timed; 0 skips all transaction rows. Default: ${DEFAULT-VALUE}.")
    int commits = 1000;

    @Option(names = "--kills", paramLabel = "N", description = "Kills per system; may be 0. Default: ${DEFAULT-VALUE}.")
    int kills = 2;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Repeat unmeasured runs on each new cluster for at least this long. Unless --commits is 0, half of the time goes to transactions. Default: 1, which gives one run of each kind.")
    int warmUpSeconds = 1;

    @Mixin
    ClusterOptions clusters = new ClusterOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description =
                    "json prints a line per system: {cluster, produce_mb_s, consume_mb_s, transactions, failover}.")
    Output output = Output.TABLE;

    @Option(names = "--kafka-jars", required = true, hidden = true)
    Path kafkaJars = Path.of("");

    @Option(names = "--kafka-version", required = true, hidden = true)
    String kafkaVersion = "";

    public static void main(String[] args) {
        System.exit(new CommandLine(new CompareKafkaTools())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .execute(args));
    }

    @Override
    public Integer call() throws JsonProcessingException {
        if (records < 1 || runs < 1 || kills < 0 || commits < 0 || warmUpSeconds < 0) {
            System.err.printf(
                    "--records: %d, --runs: %d, --kills: %d, --commits: %d, --warm-up: %d (expected: at least 1, 1, 0, 0 and 0)%n",
                    records, runs, kills, commits, warmUpSeconds);
            return CommandLine.ExitCode.USAGE;
        }
        var gq = clusters.gq();
        var kafka = clusters.kafka(kafkaVersion, kafkaJars);
        try {
            JsonNode ours = measure(gq, gq.kafkaBootstrap(), gq::target, clusters.dir.resolve("gq/logs"));
            JsonNode theirs =
                    measure(kafka, kafka.bootstrap(), () -> new KafkaTarget(kafka), clusters.dir.resolve("kafka/logs"));
            System.out.print(output == Output.JSON ? ours + "\n" + theirs + "\n" : table(ours, theirs));
            return CommandLine.ExitCode.OK;
        } catch (DrillFailure | CompareFailure | GqException | KafkaException e) {
            System.err.println("kafka-tools.sh: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private JsonNode measure(Cluster cluster, String bootstrap, Supplier<DrillTarget> connect, Path logs)
            throws DrillFailure, JsonProcessingException {
        try (var unused = new StopGuard(cluster)) {
            System.err.println("starting " + cluster.name());
            cluster.start();
            try (DrillTarget target = new KafkaProducerTarget(connect.get(), bootstrap)) {
                ObjectNode result = JSON.createObjectNode().put("cluster", cluster.name());
                PerfTools tools = new PerfTools(kafkaJars, bootstrap, records, logs);
                result.setAll(throughput(target, tools));
                if (commits > 0) {
                    result.set("transactions", transactions(target, tools));
                }
                if (kills > 0) {
                    result.set("failover", JSON.readTree(failover(target).json()));
                }
                return result;
            }
        }
    }

    private record Rates(double produce, double consume) {}

    private ObjectNode throughput(DrillTarget target, PerfTools tools) {
        WarmUp.repeat(warmUpShare(), run -> produceAndConsume(target, tools, "warm-up-" + run));
        List<Double> produced = new ArrayList<>();
        List<Double> consumed = new ArrayList<>();
        for (int run = 1; run <= runs; run++) {
            Rates rates = produceAndConsume(target, tools, "run-" + run);
            produced.add(rates.produce());
            consumed.add(rates.consume());
        }
        return JSON.createObjectNode()
                .put("produce_mb_s", RowResult.median(produced).orElseThrow())
                .put("consume_mb_s", RowResult.median(consumed).orElseThrow());
    }

    private Duration warmUpShare() {
        return Duration.ofSeconds(warmUpSeconds).dividedBy(commits > 0 ? 2 : 1);
    }

    private static Rates produceAndConsume(DrillTarget target, PerfTools tools, String topic) {
        target.createTopic(topic, PARTITIONS, Servers.COUNT);
        Rates rates = new Rates(tools.produce(topic), tools.consume(topic));
        target.deleteTopic(topic);
        System.err.printf(
                Locale.ROOT, "%s: produce %.1f MB/s, consume %.1f MB/s%n", topic, rates.produce(), rates.consume());
        return rates;
    }

    private static double produceInTransactions(DrillTarget target, PerfTools tools, String topic) {
        target.createTopic(topic, PARTITIONS, Servers.COUNT);
        double rate = tools.produceInTransactions(topic);
        target.deleteTopic(topic);
        System.err.printf(Locale.ROOT, "%s: produce %.1f MB/s%n", topic, rate);
        return rate;
    }

    private ObjectNode transactions(DrillTarget target, PerfTools tools) {
        WarmUp.repeat(warmUpShare(), run -> produceInTransactions(target, tools, "transactions-warm-up-" + run));
        List<Double> rates = new ArrayList<>();
        for (int run = 1; run <= runs; run++) {
            rates.add(produceInTransactions(target, tools, "transactions-" + run));
        }
        target.createTopic("commits", CommitLatency.PARTITIONS, Servers.COUNT);
        CommitLatency latency = CommitLatency.measure(tools.bootstrap(), "commits", commits);
        target.deleteTopic("commits");
        return JSON.createObjectNode()
                .put("produce_mb_s", RowResult.median(rates).orElseThrow())
                .put("commit_ms_p50", latency.commitMs())
                .put("transaction_ms_p50", latency.transactionMs());
    }

    private DrillReport failover(DrillTarget target) throws DrillFailure {
        var settings =
                new Drill.Settings("failover", PARTITIONS, 0, kills, DRILL_RECORDS_PER_S, Fault.KILL, SETTLE, SETTLE);
        DrillReport report = new Drill(target, settings, System.err).run();
        report.print(System.err);
        if (!report.verdict().clean()) {
            throw new CompareFailure("Records were lost, duplicated or reordered.");
        }
        return report;
    }

    private static String table(JsonNode gq, JsonNode kafka) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Measurement", "gq, fsync", kafka.get("cluster").asText() + ", no fsync", "gq / Kafka"));
        for (Map.Entry<String, String> row : ROWS) {
            if (gq.at(row.getValue()).isNumber()) {
                double ours = gq.at(row.getValue()).asDouble();
                double theirs = kafka.at(row.getValue()).asDouble();
                rows.add(List.of(
                        row.getKey(),
                        String.format(Locale.ROOT, "%.1f", ours),
                        String.format(Locale.ROOT, "%.1f", theirs),
                        String.format(Locale.ROOT, "%.2f", ours / theirs)));
            }
        }
        return MarkdownTable.text(rows);
    }
}
