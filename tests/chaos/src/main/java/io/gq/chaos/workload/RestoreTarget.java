package io.gq.chaos.workload;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Restores a backup into a new cluster of one broker on loopback.
 *
 * @param dir of the run
 */
public record RestoreTarget(Path dir) {

    /** Returns the result of the inspection, or a finding if the point cannot be restored. */
    CheckResult restore(Path location, long point, Function<GqClient, CheckResult> inspection) {
        ClusterFixture.Builder builder = ClusterFixture.named("restored")
                .profile(Profile.PROCESSES)
                .dir(dir.resolve("restored-" + point))
                .nodes(1)
                .set("groups.shards", "4")
                .set("tiering.location", dir.toAbsolutePath().toString()); // for restored topics that are tiered
        try (ClusterFixture cluster = builder.start()) {
            return restoreInto(cluster, location, point, inspection);
        }
    }

    private static CheckResult restoreInto(
            ClusterFixture cluster, Path location, long point, Function<GqClient, CheckResult> inspection) {
        Tool.Run run = new AdminTool(cluster)
                .run("restore", "--from", location.toString(), "--point", Long.toString(point), "--no-security");
        if (run.exit() != 0) {
            CheckResult.Builder failed = new CheckResult.Builder();
            failed.add(
                    FindingKind.BACKUP_INCOMPLETE,
                    TopicPartition.CONTROLLER,
                    -1,
                    "The restore of point " + point + " failed: " + run.err().strip());
            return failed.build();
        }
        try (GqClient client = cluster.connect()) {
            return inspection.apply(client);
        }
    }
}
