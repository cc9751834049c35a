package io.gq.cli.restore;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.QueueDescription;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the cluster holds before a restore.
 *
 * @param topics by name
 * @param queues the topic of each queue
 */
record TargetCluster(int brokers, Map<String, Existing> topics, Map<String, String> queues) {

    /** @param source empty unless the topic was restored or imported */
    record Existing(String source, boolean loading) {}

    static TargetCluster describe(GqClient client, Duration limit) {
        try (Admin admin = client.admin().within(limit)) {
            return new TargetCluster(
                    admin.describeCluster().brokers().size(),
                    admin.listTopics().stream()
                            .collect(Collectors.toMap(
                                    TopicDescription::name, topic -> new Existing(topic.source(), topic.loading()))),
                    client.queues().within(limit).list().stream()
                            .collect(Collectors.toMap(QueueDescription::name, QueueDescription::topic)));
        }
    }
}
