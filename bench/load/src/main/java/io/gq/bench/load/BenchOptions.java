package io.gq.bench.load;

import io.gq.bench.load.Driver.SenderOptions;
import io.gq.cli.support.Values;
import io.gq.core.ByteSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What every workload of {@code gq bench} understands. */
final class BenchOptions {

    private static final long SEED = 1;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Use this existing topic, and keep it. Default: a temporary topic.")
    @Nullable
    String topic;

    @Option(
            names = "--partitions",
            paramLabel = "P",
            defaultValue = "6",
            description = "Number of partitions of the temporary topic. Default: ${DEFAULT-VALUE}.")
    int partitions = 6;

    @Option(
            names = "--replicas",
            paramLabel = "R",
            defaultValue = "0",
            description = "Replication factor of the temporary topic. Default: the cluster's default.")
    int replicas;

    /** Records have ids of their own; of the command, not of its user. */
    boolean jobs;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A setting of the temporary topic. May be repeated.")
    Map<String, String> config = Map.of();

    @Option(names = "--keep", description = "Do not delete the temporary topic.")
    boolean keep;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            defaultValue = "1KB",
            description = "Size of each generated record value. Default: ${DEFAULT-VALUE}.")
    ByteSize size = new ByteSize(1 << 10);

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Send the lines of this file in a loop instead of generated values.")
    @Nullable
    Path file;

    @Option(
            names = "--producers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of producers, each with its own connections. Default: ${DEFAULT-VALUE}.")
    int producers = 1;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Maximum unacknowledged records per producer. Default: limited only by the producer's buffer.")
    int inFlight;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second across all producers, regardless of response times;"
                    + " 0 is unlimited. Default: 1000 for e2e and queue, otherwise 0.")
    @Nullable
    Double rate;

    @Option(
            names = "--batch-bytes",
            paramLabel = "SIZE",
            description = "Maximum batch size before compression. Default: the SDK's default.")
    @Nullable
    ByteSize batchBytes;

    @Option(
            names = "--linger",
            paramLabel = "TIME",
            description = "How long to wait for a batch to fill. Default: 0ms for"
                    + " e2e and queue, otherwise the SDK's default.")
    @Nullable
    Duration linger;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            description = "Delay the delivery of each record by this long (produce only).")
    @Nullable
    Duration delay;

    @Option(
            names = "--fill",
            paramLabel = "SIZE",
            defaultValue = "256MB",
            description = "Amount of data to write to the temporary topic first"
                    + " (consume and routes only). Default: ${DEFAULT-VALUE}.")
    ByteSize fill = new ByteSize(256 << 20);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long to run the load before measuring. Default: ${DEFAULT-VALUE}.")
    Duration warmUp = Duration.ofSeconds(10);

    @Option(
            names = "--time",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to measure. Default: ${DEFAULT-VALUE}.")
    Duration time = Duration.ofSeconds(30);

    /** @param rateDefault where none is given */
    LoadSpec spec(String name, double rateDefault, Optional<Duration> lingerDefault) throws IOException {
        if (size.bytes() < 1 || size.bytes() > 1 << 20) {
            throw new IllegalArgumentException("--size: " + size + " (expected: 1 to 1MB)");
        }
        Payloads payloads = file == null
                ? Payloads.generated(size.toIntExact(), new SplittableRandom(SEED))
                : Payloads.linesOf(file);
        return new LoadSpec(
                name,
                payloads,
                producers,
                inFlight,
                rate == null ? rateDefault : rate,
                new SenderOptions(
                        batchBytes == null
                                ? OptionalInt.empty()
                                : OptionalInt.of(Values.toInt("--batch-bytes", batchBytes)),
                        linger == null ? lingerDefault : Optional.of(linger),
                        Optional.ofNullable(delay),
                        jobs),
                warmUp,
                time);
    }
}
