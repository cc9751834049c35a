package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import io.gq.bench.load.Driver.SenderOptions;
import io.gq.bench.load.Load;
import io.gq.bench.load.LoadSpec;
import io.gq.bench.load.LoadWatcher;
import io.gq.bench.load.Payloads;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/** Gives the brokers' JIT compilers time before a measurement. */
final class WarmUp {

    private static final int PARTITIONS = 100;
    private static final int PRODUCERS = 4;
    private static final int IN_FLIGHT_MAX = 16;
    private static final Duration ROUND = Duration.ofSeconds(10);

    private WarmUp() {}

    /** Runs rounds, numbered from 1, until the time has passed. The last round is completed. */
    static void repeat(Duration time, IntConsumer round) {
        long endNanos = System.nanoTime() + time.toNanos();
        for (int number = 1; System.nanoTime() - endNanos < 0; number++) {
            round.accept(number);
        }
    }

    /** Repeatedly creates a topic, sends it one record per request and deletes it, so that elections are compiled too. */
    static void withSmallRecords(Cluster cluster, Duration time, PrintStream log) {
        Duration round = time.compareTo(ROUND) < 0 ? time : ROUND;
        repeat(time, number -> {
            String topic = "warm-up-" + number;
            LoadSpec spec = new LoadSpec(
                    topic,
                    Payloads.generated(1 << 10, new SplittableRandom(1)),
                    PRODUCERS,
                    IN_FLIGHT_MAX,
                    0,
                    new SenderOptions(OptionalInt.of(128), Optional.of(Duration.ZERO)),
                    Duration.ZERO,
                    round);
            try (Driver driver = cluster.connect()) {
                driver.createTopic(topic, PARTITIONS, Servers.COUNT, Map.of());
                long records = Load.produce(driver, spec, LoadWatcher.NONE).records();
                driver.deleteTopic(topic);
                log.println(cluster.name() + ": " + topic + ": " + records + " records");
            }
        });
    }
}
