package io.gq.cli.cluster;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What help and completion know of {@code gq dev}. {@code bin/gq} starts the broker itself for it: this program does not hold one. */
@Command(
        name = "dev",
        customSynopsis = "gq dev [--dir=DIR | --ephemeral] [--port-offset=N] [--set=KEY=VALUE]...",
        mixinStandardHelpOptions = true,
        description = {"Run a single broker for development.", "The broker runs until you press Ctrl-C."})
@SuppressWarnings("UnusedVariable") // the options are for help and completion
@CommandHelp(subject = Subject.DEVELOPMENT, examples = "gq dev --ephemeral")
public final class DevCommand implements Callable<Integer> {

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for the data and the log file. Default: gq-data.")
    private Path dir = Path.of("gq-data");

    @Option(names = "--ephemeral", description = "Use a temporary directory and delete it on exit.")
    private boolean ephemeral;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            description = "Add N to every port, including 9092 (clients), 19092 (Kafka), 5672 (AMQP) and 8081 (HTTP).")
    private int portOffset;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Override a broker setting; see configs/broker.yaml. May be repeated.")
    private List<String> set = new ArrayList<>();

    @Override
    public Integer call() {
        throw new UsageException("dev must be the first argument: gq dev [options]");
    }
}
