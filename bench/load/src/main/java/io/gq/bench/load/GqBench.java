package io.gq.bench.load;

import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.Commands;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.LateNotice;
import io.gq.cli.support.Terminal;
import io.gq.core.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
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
        synopsisSubcommandLabel = "produce|consume|e2e|idle|groups|queue",
        description = {
            "Puts load on a cluster and measures: records/s, MB/s and latency.",
            "Latency counts from the time a record was meant to be sent, so that a stall is seen by every record it holds up."
        })
public final class GqBench implements ClusterCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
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
        System.exit(new GqBench(Terminal.ofProcess(), GqBench::driver).run(args));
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
            description = "Writes, at full speed or at a fixed rate.")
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
            description =
                    "Fills a topic of its own, or takes one that is there, and reads it with one consumer, over and over.")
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
            description = "Writes and reads at the same time: latency to the acknowledgement and to the consumer.")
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
            description = "Connects many clients that do nothing, holds them for --time, and asks each once more.")
    int idle(
            @Mixin BenchOptions options,
            @Option(
                            names = "--clients",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Each with its own connections. Default: ${DEFAULT-VALUE}.")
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
            description =
                    "Writes, and lets workers of a queue take and acknowledge each record: latency to the acknowledgement and to a worker.")
    int queue(
            @Mixin BenchOptions options,
            @Option(
                            names = "--workers",
                            paramLabel = "N",
                            defaultValue = "8",
                            description = "Default: ${DEFAULT-VALUE}.")
                    int workers,
            @Option(names = "--jobs", description = "Each record is a job, with an id of its own.") boolean jobs)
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
            description =
                    "Lets many consumer groups share a topic without records, holds them for --time, and lets each consumer commit.")
    int groups(
            @Mixin BenchOptions options,
            @Option(
                            names = "--groups",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Default: ${DEFAULT-VALUE}.")
                    int groups,
            @Option(
                            names = "--members",
                            paramLabel = "N",
                            defaultValue = "2",
                            description = "Consumers of a group, at most --partitions. Default: ${DEFAULT-VALUE}.")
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
