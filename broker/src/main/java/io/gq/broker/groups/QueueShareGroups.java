package io.gq.broker.groups;

import io.gq.broker.queues.ShareDelivery;
import io.gq.broker.queues.ShareQueues;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.ShareGroupService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Serves share groups, whose members are in the group's shard and whose delivery state is in queues. */
public record QueueShareGroups(ShardedGroupService shards, ShareQueues queues, ShareDelivery delivery)
        implements ShareGroupService {

    @Override
    public CompletableFuture<KafkaGroupService.HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat) {
        String group = heartbeat.member().group();
        return shards.at(
                        group,
                        coordinator ->
                                queues.createMissing(group, coordinator.shares().register(heartbeat)))
                .thenApply(created -> shards.coordinator(group).shares().assign(heartbeat));
    }

    @Override
    public CompletableFuture<Acquired> acquire(Principal principal, Fetch fetch) {
        return delivery.acquire(fetch);
    }

    @Override
    public Duration lockDuration(Principal principal, String group, Set<Partition> partitions) {
        return delivery.lockDuration(group, partitions);
    }

    @Override
    public CompletableFuture<Void> acknowledge(
            Principal principal, Member member, Partition partition, List<Acknowledgement> acknowledgements) {
        return delivery.acknowledge(member, partition, acknowledgements);
    }

    @Override
    public CompletableFuture<Void> abandon(Principal principal, Member member) {
        return delivery.abandon(member);
    }

    @Override
    public CompletableFuture<List<Progress>> progress(Principal principal, String group) {
        return queues.progress(group);
    }

    @Override
    public CompletableFuture<Void> resetOffsets(
            Principal principal, String group, TopicId topic, Map<Integer, Long> offsets) {
        return shards.confirmedAt(group, coordinator -> {
            coordinator.shares().requireEmpty(group);
            return queues.reset(group, topic, offsets);
        });
    }

    @Override
    public CompletableFuture<Void> deleteOffsets(Principal principal, String group, TopicId topic) {
        return shards.confirmedAt(group, coordinator -> {
            coordinator.shares().requireEmpty(group);
            if (!coordinator.shares().exists(group)) {
                throw new BrokerException(ErrorCode.UNKNOWN_GROUP, "Share group '" + group + "' does not exist.");
            }
            return queues.delete(group, topic);
        });
    }
}
