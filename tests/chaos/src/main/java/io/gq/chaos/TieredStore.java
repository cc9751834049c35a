package io.gq.chaos;

import io.gq.chaos.workload.Workload;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.CheckResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** The object store of a run with tiered topics. */
final class TieredStore {

    static final Map<String, String> TOPIC_CONFIG =
            Map.of("tiered", "true", "local_retention_ms", "2000", "local_retention_bytes", "65536");

    private TieredStore() {}

    static void configure(ClusterFixture.Builder builder, ChaosPlan plan) {
        builder.set("tiering.location", plan.bucket().orElseGet(() -> directory(plan)))
                .set("tiering.extent_bytes", "16KB")
                .set("tiering.deletion_delay", "5s");
    }

    private static String directory(ChaosPlan plan) {
        try {
            return Files.createDirectories(plan.dir().toAbsolutePath().resolve("store"))
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The standard checks have read every replica by now, so they have covered the evicted records. */
    static Workload.Report report(ClusterFixture cluster) {
        long bytes = Math.round(cluster.brokers().stream()
                .mapToDouble(broker ->
                        broker.metric("gq_tier_downloaded_bytes_total").orElse(0.0))
                .sum());
        CheckResult.Builder result = new CheckResult.Builder();
        result.expectSome("bytes read from the object store", bytes);
        return new Workload.Report(result.build(), "tiering: " + bytes + " bytes read from the store", List.of());
    }
}
