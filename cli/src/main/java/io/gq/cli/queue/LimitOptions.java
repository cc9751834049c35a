package io.gq.cli.queue;

import io.gq.cli.support.UsageException;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import picocli.CommandLine.Option;

/** How much of a queue goes on at a time. */
public final class LimitOptions {

    @Option(
            names = "--running-max",
            paramLabel = "N",
            description = "So many are with workers at a time, over the whole queue. Default: any number.")
    int running;

    @Option(
            names = "--rate",
            paramLabel = "N/s|N/m|N/h",
            description = "So many are given to workers. Default: no limit.")
    String rate = "";

    @Option(
            names = "--key-running-max",
            paramLabel = "N",
            description =
                    "So many of one key are with workers at a time, so that one customer cannot hold up the others.")
    int keyRunning;

    @Option(names = "--key-rate", paramLabel = "N/s|N/m|N/h", description = "So many of one key are given to workers.")
    String keyRate = "";

    public QueueLimits limits() {
        try {
            return new QueueLimits(running, Rate.of(rate), keyRunning, Rate.of(keyRate));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
