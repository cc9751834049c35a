package io.gq.cli.cluster;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.UsageException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Lists {@code gq bench} in help and completion. The benchmark is a separate program, which {@code bin/gq} starts. */
@Command(
        name = "bench",
        customSynopsis = "gq bench COMMAND [OPTIONS]",
        mixinStandardHelpOptions = true,
        description = {"Measure a cluster's throughput and latency.", "Run gq bench --help to list the benchmarks."})
@CommandHelp(subject = Subject.DEVELOPMENT, examples = "gq bench produce")
public final class BenchCommand implements Callable<Integer> {

    @Override
    public Integer call() {
        throw new UsageException("bench must be the first argument: gq bench COMMAND [options]");
    }
}
