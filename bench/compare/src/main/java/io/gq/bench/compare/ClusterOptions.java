package io.gq.bench.compare;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Where and how a benchmark runs its brokers. */
final class ClusterOptions {

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of each broker. Default: ${DEFAULT-VALUE}.")
    String heap = "1g";

    @Option(
            names = "--port-offset",
            paramLabel = "P",
            description =
                    "Added to every port: gq's as in start-cluster.sh, and Kafka's 9191+n and 9291+n. Default: ${DEFAULT-VALUE}.")
    int portOffset = 12_000;

    @Option(names = "--dir", paramLabel = "DIR", required = true, description = "Directory for data and logs.")
    Path dir = Path.of("");

    @Option(names = "--home", required = true, hidden = true)
    Path home = Path.of("");

    GqCluster gq() {
        return gq(home, "gq");
    }

    /** The brokers that are built in {@code project}, with their files in a folder of that name. */
    GqCluster gq(Path project, String name) {
        return new GqCluster(project, dir.resolve(name).toAbsolutePath(), portOffset, heap);
    }

    KafkaCluster kafka(String version, Path jars) {
        return new KafkaCluster(version, jars, dir.resolve("kafka").toAbsolutePath(), portOffset, heap);
    }
}
