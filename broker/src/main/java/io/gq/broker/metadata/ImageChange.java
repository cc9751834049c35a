package io.gq.broker.metadata;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.GroupId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the partitions that a change of the metadata concerns, so that the others need not be woken. */
public record ImageChange(ClusterImage before, ClusterImage after) {

    /** The groups of those partitions, including the ones that no longer exist. */
    @SuppressWarnings("ReferenceEquality") // an image shares what has not changed
    public Set<GroupId> concerned() {
        Set<GroupId> groups = new LinkedHashSet<>();
        boolean all = concernsAll();
        if (!all && after.sharesTopics(before)) {
            return groups;
        }
        for (TopicImage topic : after.topics()) {
            TopicImage former = all ? null : before.topic(topic.id()).orElse(null);
            if (former != topic) {
                boolean sameSettings = former != null && hasSameSettings(former, topic);
                for (PartitionImage partition : topic.partitions()) {
                    if (!sameSettings || !isIn(former, partition)) {
                        groups.add(partition.group());
                    }
                }
            }
        }
        for (TopicImage former : before.topics()) {
            if (after.topic(former.id()).isEmpty()) {
                former.partitions().forEach(partition -> groups.add(partition.group()));
            }
        }
        return groups;
    }

    /** The groups whose topic or tombstone the controller has dropped. A recovery, which lowers the version, drops none for good. */
    public Set<GroupId> gone() {
        if (after.version() <= before.version() || after.sharesTopics(before)) {
            return Set.of();
        }
        return Stream.concat(
                        before.topics().stream()
                                .filter(topic -> after.topic(topic.id()).isEmpty())
                                .flatMap(topic -> topic.partitions().stream()),
                        before.deletedTopics().stream().flatMap(deleted -> deleted.partitions().stream()))
                .map(PartitionImage::group)
                .filter(group -> !after.knowsGroup(group))
                .collect(Collectors.toSet());
    }

    private static boolean isIn(@Nullable TopicImage topic, PartitionImage partition) {
        return topic != null && topic.partitions().get(partition.partition()).equals(partition);
    }

    private boolean concernsAll() {
        return after.version() < before.version()
                || after.featureLevel() != before.featureLevel()
                || !after.tiering().equals(before.tiering())
                || !after.routes().equals(before.routes());
    }

    /** If images were skipped, a partition may have acted on a setting that has been changed back since. */
    private boolean hasSameSettings(TopicImage former, TopicImage topic) {
        return after.version() == before.version() + 1
                && former.partitions().size() == topic.partitions().size()
                && former.withPartitions(List.of()).equals(topic.withPartitions(List.of()));
    }
}
