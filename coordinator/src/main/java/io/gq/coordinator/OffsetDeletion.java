package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.DeleteOffsets;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.PartitionList;
import io.gq.proto.v1.PartitionOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Deletes the committed offsets of topics that a group no longer consumes. Thread-safe. */
final class OffsetDeletion {

    private final ShardWriter writer;
    private Set<ByteString> knownTopics = Set.of();
    private long knownVersion = -1;

    OffsetDeletion(ShardWriter writer) {
        this.writer = writer;
    }

    /** Returns the topics that were skipped because a member subscribes to them. */
    CompletableFuture<Set<TopicId>> delete(
            Group group, TopicCatalog catalog, List<GroupService.Partitions> partitions) {
        Set<ByteString> subscribed = new HashSet<>();
        group.members().values().forEach(member -> subscribed.addAll(subscribed(group, member, catalog)));
        Set<TopicId> skipped = new HashSet<>();
        List<PartitionList> deleted = new ArrayList<>();
        for (GroupService.Partitions topic : partitions) {
            ByteString id = Ids.of(topic.topic());
            if (subscribed.contains(id)) {
                skipped.add(topic.topic());
            } else {
                deleted.add(PartitionList.newBuilder()
                        .setTopicId(id)
                        .addAllPartitions(new TreeSet<>(topic.partitions()))
                        .build());
            }
        }
        // Below feature level 3, only a group without members can delete offsets.
        CompletableFuture<Applied> written = catalog.features().has(Feature.KAFKA_GROUPS)
                ? write(group, deleted)
                : writer.write(
                        CoordinatorCommand.newBuilder().setCommitOffsets(OffsetCommit.deleting(group.name(), deleted)));
        return written.thenApply(Applied::orThrow).thenApply(applied -> skipped);
    }

    /**
     * Deletes the offsets of deleted topics that no server-side assignment will remove. A topic counts as deleted only if an earlier catalog
     * had it, because this broker's metadata may be older than a commit.
     */
    void purgeDeletedTopics(Iterable<Group> groups, TopicCatalog catalog) {
        Set<ByteString> deleted = deletedSinceLastCall(catalog);
        if (deleted.isEmpty() || !catalog.features().has(Feature.KAFKA_GROUPS)) {
            return;
        }
        for (Group group : groups) {
            List<PartitionList> obsolete = group.offsets().values().stream()
                    .filter(topic -> deleted.contains(topic.getTopicId()))
                    .filter(topic -> group.classic() || !group.topics().containsKey(topic.getTopicId()))
                    .map(topic -> PartitionList.newBuilder()
                            .setTopicId(topic.getTopicId())
                            .addAllPartitions(topic.getPartitionsList().stream()
                                    .map(PartitionOffset::getPartition)
                                    .toList())
                            .build())
                    .toList();
            if (!obsolete.isEmpty()) {
                ShardWriter.ignore(write(group, obsolete));
            }
        }
    }

    private synchronized Set<ByteString> deletedSinceLastCall(TopicCatalog catalog) {
        if (catalog.version() <= knownVersion) {
            return Set.of();
        }
        Set<ByteString> deleted = new HashSet<>(knownTopics);
        knownVersion = catalog.version();
        knownTopics = catalog.topics().stream().map(TopicCatalog.Topic::id).collect(Collectors.toSet());
        deleted.removeAll(knownTopics);
        return deleted;
    }

    private CompletableFuture<Applied> write(Group group, List<PartitionList> topics) {
        return writer.write(CoordinatorCommand.newBuilder()
                .setNeedsFeatureLevel(Feature.KAFKA_GROUPS.level())
                .setDeleteOffsets(DeleteOffsets.newBuilder()
                        .setGroup(group.name())
                        .setMembersEpoch(group.membersEpoch())
                        .addAllTopics(topics)));
    }

    private static Set<ByteString> subscribed(Group group, GroupMember member, TopicCatalog catalog) {
        if (!member.hasClassic()) {
            return TargetPlanner.subscribed(member, catalog);
        }
        Set<String> names = ConsumerProtocol.subscription(member.getClassic())
                .orElseThrow(
                        () -> Refusals.notEmpty(group, "deleting its offsets").asException());
        return TargetPlanner.matching(List.copyOf(names), List.of(), catalog);
    }
}
