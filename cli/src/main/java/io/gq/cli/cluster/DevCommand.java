package io.gq.cli.cluster;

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
        description = "Runs one broker for development, until Ctrl-C.")
@SuppressWarnings("UnusedVariable") // the options are for help and completion
public final class DevCommand implements Callable<Integer> {

    @Option(names = "--dir", paramLabel = "DIR", description = "Where data and log stay. Default: gq-data.")
    private Path dir = Path.of("gq-data");

    @Option(names = "--ephemeral", description = "Begins empty and leaves nothing.")
    private boolean ephemeral;

    @Option(names = "--port-offset", paramLabel = "N", description = "Added to each port: 9092 and 8081 by default.")
    private int portOffset;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Sets one option of configs/broker.yaml.")
    private List<String> set = new ArrayList<>();

    @Override
    public Integer call() {
        throw new UsageException("dev: not the first argument (expected: gq dev [options])");
    }
}
