package io.gq.broker.backup;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.MetadataChanges;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.coordinator.GroupCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.Leadership;
import io.gq.core.service.GroupService;
import io.gq.partition.machine.PartitionExport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The replicas that this broker leads, as a backup reads them. */
record HostedBackupSource(
        ImageHolder images,
        HostedPartitions hosted,
        ShardedGroupService groups,
        ControllerProposals proposals,
        MetadataChanges changes,
        Duration timeout)
        implements BackupSource {

    @Override
    public ClusterImage image() {
        return images.ready();
    }

    /** A time of 0 changes nothing, but the response names the controller's current version. */
    @Override
    public CompletableFuture<ClusterImage> latestImage() {
        return recordBackup(0);
    }

    @Override
    public CompletableFuture<ClusterImage> recordBackup(long timeMs) {
        return changes.propose(proposals.recordBackup(images.ready(), timeMs));
    }

    @Override
    public Map<String, String> topicDefaults() {
        return proposals.topicDefaults().values();
    }

    @Override
    public List<Partition> partitions() {
        return image().topics().stream()
                .filter(BackupMetadata::includes)
                .flatMap(topic -> topic.partitions().stream())
                .map(PartitionImage::group)
                .flatMap(group -> hosted.find(group).stream())
                .filter(HostedPartition::leadsReady)
                .<Partition>map(replica -> new LedPartition(replica, replica.leaderTerm(), timeout))
                .toList();
    }

    @Override
    public List<Shard> shards() {
        List<Shard> shards = new ArrayList<>();
        for (ShardedGroupService.Coordinated shard : groups.coordinated()) {
            hosted.find(shard.group())
                    .ifPresent(
                            replica -> shards.add(new LedShard(replica, shard.term(), timeout, shard.coordinator())));
        }
        return shards;
    }

    /** The barrier is a round of heartbeats, and writes no entry. */
    private static CompletableFuture<Void> confirm(HostedPartition replica, long term, Duration timeout) {
        return replica.group().readBarrier(timeout).thenRun(() -> {
            Leadership now = replica.group().leadership();
            if (now.role() != Leadership.Role.LEADER || now.term() != term) {
                throw new BrokerException(ErrorCode.NOT_READY, "The leader of " + replica + " has changed.");
            }
        });
    }

    private record LedPartition(HostedPartition replica, long term, Duration timeout) implements Partition {

        @Override
        public GroupId id() {
            return replica.id();
        }

        @Override
        public CompletableFuture<Void> confirm() {
            return HostedBackupSource.confirm(replica, term, timeout);
        }

        @Override
        public CompletableFuture<?> prepare(long copyBytesMax) {
            return replica.prepareExport(copyBytesMax, timeout);
        }

        @Override
        public PartitionExport export() {
            return replica.export();
        }
    }

    private record LedShard(HostedPartition replica, long term, Duration timeout, GroupCoordinator coordinator)
            implements Shard {

        @Override
        public GroupId id() {
            return replica.id();
        }

        @Override
        public CompletableFuture<Void> confirm() {
            return HostedBackupSource.confirm(replica, term, timeout);
        }

        @Override
        public Map<String, List<GroupService.Offset>> offsets() {
            return coordinator.offsets();
        }
    }
}
