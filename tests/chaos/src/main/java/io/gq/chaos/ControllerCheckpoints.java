package io.gq.chaos;

import io.gq.chaos.workload.Workload;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.testing.history.CheckResult;
import java.util.List;

/** Confirms that a run with frequent controller checkpoints had some, and counts how often the brokers loaded one. */
final class ControllerCheckpoints {

    private ControllerCheckpoints() {}

    static void configure(ClusterFixture.Builder builder) {
        builder.set("raft.controller_snapshot_entries", "100"); // the lowest value allowed
    }

    static Workload.Report report(ClusterFixture cluster) {
        CheckResult.Builder result = new CheckResult.Builder();
        result.expectSome(
                "brokers with a controller checkpoint",
                cluster.brokers().stream()
                        .filter(broker -> DataFiles.all(broker.dataDir()).stream()
                                .anyMatch(file -> file.endsWith("image.checkpoint")))
                        .count());
        return new Workload.Report(
                result.build(),
                "controller checkpoints: " + logged(cluster, "controller state restored") + " loaded from disk, "
                        + logged(cluster, "controller snapshot installed") + " installed from the leader",
                List.of());
    }

    private static long logged(ClusterFixture cluster, String message) {
        return cluster.brokers().stream()
                .map(FixtureBroker::output)
                .flatMap(String::lines)
                .filter(line -> line.contains(message))
                .count();
    }
}
