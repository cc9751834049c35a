package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage.GroupImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.Cleanup;
import io.gq.controller.topic.Tiering;
import io.gq.controller.topic.TopicConfig;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.TopicPartition;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.PayloadExtent;
import io.gq.core.replication.StateMachine;
import io.gq.core.store.StateStore;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.Linger;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.route.RouteLedger;
import io.gq.partition.log.LogConfig;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.PartitionExamination;
import io.gq.partition.machine.PartitionMachineFactory;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.ReplicaListener;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.machine.config.TimestampType;
import io.gq.partition.tier.TierStorage;
import io.gq.raft.GroupReplica;
import io.gq.raft.PayloadExamination;
import io.gq.raft.StateMachineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes the machines of this node's partitions, gives them their settings, and disposes of their files. */
public final class PartitionMachines implements StateMachineFactory, PayloadExamination {

    /**
     * What every partition of the node shares beyond its topic's settings.
     *
     * @param trimBytes size of a trim in the Raft log, see {@link RetentionProposer}
     */
    public record NodeSettings(
            int preallocateBytes,
            long verifyOnOpenBytes,
            long producerExpiryMs,
            int producersMax,
            int trimBytes,
            AppenderConfig appender,
            Linger.@Nullable Settings linger) {}

    private final Path directory;
    private final StorageFiles files;
    private final StateStore store;
    private final PartitionMachineFactory factory;
    private final ImageHolder images;
    private final Function<TopicImage, TopicConfig> configInForce;
    private final NodeSettings settings;
    private final InstantSource clock;
    private final DelayedDispatcher.Outside deliveries;
    private final TierStorage tiers;
    private final Function<GroupId, ReplicaListener> events;

    /**
     * @param directory holds a directory a group
     * @param events what hears of a replica's trouble
     */
    PartitionMachines(
            Path directory,
            StorageFiles files,
            StateStore store,
            PartitionMachineFactory factory,
            ImageHolder images,
            Function<TopicImage, TopicConfig> configInForce,
            NodeSettings settings,
            InstantSource clock,
            DelayedDispatcher.Outside deliveries,
            TierStorage tiers,
            Function<GroupId, ReplicaListener> events) {
        this.directory = directory;
        this.files = files;
        this.store = store;
        this.factory = factory;
        this.images = images;
        this.configInForce = configInForce;
        this.settings = settings;
        this.clock = clock;
        this.deliveries = deliveries;
        this.tiers = tiers;
        this.events = events;
    }

    @Override
    public StateMachine create(GroupId group) throws IOException {
        GroupImage assigned = assigned(group);
        files.createDirectories(directory.resolve(group.toString()));
        PartitionStateMachine machine =
                factory.create(group, directory.resolve(group.toString()), config(assigned), events.apply(group));
        machine.observe(images);
        machine.useStore(tiers, assigned.topic().id(), assigned.partition().partition());
        return machine;
    }

    @Override
    public PayloadExtent examine(GroupId group, LogTail tail) throws IOException, DamagedReplicaException {
        return new PartitionExamination(files, store)
                .examine(
                        group,
                        directory.resolve(group.toString()),
                        config(assigned(group)).log(),
                        tail);
    }

    private GroupImage assigned(GroupId group) {
        return images.image()
                .group(group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_PARTITION, "group " + group + " does not belong to any topic"));
    }

    @Override
    public void delete(GroupId group) throws IOException {
        Path own = directory.resolve(group.toString());
        for (Path file : files.list(own)) {
            files.delete(own.resolve(file));
        }
        files.delete(own);
        files.syncDirectory(directory);
        store.deleteGroup(group);
    }

    @Override
    public void setAside(GroupId group, Path target) throws IOException {
        Path own = directory.resolve(group.toString());
        if (files.exists(own)) {
            files.rename(own, target.resolve("segments"));
            files.syncDirectory(directory);
        }
        store.deleteGroup(group);
    }

    /** A replica with what serves it; not yet serving. */
    HostedPartition host(GroupImage assigned, GroupReplica group) {
        PartitionStateMachine machine = (PartitionStateMachine) group.machine();
        CommitWaiters waiters = new CommitWaiters();
        machine.onHighWatermark(highWatermark -> waiters.wake());
        PartitionAppender appender =
                new PartitionAppender(machine, group, settings.appender(), clock, settings.linger(), factory.metrics());
        LeaderContext leader = new LeaderContext(machine, group, clock);
        return new HostedPartition(
                group.id(),
                new TopicPartition(assigned.topic().name(), assigned.partition().partition()),
                group,
                machine,
                appender,
                new RetentionProposer(leader, settings.trimBytes()),
                new CompactionProposer(leader, settings.trimBytes()),
                new DelayedDispatcher(machine, group, appender, deliveries, factory.metrics()),
                new HalfMessageLeader(leader, appender, factory.metrics()),
                new RouteLedger(leader, appender),
                new LoadProposer(leader, appender, deliveries.reads()),
                waiters);
    }

    PartitionConfig config(GroupImage assigned) {
        TopicConfig topic = configInForce.apply(assigned.topic());
        Cleanup cleanup = topic.cleanup();
        RetentionPolicy retention = cleanup.deletes()
                ? new RetentionPolicy(topic.retentionMs(), topic.retentionBytes())
                : new RetentionPolicy(RetentionPolicy.UNLIMITED, RetentionPolicy.UNLIMITED);
        // Two concurrent changes can combine compaction with deduplication or tiering, although the controller rejects
        // that.
        boolean deduplicates = topic.deduplicationEnabled() && !cleanup.compacts();
        Tiering tiering = topic.tiering();
        RetentionPolicy local = tiering.enabled() && !cleanup.compacts()
                ? new RetentionPolicy(tiering.localRetentionMs(), tiering.localRetentionBytes())
                : null;
        long segmentBytes = retention.segmentBytesMax(
                local == null ? topic.segmentBytes() : local.segmentBytesMax(topic.segmentBytes()));
        return new PartitionConfig(
                new LogConfig(
                        segmentBytes,
                        topic.segmentMs(),
                        (int) Math.min(settings.preallocateBytes(), segmentBytes),
                        settings.verifyOnOpenBytes(),
                        true),
                retention,
                topic.maxMessageSize(),
                settings.producerExpiryMs(),
                settings.producersMax(),
                topic.timestampType() == TopicConfig.TimestampType.APPEND ? TimestampType.APPEND : TimestampType.CREATE,
                deduplicates && images.has(Feature.DEDUPLICATION) ? topic.deduplicationWindowMs() : 0,
                cleanup.compacts() ? compaction(cleanup) : null,
                assigned.topic().loading(),
                local);
    }

    private static CompactionPolicy compaction(Cleanup cleanup) {
        return new CompactionPolicy(
                cleanup.deleteRetentionMs() == TopicConfig.UNLIMITED
                        ? OptionalLong.empty()
                        : OptionalLong.of(cleanup.deleteRetentionMs()),
                cleanup.compactionLagMsMin(),
                cleanup.compactionLagMsMax() == TopicConfig.UNLIMITED ? Long.MAX_VALUE : cleanup.compactionLagMsMax(),
                cleanup.dirtyRatioMin());
    }
}
