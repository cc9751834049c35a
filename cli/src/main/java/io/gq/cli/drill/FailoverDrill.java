package io.gq.cli.drill;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ConnectionOptions;
import io.gq.cli.support.HelpLayout;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Kills, stops or pauses leaders of a running cluster under load and says what that cost. Started by {@code scripts/failover-drill.sh}. */
@Command(
        name = "failover-drill",
        mixinStandardHelpOptions = true,
        customSynopsis = "failover-drill --dir=DIR [OPTIONS] -- COMMAND...",
        description = {
            "Measure failover by disrupting leaders under load.",
            "Each trial kills, stops or pauses the broker that leads a partition and"
                    + " measures the pause until each of its partitions acknowledges again. The drill then reads the whole topic to"
                    + " check that no acknowledged record was lost, duplicated or reordered."
        },
        footer = {
            "Exit codes: 0 passed; 1 records were lost, duplicated or"
                    + " reordered, or the drill could not finish; 2 usage."
        })
@CommandHelp(examples = "failover-drill --dir data --mode pause -- scripts/start-cluster.sh")
public final class FailoverDrill implements Callable<Integer> {

    private static final List<String> MODES =
            Stream.of(Fault.values()).map(Fault::label).toList();

    @Option(
            names = "--mode",
            paramLabel = "kill|stop|pause",
            defaultValue = "kill",
            description = "Fault to inject: kill (SIGKILL), stop (SIGTERM) or pause"
                    + " (SIGSTOP, then SIGCONT). Default: ${DEFAULT-VALUE}.")
    String mode = "kill";

    @Option(
            names = "--pause-seconds",
            paramLabel = "S",
            defaultValue = "10",
            description = "How long a broker stays paused. Default: ${DEFAULT-VALUE}.")
    int pauseSeconds;

    @Option(
            names = "--settle-seconds",
            paramLabel = "S",
            defaultValue = "20",
            description = "How long the load runs on a healthy cluster before each trial. Default: ${DEFAULT-VALUE}.")
    int settleSeconds;

    @Option(
            names = "--trials",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of trials. Default: ${DEFAULT-VALUE}.")
    int trials;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            required = true,
            description = "Cluster directory, which contains run/brokerN.pid for each broker.")
    Path dir;

    @Option(
            names = "--partitions",
            paramLabel = "P",
            defaultValue = "3",
            description = "Number of partitions of the drill's topic. Default: ${DEFAULT-VALUE}.")
    int partitions;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor. Default: 3, or the number of brokers if that is lower.")
    int replicas;

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "1000",
            description = "Records per second across all partitions. Default: ${DEFAULT-VALUE}.")
    int rate;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format. json prints one object with mode, trials,"
                    + " gap_ms_p50, gap_ms_max, acked, lost, duplicated, reordered, pause_ms_p50 and pause_ms_max.")
    String output;

    @Option(names = "--keep", description = "Keep the drill's topic.")
    boolean keep;

    @Parameters(
            paramLabel = "COMMAND",
            arity = "1..*",
            description =
                    "Command, given after --, that restarts the stopped brokers and returns when all are healthy.")
    List<String> start;

    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    public static CommandLine commandLine() {
        CommandLine command = new CommandLine(new FailoverDrill());
        HelpLayout.install(command);
        return command;
    }

    private GqClient connect() {
        return connection.resolve(System.getenv()).client().build();
    }

    @Override
    public Integer call() {
        if (trials < 1
                || replicas < 0
                || partitions < 1
                || rate < 1
                || pauseSeconds < 1
                || settleSeconds < 0
                || !MODES.contains(mode)
                || !List.of("table", "json").contains(output)) {
            System.err.println(
                    "mode: " + mode + ", trials: " + trials + ", partitions: " + partitions + ", rate: " + rate
                            + ", pause: " + pauseSeconds + " s, output: " + output
                            + " (expected: one of " + MODES + ", at least 1 each, table or json)");
            return CommandLine.ExitCode.USAGE;
        }
        String topic = "failover-drill-" + System.currentTimeMillis();
        try (GqTarget target = new GqTarget(this::connect, dir, start)) {
            Drill drill = new Drill(
                    target,
                    new Drill.Settings(
                            topic,
                            partitions,
                            replicas,
                            trials,
                            rate,
                            Fault.valueOf(mode.toUpperCase(Locale.ROOT)),
                            Duration.ofSeconds(pauseSeconds),
                            Duration.ofSeconds(settleSeconds)),
                    System.err);
            DrillReport report = drill.run();
            report.print(output.equals("json") ? System.err : System.out);
            if (output.equals("json")) {
                System.out.println(report.json());
            }
            boolean clean = report.verdict().clean();
            if (clean && !keep) {
                drill.cleanUp();
            } else {
                System.err.println("kept topic " + topic);
            }
            return clean ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } catch (DrillFailure | GqException | UsageException e) {
            System.err.println("failover-drill: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }
}
