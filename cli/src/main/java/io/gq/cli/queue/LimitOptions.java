package io.gq.cli.queue;

import io.gq.client.queue.QueueChanges;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a queue's concurrency and rate limits. */
public final class LimitOptions {

    @Option(
            names = "--running-max",
            paramLabel = "N",
            description = "Maximum number of records leased at a time, or 0 for no limit.")
    @Nullable
    Integer running;

    @Option(names = "--rate", paramLabel = "N/s|N/m|N/h", description = "Maximum delivery rate for the queue, or none.")
    @Nullable
    String rate;

    @Option(
            names = "--key-running-max",
            paramLabel = "N",
            description = "Maximum number of records leased at a time per key, or 0 for no limit.")
    @Nullable
    Integer keyRunning;

    @Option(names = "--key-rate", paramLabel = "N/s|N/m|N/h", description = "Maximum delivery rate per key, or none.")
    @Nullable
    String keyRate;

    public QueueLimits limits() {
        return over(QueueLimits.NONE);
    }

    /** Returns the given limits with the specified options applied. */
    public QueueLimits over(QueueLimits base) {
        return new QueueLimits(
                running == null ? base.running() : running,
                rate == null ? base.rate() : parse(rate),
                keyRunning == null ? base.keyRunning() : keyRunning,
                keyRate == null ? base.keyRate() : parse(keyRate));
    }

    /** Returns the specified options as command-line text, each with a leading space. */
    public String arguments() {
        return (running == null ? "" : " --running-max " + running)
                + (rate == null ? "" : " --rate " + rate)
                + (keyRunning == null ? "" : " --key-running-max " + keyRunning)
                + (keyRate == null ? "" : " --key-rate " + keyRate);
    }

    void addTo(QueueChanges changes) {
        Optional.ofNullable(running).ifPresent(changes::runningMax);
        Optional.ofNullable(rate).map(LimitOptions::parse).ifPresent(changes::rate);
        Optional.ofNullable(keyRunning).ifPresent(changes::keyRunningMax);
        Optional.ofNullable(keyRate).map(LimitOptions::parse).ifPresent(changes::keyRate);
    }

    private static Rate parse(String text) {
        return text.equals("none") || text.equals("0") ? Rate.NONE : Rate.of(text);
    }
}
