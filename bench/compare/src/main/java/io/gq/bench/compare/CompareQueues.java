package io.gq.bench.compare;

import io.gq.bench.load.BenchReport;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The comparison of queues, started by {@code bench/compare/queues.sh}. */
@Command(
        name = "queues.sh",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Puts the same load on a queue of gq, of NATS JetStream and of RabbitMQ, each with three servers on this machine, one "
                    + "system at a time and by turns: at full speed, at 1,000 records a second, and at that rate while the server "
                    + "that leads the queue is killed. Records have 1 KB, eight workers acknowledge each of them.",
            "nats-server and rabbitmq-server are taken from the PATH; what is not there is left out. They run with the rights "
                    + "of whoever starts this, listen on 127.0.0.1 only, and leave nothing behind.",
            "The table goes to standard output, what happens to standard error."
        },
        footer = {"", "Exit codes: 0 measured; 1 a confirmed record was lost, or a system failed; 2 usage."})
public final class CompareQueues implements Callable<Integer> {

    enum Subject {
        GQ,
        AMQP,
        AMQP_FOLLOWER,
        NATS,
        NATS_DEFAULT,
        RABBITMQ
    }

    enum Output {
        TABLE,
        JSON
    }

    @Option(names = "--quick", description = "One turn, short: about 5 minutes.")
    boolean quick;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "SYSTEM",
            defaultValue = "gq,nats,nats_default,rabbitmq",
            description =
                    "gq, nats (syncs each record), nats_default (syncs every two minutes), rabbitmq; these are the default. "
                            + "amqp and amqp_follower are gq with RabbitMQ's client, through the queue's leader and through another broker. "
                            + "The first one is compared with the others.")
    List<Subject> only = List.of(Subject.values());

    @Option(names = "--turns", paramLabel = "N", description = "Runs of each system. Default: 3; with --quick 1.")
    @Nullable
    Integer turns;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "Measured in each of the three loads. Default: 30; with --quick 10.")
    @Nullable
    Integer seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Load on new servers before throughput is measured. Each of the two later loads warms up for half as long. Default: 30; with --quick 10.")
    @Nullable
    Integer warmUpSeconds;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "1g",
            description = "Of each broker of gq. Default: 1g.")
    String heap = "1g";

    @Option(
            names = "--port-offset",
            paramLabel = "P",
            description =
                    "Added to every port: gq as in start-cluster.sh, the others 9391 to 9694. Default: ${DEFAULT-VALUE}.")
    int portOffset = 12_000;

    @Option(names = "--dir", paramLabel = "DIR", required = true, description = "Where data goes while it runs.")
    Path dir = Path.of("");

    @Option(names = "--home", required = true, hidden = true)
    Path home = Path.of("");

    /** Empty where there is none. */
    @Option(names = "--nats-server", required = true, hidden = true)
    String natsServer = "";

    @Option(names = "--nats-version", required = true, hidden = true)
    String natsVersion = "";

    /** The directory of RabbitMQ's programs; empty where there is none. */
    @Option(names = "--rabbitmq-bin", required = true, hidden = true)
    String rabbitBin = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            defaultValue = "table",
            description =
                    "json: an array of {system, confirmed_is, turns, figures, ratios, confirmed, lost, reason}; ratios above "
                            + "1 are in the first system's favour.")
    Output output = Output.TABLE;

    public static void main(String[] args) {
        System.exit(new CommandLine(new CompareQueues())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .execute(args));
    }

    @Override
    public Integer call() {
        PrintStream err = System.err;
        int turnCount = turns != null ? turns : quick ? 1 : 3;
        int time = seconds != null ? seconds : quick ? 10 : 30;
        int warmUp = warmUpSeconds != null ? warmUpSeconds : quick ? 10 : 30;
        if (turnCount < 1 || time < 5 || warmUp < 0) {
            err.println("--turns: " + turnCount + ", --time: " + time + ", --warm-up: " + warmUp
                    + " (expected: >= 1, >= 5, >= 0)");
            return CommandLine.ExitCode.USAGE;
        }
        Path data = dir.resolve("queues").toAbsolutePath();
        List<QueueServers> systems = systems(data);
        if (systems.isEmpty()) {
            err.println("queues.sh: none of " + only + " is installed (expected: at least one)");
            return CommandLine.ExitCode.SOFTWARE;
        }
        err.println("three servers each, Java " + Runtime.version() + ", "
                + Runtime.getRuntime().availableProcessors() + " processors, clients on the same machine");
        QueueComparison comparison =
                new QueueComparison(systems, Duration.ofSeconds(warmUp), Duration.ofSeconds(time), err);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            comparison.cancel();
                            Commands.deleteTree(data);
                        },
                        "compare-end"));
        List<QueueResult> results = comparison.run(turnCount);
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        out.print(output == Output.JSON ? BenchReport.json(QueueTable.json(results)) + "\n" : QueueTable.text(results));
        out.flush();
        return results.stream().allMatch(QueueResult::passed) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private List<QueueServers> systems(Path data) {
        List<QueueServers> systems = new ArrayList<>();
        for (Subject subject : only) {
            Path own = data.resolve(subject.name().toLowerCase(Locale.ROOT));
            switch (subject) {
                case GQ -> systems.add(new GqCluster(home, own, portOffset, heap));
                case AMQP, AMQP_FOLLOWER ->
                    systems.add(new GqAmqpServers(new GqCluster(home, own, portOffset, heap), subject == Subject.AMQP));
                case NATS, NATS_DEFAULT -> {
                    if (!natsServer.isEmpty()) {
                        systems.add(new NatsServers(
                                Path.of(natsServer), natsVersion, subject == Subject.NATS, own, portOffset));
                    }
                }
                case RABBITMQ -> {
                    if (!rabbitBin.isEmpty()) {
                        systems.add(new RabbitServers(Path.of(rabbitBin), own, portOffset));
                    }
                }
            }
        }
        return systems;
    }
}
