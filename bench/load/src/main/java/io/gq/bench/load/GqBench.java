package io.gq.bench.load;

import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Commands;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.LateNotice;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.core.Version;
import io.gq.core.io.NativeDirectory;
import io.gq.core.record.Compression;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq bench}: puts load on a cluster and measures what comes of it. */
@Command(
        name = "gq bench",
        mixinStandardHelpOptions = true,
        version = "gq " + Version.NUMBER,
        description = {
            "Measure a cluster's throughput and latency.",
            "Latency is measured from each record's scheduled send time,"
                    + " so a stall counts against every record it delays."
        })
@CommandHelp(examples = "gq bench produce --time 30s")
public final class GqBench implements ClusterCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DELAYS_LEAD = Duration.ofSeconds(20);
    private static final double E2E_RATE = 1000;

    private final Terminal terminal;
    private final Function<CommonOptions, Driver> connect;
    private CommonOptions common = new CommonOptions();

    /** @param connect to the cluster the options name */
    GqBench(Terminal terminal, Function<CommonOptions, Driver> connect) {
        this.terminal = terminal;
        this.connect = connect;
    }

    public static void main(String[] args) {
        NativeDirectory.select(List.of());
        System.exit(new GqBench(Terminal.ofProcess(), GqBench::driver).run(args));
    }

    /** The complete command tree, for tools that inspect it. */
    public static CommandLine commandLine(Terminal terminal) {
        return new Commands(new CommandLine(new GqBench(terminal, GqBench::driver)), terminal).commandLine();
    }

    private static Driver driver(CommonOptions common) {
        return new GqDriver(common::connect, common.timeout(TIMEOUT));
    }

    @Override
    public Duration timeoutDefault() {
        return TIMEOUT;
    }

    @Override
    public void use(CommonOptions options) {
        common = options;
    }

    @Command(
            name = "produce",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Measure producing at full speed or at a fixed rate.")
    @CommandHelp(examples = "gq bench produce --size 1KB --producers 4")
    int produce(@Mixin BenchOptions options) throws IOException {
        try (BenchRun run = open("produce", options)) {
            LoadSpec spec = options.spec(run.topic(), 0, Optional.empty());
            return run.report(spec, Load.produce(run.driver(), spec, run));
        }
    }

    @Command(
            name = "consume",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure the throughput of one consumer.",
                "Fills a temporary topic, or uses the one given with --topic, and reads it repeatedly."
            })
    @CommandHelp(examples = "gq bench consume --fill 256MB")
    int consume(@Mixin BenchOptions options) throws IOException {
        try (BenchRun run = open("consume", options)) {
            LoadSpec spec = options.spec(run.topic(), 0, Optional.empty());
            if (options.topic == null) {
                Load.fill(run.driver(), spec, options.fill.bytes());
            }
            return run.report(spec, Load.consume(run.driver(), spec, run));
        }
    }

    @Command(
            name = "e2e",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure end-to-end latency from producer to consumer.",
                "Also reports the latency of the producer's acknowledgements."
            })
    @CommandHelp(examples = "gq bench e2e --rate 5000")
    int endToEnd(@Mixin BenchOptions options) throws IOException {
        try (BenchRun run = open("e2e", options)) {
            LoadSpec spec = options.spec(run.topic(), E2E_RATE, Optional.of(Duration.ZERO));
            return run.report(spec, Load.endToEnd(run.driver(), spec, run));
        }
    }

    @Command(
            name = "idle",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure the cost of many idle connections.",
                "Connects the clients, leaves them idle for --time, then sends one request from each."
            })
    @CommandHelp(examples = "gq bench idle --clients 500")
    int idle(
            @Mixin BenchOptions options,
            @Option(
                            names = "--clients",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description =
                                    "Number of clients, each with its own connections. Default: ${DEFAULT-VALUE}.")
                    int clients) {
        if (clients < 1) {
            throw new IllegalArgumentException("--clients: " + clients + " (expected: 1 or more)");
        }
        try (BenchRun run = open("idle", options)) {
            return run.report(IdleClients.hold(run.driver(), run.topic(), clients, options.time, run));
        }
    }

    @Command(
            name = "queue",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure a queue's throughput and delivery latency.",
                "Produces records while workers receive and acknowledge them. With --rate 0, at most 5,000 records wait for a worker."
            })
    @CommandHelp(examples = "gq bench queue --workers 16")
    int queue(
            @Mixin BenchOptions options,
            @Option(
                            names = "--workers",
                            paramLabel = "N",
                            defaultValue = "8",
                            description = "Number of workers. Default: ${DEFAULT-VALUE}.")
                    int workers,
            @Option(names = "--jobs", description = "Send each record as a job with a unique ID.") boolean jobs)
            throws IOException {
        if (workers < 1) {
            throw new IllegalArgumentException("--workers: " + workers + " (expected: 1 or more)");
        }
        options.jobs = jobs;
        if (jobs) {
            Map<String, String> config = new HashMap<>(options.config);
            config.put("deduplication_enabled", "true");
            options.config = config;
        }
        try (BenchRun run = open("queue", options)) {
            LoadSpec spec = options.spec(run.topic(), E2E_RATE, Optional.of(Duration.ZERO));
            return run.report(spec, Load.queue(run.driver(), spec, workers, run));
        }
    }

    @Command(
            name = "groups",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure join and commit times of many consumer groups.",
                "The groups subscribe to an empty topic and stay for"
                        + " --time. Each consumer then commits its offsets."
            })
    @CommandHelp(examples = "gq bench groups --groups 100 --members 2")
    int groups(
            @Mixin BenchOptions options,
            @Option(
                            names = "--groups",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Number of consumer groups. Default: ${DEFAULT-VALUE}.")
                    int groups,
            @Option(
                            names = "--members",
                            paramLabel = "N",
                            defaultValue = "2",
                            description = "Consumers per group, at most --partitions. Default: ${DEFAULT-VALUE}.")
                    int members) {
        if (groups < 1) {
            throw new IllegalArgumentException("--groups: " + groups + " (expected: 1 or more)");
        }
        if (members < 1 || (options.topic == null && members > options.partitions)) {
            throw new IllegalArgumentException(
                    "--members: " + members + " (expected: 1 to " + options.partitions + ", the partitions)");
        }
        try (BenchRun run = open("groups", options)) {
            return run.report(GroupMembers.hold(run.driver(), run.topic(), groups, members, options.time, run));
        }
    }

    @Command(
            name = "delays",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure how late delayed records are delivered.",
                "The records fall due evenly over --time, starting after --delay (default: 20s). A tenth as many are first delivered over --warm-up."
            })
    @CommandHelp(examples = "gq bench delays --shuffled --records 100000 --time 20s --size 100")
    int delays(
            @Mixin BenchOptions options,
            @Option(
                            names = "--records",
                            paramLabel = "N",
                            defaultValue = "100000",
                            description = "Number of records. Default: ${DEFAULT-VALUE}.")
                    int records,
            @Option(names = "--shuffled", description = "Send the records in random order instead of by due time.")
                    boolean shuffled,
            @Option(
                            names = "--compression",
                            paramLabel = "CODEC",
                            defaultValue = "none",
                            description = "Compression of the producer. Default: ${DEFAULT-VALUE}.")
                    Compression compression)
            throws IOException {
        if (records < 1) {
            throw new IllegalArgumentException("--records: " + records + " (expected: 1 or more)");
        }
        try (BenchRun run = open("delays", options);
                GqClient client = common.connect()) {
            DelayLoad.Plan plan = new DelayLoad.Plan(
                    records, Objects.requireNonNullElse(options.delay, DELAYS_LEAD), options.time, shuffled);
            return run.report(DelayLoad.run(client, compression, options.spec(run.topic(), 0, Optional.empty()), plan));
        }
    }

    @Command(
            name = "routes",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Compare routing by header with producing.",
                "One producer writes --fill at full speed, then a route copies those records to two topics. The first of two such rounds is a warm-up."
            })
    @CommandHelp(examples = "gq bench routes --fill 512MB")
    int routes(@Mixin BenchOptions options) throws IOException {
        if (options.topic != null
                || options.file != null
                || options.rate != null
                || options.delay != null
                || options.producers != 1
                || options.inFlight != 0) {
            throw new IllegalArgumentException(
                    "This benchmark does not support --topic, --file, --rate, --delay, --producers or --in-flight.");
        }
        try (BenchRun run = open("routes", options);
                GqClient client = common.connect()) {
            LoadSpec spec = options.spec(run.topic(), 0, Optional.empty());
            return run.report(
                    RouteLoad.run(client, spec, options, Math.max(1, options.fill.bytes() / options.size.bytes())));
        }
    }

    private BenchRun open(String work, BenchOptions options) {
        Driver driver = connect.apply(common);
        try (LateNotice silence = common.explainSilence(driver::unreachable, common.timeout(TIMEOUT), terminal)) {
            return BenchRun.open(work, options, driver, terminal, common.json());
        }
    }

    int run(String... args) {
        return new Commands(new CommandLine(this), terminal).run(args);
    }
}
