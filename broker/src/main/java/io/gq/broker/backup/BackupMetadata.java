package io.gq.broker.backup;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.TopicImage;
import io.gq.core.CoordinatorTopic;
import io.gq.proto.v1.BackupTopic;
import io.gq.proto.v1.BeginBackupResponse;
import io.gq.proto.v1.ClusterImageRecord;
import io.gq.proto.v1.PartitionAssignment;
import java.util.Map;

/** The part of the cluster's metadata that a backup holds. */
final class BackupMetadata {

    private BackupMetadata() {}

    static boolean includes(TopicImage topic) {
        return !topic.name().equals(CoordinatorTopic.NAME) && !topic.loading();
    }

    /** Leaves out brokers, placement, counters, the object store's state and the cluster's secret. */
    static ClusterImageRecord of(ClusterImage image, Map<String, String> topicDefaults) {
        ClusterImageRecord whole = ClusterImageCodec.toRecord(image);
        ClusterImageRecord.Builder kept = whole.toBuilder()
                .clearVersion()
                .clearNextProducerId()
                .clearLastTimestampMs()
                .clearLastBackupMs()
                .clearBrokers()
                .clearRoster()
                .clearDeletedTopics()
                .clearTopics()
                .clearTiering()
                .clearAmqp()
                .putAllTopicDefaults(topicDefaults);
        if (whole.hasAmqp()) {
            // In-memory queues end with their broker, and so do their bindings and the exchanges that only those keep.
            kept.setAmqp(image.amqp().withoutQueues(queue -> true).toRecord());
        }
        if (whole.hasSecurity()) {
            kept.getSecurityBuilder().clearSecret().clearLastRequestId();
        }
        whole.getTopicsList().forEach(stored -> {
            TopicImage topic = image.topic(stored.getName()).orElseThrow();
            if (includes(topic)) {
                var copy = kept.addTopicsBuilder().mergeFrom(stored).clearPartitions();
                // Only the number of replicas matters to a restore.
                topic.partitions().forEach(partition -> {
                    PartitionAssignment.Builder assignment = copy.addPartitionsBuilder()
                            .setPartition(partition.partition())
                            .setGroupId(partition.group().toString());
                    for (int replica = 1; replica <= partition.target().size(); replica++) {
                        assignment.addReplicas(replica);
                    }
                });
            }
        });
        return kept.build();
    }

    /** Lists the Raft groups that a restore point must cover. */
    static void describe(ClusterImage image, BeginBackupResponse.Builder response) {
        response.setClusterId(image.clusterId())
                .setFeatureLevel(image.featureLevel())
                .setLastBackupMs(image.lastBackupMs());
        for (TopicImage topic : image.topics()) {
            var groups = topic.partitions().stream()
                    .map(partition -> partition.group().toString())
                    .toList();
            if (includes(topic)) {
                response.addTopics(BackupTopic.newBuilder()
                        .setName(topic.name())
                        .setTopicId(topic.id().value().toString())
                        .addAllGroups(groups));
            } else if (topic.loading()) {
                response.addLoadingTopics(topic.name());
            } else {
                response.addAllShardGroups(groups);
            }
        }
    }
}
