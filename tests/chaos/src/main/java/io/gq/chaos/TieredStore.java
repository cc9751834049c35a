package io.gq.chaos;

import io.gq.chaos.workload.Workload;
import io.gq.client.GqClient;
import io.gq.client.admin.ObjectVerification;
import io.gq.client.admin.ReplicaDescription;
import io.gq.core.TopicPartition;
import io.gq.core.service.TierState;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The object store of a run with tiered topics. */
final class TieredStore {

    private static final int SWEEP_WAIT_S = 60;

    private TieredStore() {}

    /** Every eviction fills a file of the Raft log. Beside the other workloads of a soak, frequent ones would saturate two cores. */
    static Map<String, String> topicConfig(ChaosPlan plan) {
        String localMs = plan.has(RunOption.RESOURCES) ? "30000" : "2000";
        return Map.of("tiered", "true", "local_retention_ms", localMs, "local_retention_bytes", "65536");
    }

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
    static Workload.Report report(ClusterFixture cluster, int partitions) {
        CheckResult.Builder result = new CheckResult.Builder();
        long evicted;
        try (GqClient client = cluster.connect()) {
            evicted = client.admin().describeTopic(ChaosRun.TOPIC).replicas().stream()
                    .map(ReplicaDescription::tier)
                    .filter(Objects::nonNull)
                    .mapToLong(TierState::localStartOffset)
                    .sum();
            result.expectSome("records that replicas have evicted", evicted);
            for (int partition = 0; partition < partitions; partition++) {
                compare(client, new TopicPartition(ChaosRun.TOPIC, partition), result);
            }
        }
        return new Workload.Report(result.build(), "tiering: replicas have evicted " + evicted + " records", List.of());
    }

    /** A new leader needs a deletion delay before it sweeps what its predecessor has left. */
    private static void compare(GqClient client, TopicPartition partition, CheckResult.Builder result) {
        for (int second = 0; second < SWEEP_WAIT_S; second++) {
            ObjectVerification check =
                    client.admin().verifyReadingObjects(partition).objects();
            if (check != null && (check.damaged() > 0 || (check.error().isEmpty() && check.uncatalogued() == 0))) {
                check.damage().forEach(damage -> result.add(FindingKind.LOST_MIDDLE, partition, -1, damage));
                return;
            }
            Pause.of(Duration.ofSeconds(1));
        }
        result.expectSome("checks in which the store equalled the catalogue of " + partition, 0);
    }
}
