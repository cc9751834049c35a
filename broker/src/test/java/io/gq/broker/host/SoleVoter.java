package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.schedules.CronCalendar;
import io.gq.controller.ControllerConfig;
import io.gq.controller.topic.TopicConfig;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.machine.CheckpointScheduler;
import io.gq.partition.machine.PartitionMachineFactory;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.ReplicaListener;
import io.gq.partition.tier.ExtentCache;
import io.gq.partition.tier.TierMetrics;
import io.gq.partition.tier.TierStorage;
import io.gq.raft.RaftHost;
import io.gq.testing.ManualScheduler;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/** Hosts real partitions on one server of a {@link RaftTrio}, under the images that a test supplies. */
final class SoleVoter {

    private SoleVoter() {}

    static PartitionHost host(
            RaftTrio trio,
            NodeId node,
            PartitionMachines machines,
            ImageHolder images,
            HostedPartitions hosted,
            ManualScheduler scheduler) {
        PeerId self = trio.peer(node);
        RaftHost raft = trio.host(node);
        ReplicaOpening opening = new ReplicaOpening(self, raft, machines, new ReplicaRejoin(self, trio, Runnable::run));
        return new PartitionHost(
                Map.of(TopicConfig.Durability.FSYNC, new PartitionHost.Lane(raft, machines, opening)),
                images,
                topic -> TopicConfig.Durability.FSYNC,
                hosted,
                new LeaderTable(),
                new FirstElections(node, scheduler, task -> scheduler.after(Duration.ZERO, task)),
                replica -> {},
                () -> {},
                (id, what) -> {});
    }

    static PartitionMachines machines(Path directory, ImageHolder images) {
        StorageFiles files = new NioStorageFiles();
        StateStore store = new MemoryStateStore();
        return new PartitionMachines(
                directory.resolve("partitions"),
                files,
                store,
                new PartitionMachineFactory(
                        files,
                        new DiskFlusher(Runnable::run),
                        store,
                        CheckpointScheduler.standalone(),
                        PartitionMetrics.NONE),
                images,
                topic -> TopicConfig.inForce(
                        topic.config(), ControllerConfig.defaults().topicDefaults()),
                new PartitionMachines.NodeSettings(4096, 1 << 20, 60_000, 100, 0, AppenderConfig.DEFAULT, null),
                Clock.systemUTC(),
                new DelayedDispatcher.Outside(
                        OptionalLong::empty, new CronCalendar(), Runnable::run, null, any -> false),
                tiers(directory, files),
                id -> ReplicaListener.NONE);
    }

    private static TierStorage tiers(Path directory, StorageFiles files) {
        try {
            ExtentCache cache = new ExtentCache(
                    files, directory.resolve("cache"), 1 << 20, Runnable::run, new ManualScheduler(), System::nanoTime);
            return new TierStorage(new MemoryObjectStore(), cache, TierMetrics.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
