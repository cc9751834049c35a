package io.gq.broker.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.queues.ShareQueues;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.coordinator.GroupCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves Kafka's groups from their shards, and from the cluster metadata for settings and share groups. */
public record ShardedKafkaGroups(ImageHolder images, ShardedGroupService shards, ShareQueues queues)
        implements KafkaGroupService {

    @Override
    public NodeId coordinator(Principal principal, String group) {
        return shards.leaderOf(group);
    }

    @Override
    public CompletableFuture<HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat) {
        return at(heartbeat.group(), coordinator -> coordinator.heartbeat(heartbeat));
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, ClassicGroupService.Membership member, List<GroupService.Offset> offsets) {
        return at(member.group(), coordinator -> coordinator.commit(member, offsets));
    }

    @Override
    public CompletableFuture<List<GroupService.Offset>> committed(Principal principal, String group) {
        return shard(group)
                .committed(group)
                .thenCompose(shards::ofExistingTopics)
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.UNKNOWN_GROUP
                                ? completedFuture(List.of())
                                : failedFuture(failure));
    }

    @Override
    public CompletableFuture<Set<TopicId>> deleteOffsets(
            Principal principal, String group, List<GroupService.Partitions> partitions) {
        return shard(group).deleteOffsets(group, partitions);
    }

    @Override
    public CompletableFuture<GroupView> describe(Principal principal, String group) {
        GroupCoordinator coordinator = shard(group);
        return coordinator.shares().exists(group)
                ? shards.confirmedAt(group, confirmed -> confirmed.view(group))
                : coordinator.view(group);
    }

    @Override
    public CompletableFuture<List<GroupView>> listRecentlyLed(Principal principal) {
        return shards.listings().recentlyLed(true).thenApply(shards::views); // the metadata holds the share groups
    }

    @Override
    public List<GroupView> list(Principal principal) {
        return shards.views();
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        GroupCoordinator coordinator = shard(group);
        if (!coordinator.shares().exists(group)) {
            return coordinator.delete(group);
        }
        return shards.confirmedAt(group, confirmed -> {
            confirmed.shares().requireEmpty(group);
            return queues.deleteAll(group);
        });
    }

    @Override
    public GroupSettings settings(Principal principal, String group) {
        return images.current().groupSettings(group);
    }

    @Override
    public CompletableFuture<Void> alterSettings(
            Principal principal, String group, Map<String, String> set, List<String> unset, boolean validateOnly) {
        return queues.alterSettings(group, set, unset, validateOnly);
    }

    private <T> CompletableFuture<T> at(String group, Function<GroupCoordinator, CompletableFuture<T>> call) {
        ClusterImage unused = images.current();
        return shards.at(group, call);
    }

    /** Rejects the call while a restarted broker replays old metadata, in which a topic would look deleted and its offsets missing. */
    private GroupCoordinator shard(String group) {
        ClusterImage unused = images.current();
        return shards.coordinator(group);
    }
}
