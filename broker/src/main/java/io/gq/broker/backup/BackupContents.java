package io.gq.broker.backup;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.core.CoordinatorTopic;
import io.gq.core.GroupId;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.route.Route;
import io.gq.core.route.RouteId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a restore point has records and rows for. A capture is discarded if this changes meanwhile, because the point could otherwise hold a
 * part of a transaction, or state without its definition. Settings, policies and users are no part of it: they may be newer than the data,
 * as they are on any partition that has not applied a change yet.
 *
 * @param hasCoordinator whether the coordinator's topic exists, which the first group or transaction creates
 */
record BackupContents(int featureLevel, boolean hasCoordinator, Set<Topic> topics, Set<RouteId> routes) {

    /** @param annotations can describe the topic's records */
    record Topic(TopicId id, List<GroupId> partitions, List<QueueId> queues, Map<String, String> annotations) {}

    static BackupContents of(ClusterImage image) {
        return new BackupContents(
                image.featureLevel(),
                image.topic(CoordinatorTopic.NAME).isPresent(),
                image.topics().stream()
                        .filter(BackupMetadata::includes)
                        .map(topic -> new Topic(
                                topic.id(),
                                topic.partitions().stream()
                                        .map(PartitionImage::group)
                                        .toList(),
                                topic.queues().stream().map(QueueImage::id).toList(),
                                topic.annotations()))
                        .collect(Collectors.toSet()),
                image.routes().stream().map(Route::id).collect(Collectors.toSet()));
    }
}
