package io.gq.cli.restore;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.ClusterDescription;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the cluster holds before a restore.
 *
 * @param topics by name
 * @param queues the topic of each queue
 */
record TargetCluster(int brokers, Map<String, Existing> topics, Map<String, String> queues, Set<String> routes) {

    /** @param source empty unless the topic was restored or imported */
    record Existing(String source, boolean loading) {}

    static TargetCluster describe(GqClient client, Duration limit) {
        try (Admin admin = client.admin().within(limit)) {
            ClusterDescription cluster = admin.describeCluster();
            if (cluster.featureLevel() < Feature.LOADING.level()) {
                throw RestorePlanner.failure(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "A restore needs feature level " + Feature.LOADING.level() + ", but the cluster is at level "
                                + cluster.featureLevel() + ".",
                        "upgrade every broker, and run gq-admin finalize-upgrade");
            }
            return new TargetCluster(
                    cluster.brokers().size(),
                    admin.listTopics().stream()
                            .collect(Collectors.toMap(
                                    TopicDescription::name, topic -> new Existing(topic.source(), topic.loading()))),
                    client.queues().within(limit).list().stream()
                            .collect(Collectors.toMap(QueueDescription::name, QueueDescription::topic)),
                    admin.routes().list().stream()
                            .map(status -> status.route().name())
                            .collect(Collectors.toSet()));
        }
    }
}
