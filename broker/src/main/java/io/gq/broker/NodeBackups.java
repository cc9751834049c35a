package io.gq.broker;

import io.gq.broker.backup.BackupAccess;
import io.gq.broker.backup.BackupService;
import io.gq.broker.backup.BackupSource;
import io.gq.broker.backup.BackupsEndpoint;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.core.security.Authorizer;
import java.util.List;
import java.util.Map;

/** Assembles a node's part in backups. */
final class NodeBackups {

    private NodeBackups() {}

    /** Starts to expire sessions; that ends with the runtime's scheduler. */
    static BackupsEndpoint start(BrokerRuntime runtime, NodeState state, BackupSource source, Authorizer authorizer) {
        runtime.metrics()
                .gauges(
                        "gq_backup_age_seconds",
                        "Age of the newest restore point that a backup has stored; absent until the first backup",
                        () -> age(state));
        return new BackupsEndpoint(new BackupService(new BackupService.Environment(
                source,
                new BackupAccess(authorizer, runtime.audit()),
                state.pauseGate(),
                runtime.scheduler(),
                runtime.threads().calls(),
                runtime.threads().reads(),
                state.clock(),
                runtime.nanoClock(),
                runtime.random())));
    }

    private static List<BrokerMetrics.Labelled> age(NodeState state) {
        long lastMs = state.images().image().lastBackupMs();
        return lastMs == 0
                ? List.of()
                : List.of(new BrokerMetrics.Labelled(
                        Map.of(), Math.max(0, state.clock().millis() - lastMs) / 1000.0));
    }
}
