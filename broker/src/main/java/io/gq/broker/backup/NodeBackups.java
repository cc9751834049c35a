package io.gq.broker.backup;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.grpc.BindableService;
import java.util.List;
import java.util.Map;

/** Assembles a node's part in backups. */
public final class NodeBackups {

    private NodeBackups() {}

    /** Starts to expire sessions; that ends with the runtime's scheduler. */
    public static BindableService wire(FeatureContext node, ShardedGroupService groups) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        runtime.metrics()
                .gauges(
                        "gq_backup_age_seconds",
                        "Age of the newest restore point that a backup has stored; absent until the first backup",
                        () -> age(state));
        return new BackupsEndpoint(new BackupService(new BackupService.Environment(
                new HostedBackupSource(
                        state.images(),
                        state.hosted(),
                        groups,
                        node.proposals(),
                        node.changes(),
                        node.requestTimeout()),
                new BackupAccess(node.permissions().authorizer(), runtime.audit()),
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
