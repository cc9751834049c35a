package io.gq.broker;

import io.gq.broker.audit.AuditLog;
import io.gq.broker.config.LoggingConfig;
import io.gq.broker.config.PartitionJsonEncoder;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.CertificateGauges;
import io.gq.broker.metrics.NodeGauges;
import io.gq.broker.metrics.ReplicationGauges;
import io.gq.broker.metrics.TopicMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.tiering.TierGauges;
import io.gq.broker.tls.Certificates;
import io.gq.core.TopicPartition;
import io.gq.core.service.Principal;
import java.util.Map;

/** Connects a broker's state to the metrics and log fields that are derived from it. */
final class NodeMonitoring {

    private NodeMonitoring() {}

    static void register(BrokerRuntime runtime, NodeState state, NodeStorage disk, NodeUtilization utilization) {
        BrokerMetrics metrics = runtime.metrics();
        watchCertificates(runtime);
        runtime.scheduler().every(AuditLog.PERIOD, runtime.audit()::summarize);
        metrics.counter(
                "gq_audit_dropped",
                "Events that could not be written to the audit log",
                Map.of(),
                runtime.audit()::dropped);
        new TopicMeters(state.hosted()).register(metrics);
        new TierGauges(state.hosted()).register(metrics);
        new ReplicationGauges(runtime.node(), state.hosted(), state.images(), state.member(), state::heardLately)
                .register(metrics);
        metrics.gauge(
                "gq_config_overrides",
                "Settings changed with set-config, which a restart will revert",
                Map.of(),
                runtime.live()::overrideCount);
        metrics.gauge(
                "gq_disk_reserve_bytes",
                "Free bytes below which produce requests are rejected",
                Map.of(),
                () -> runtime.live().current().storage().diskReserveBytes().bytes());
        metrics.gauge(
                "gq_clock_timestamp_seconds",
                "Unix time according to this broker's wall clock",
                Map.of(),
                () -> runtime.clock().millis() / 1000.0);
        if (runtime.config().logging().format() == LoggingConfig.Format.JSON) {
            ImageHolder images = state.images();
            PartitionJsonEncoder.resolveGroupsWith(id -> images.image()
                    .group(id)
                    .map(group -> new TopicPartition(
                            group.topic().name(), group.partition().partition())));
        }
        NodeGauges.register(
                metrics,
                state.hosted(),
                state.leaders(),
                state.images(),
                utilization::produceBytesPerS,
                disk::distrusted,
                disk.guard());
    }

    private static void watchCertificates(BrokerRuntime runtime) {
        Certificates certificates = runtime.certificates();
        CertificateGauges.register(runtime.metrics(), certificates, runtime.clock());
        Principal self = new Principal(Principal.BROKER, runtime.node().toString());
        Runnable reload = () -> {
            // The names come first, because a certificate with a new name is accepted only if it is among them.
            certificates
                    .peers()
                    .reload(certificates.shownToPeers())
                    .ifPresent(change -> runtime.audit().record(change.toAuditEvent(self)));
            certificates.reload().forEach(change -> runtime.audit().record(change.toAuditEvent(self)));
        };
        runtime.scheduler()
                .every(
                        Certificates.RELOAD_INTERVAL,
                        () -> runtime.threads().disk().execute(reload));
    }
}
