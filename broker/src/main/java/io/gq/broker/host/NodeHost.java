package io.gq.broker.host;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.RaftSettings;
import io.gq.broker.config.StorageConfig;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.NodeDisk;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.peer.PeerSnapshots;
import io.gq.broker.tls.Certificates;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig;
import io.gq.controller.topic.TopicConfig.Durability;
import io.gq.core.ByteSize;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.io.DiskCalls;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.Linger;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.machine.CheckpointScheduler;
import io.gq.partition.machine.PartitionMachineFactory;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.ReplicaListener;
import io.gq.partition.table.TableMemory;
import io.gq.partition.tier.TierStorage;
import io.gq.raft.AddressBook;
import io.gq.raft.Distrust;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupListener;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftHostKind;
import io.gq.raft.RaftNode;
import io.gq.raft.RaftTls;
import io.gq.raft.log.LogCache;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node's disk and Raft ports carry: the Raft servers, one of the controller and one for each durability class, the state store,
 * the flushers of the disk.
 *
 * <pre>
 *   data_dir/controller/        Raft server of the controller group, and its machine's checkpoint
 *   data_dir/raft/              Raft server of the partitions: votes and entry headers
 *   data_dir/raft_replicated/   the same of partitions with durability=replicated
 *   data_dir/partitions/        segments, a directory a group
 *   data_dir/state/             tables and checkpoints
 * </pre>
 */
public final class NodeHost implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeHost.class);
    private static final long VERIFY_ON_OPEN_BYTES = 8L << 20;
    /** Room for what Ratis writes around a command, and for the few entries that a file may hold when a trim must not fit any more. */
    private static final int ENTRY_MARGIN_BYTES = 512;

    private static final long TRIM_BYTES_MAX = 128 << 10;

    /** Of records acknowledged before they were synced. */
    private static final Duration SYNC_BEHIND = Duration.ofMillis(200);

    private static final String PARTITIONS = "partitions";
    private static final String REPLICATED = "raft_replicated";

    /** Starts a Raft server without groups. */
    public interface RaftStarter {
        GroupHost start(RaftNode node, RaftConfig config, RaftEnvironment environment) throws IOException;
    }

    /**
     * What a host takes from the process.
     *
     * @param calls the outstanding calls to {@code files}
     * @param events tells of leaders; does not wait behind {@code background}
     * @param disk deletes and syncs files where nobody waits for it
     * @param deliveries what delayed records are delivered by
     */
    public record Environment(
            NodeDisk storage,
            StorageFiles files,
            DiskCalls calls,
            LogCache logCache,
            InstantSource clock,
            LongSupplier nanoClock,
            Scheduler scheduler,
            Executor events,
            Executor background,
            Executor disk,
            RaftStarter rafts,
            Certificates certificates,
            TableMemory tableMemory,
            PartitionMetrics metrics,
            DelayedDispatcher.Outside deliveries,
            TierStorage tiers,
            Supplier<Duration> lingerMax) {}

    private final DiskCalls diskCalls;
    private final StateStore store;
    private final GroupHost controllerRaft;
    private final Map<Durability, GroupHost> partitionRafts;
    private final ControllerMachines controllerMachines;
    private final Map<Durability, PartitionMachines> partitionMachines;

    private NodeHost(
            DiskCalls diskCalls,
            StateStore store,
            GroupHost controllerRaft,
            Map<Durability, GroupHost> partitionRafts,
            ControllerMachines controllerMachines,
            Map<Durability, PartitionMachines> partitionMachines) {
        this.diskCalls = diskCalls;
        this.store = store;
        this.controllerRaft = controllerRaft;
        this.partitionRafts = partitionRafts;
        this.controllerMachines = controllerMachines;
        this.partitionMachines = partitionMachines;
    }

    /**
     * Opens the disk and listens on the Raft ports; opens no group yet.
     *
     * @param controllerEvents and {@code partitionEvents} hear what happens to groups by itself
     * @param replicaEvents what hears of the trouble of a partition's replica
     */
    public static NodeHost start(
            BrokerConfig config,
            DataDirectory data,
            Environment env,
            PeerTable peers,
            Supplier<PeerSnapshots> snapshots,
            ImageHolder images,
            Function<TopicImage, TopicConfig> configInForce,
            GroupListener controllerEvents,
            GroupListener partitionEvents,
            Function<GroupId, ReplicaListener> replicaEvents)
            throws IOException {
        Path dataDir = data.path();
        AddressBook book = new AddressBook();
        peers.onAddress(a -> raftKind(
                a.listener(),
                kind -> book.put(
                        kind, a.node(), a.endpoint().getHost(), a.endpoint().getPort())));
        CheckpointScheduler checkpoints = new CheckpointScheduler(env.tableMemory(), env.background());
        StateStore store = env.storage().openStore(dataDir.resolve("state"), config.storage(), env.nanoClock());
        ControllerMachines controllerMachines =
                new ControllerMachines(dataDir.resolve("controller/machine"), env.files(), images::publish);
        Map<Durability, PartitionMachines> partitionMachines = new EnumMap<>(Durability.class);
        for (Durability durability : Durability.values()) {
            partitionMachines.put(
                    durability,
                    new PartitionMachines(
                            dataDir.resolve(PARTITIONS),
                            env.files(),
                            store,
                            new PartitionMachineFactory(
                                    env.files(), flusher(durability, env), store, checkpoints, env.metrics()),
                            images,
                            configInForce,
                            settings(config, env),
                            env.clock(),
                            env.deliveries(),
                            env.tiers(),
                            replicaEvents));
        }
        List<GroupHost> started = new ArrayList<>();
        try {
            GroupHost controllerRaft = raft(
                    RaftHostKind.CONTROLLER,
                    data,
                    "controller/raft",
                    env,
                    config.listener(Listener.CONTROLLER),
                    controllerRaft(config.raft()),
                    raftEnvironment(images, book, snapshots, controllerEvents, env));
            started.add(controllerRaft);
            RaftEnvironment partitions = raftEnvironment(images, book, snapshots, partitionEvents, env);
            Map<Durability, GroupHost> partitionRafts = new EnumMap<>(Durability.class);
            for (Durability durability : Durability.values()) {
                GroupHost raft = partitionRaft(durability, data, config, env, partitions);
                started.add(raft);
                partitionRafts.put(durability, raft);
            }
            return new NodeHost(
                    env.calls(), store, controllerRaft, partitionRafts, controllerMachines, partitionMachines);
        } catch (RuntimeException | IOException e) {
            started.forEach(GroupHost::close);
            close(store);
            throw e;
        }
    }

    /** Selects the files that all partitions wait for. Each has one writer, so their syncs need no limit. */
    public static Predicate<Path> sharedLogs(Path dataDir) {
        Path controller = dataDir.resolve("controller");
        return RaftHost.writeAheadFiles(dataDir.resolve("raft")).or(path -> path.startsWith(controller));
    }

    private static DiskFlusher flusher(Durability durability, Environment env) {
        return switch (durability) {
            case FSYNC -> new DiskFlusher(env.disk());
            case REPLICATED -> DiskFlusher.syncingBehind(env.disk(), env.scheduler(), SYNC_BEHIND);
        };
    }

    private static GroupHost partitionRaft(
            Durability durability,
            DataDirectory data,
            BrokerConfig config,
            Environment env,
            RaftEnvironment environment)
            throws IOException {
        RaftConfig raftConfig = partitionRaft(config.raft());
        return switch (durability) {
            case FSYNC ->
                raft(
                        RaftHostKind.PARTITIONS,
                        data,
                        "raft",
                        env,
                        config.listener(Listener.RAFT),
                        raftConfig,
                        environment);
            case REPLICATED ->
                raft(
                        RaftHostKind.REPLICATED,
                        data,
                        REPLICATED,
                        env,
                        config.listener(Listener.RAFT_REPLICATED),
                        raftConfig.withoutSyncedLog(),
                        environment);
        };
    }

    public GroupHost controllerRaft() {
        return controllerRaft;
    }

    /** The server of the partitions of a durability class. */
    public GroupHost partitionRaft(Durability durability) {
        return Objects.requireNonNull(partitionRafts.get(durability));
    }

    /** The servers of all classes. */
    public Collection<GroupHost> partitionRafts() {
        return Collections.unmodifiableCollection(partitionRafts.values());
    }

    public DiskCalls diskCalls() {
        return diskCalls;
    }

    public StateStore store() {
        return store;
    }

    /** All Raft servers of the node, the controller's first. */
    public List<GroupHost> rafts() {
        List<GroupHost> all = new ArrayList<>();
        all.add(controllerRaft);
        all.addAll(partitionRafts.values());
        return all;
    }

    /** Why the node serves no partition again before its process has ended; empty where it does. */
    public List<String> notLiveReasons() {
        return rafts().stream()
                .filter(GroupHost::closedByItself)
                .map(raft -> "the " + raft.kind().label() + " Raft server stopped unexpectedly")
                .toList();
    }

    /** What was written and not synced may be gone: replicas that were acknowledged before they were synced must come back as new members. */
    public void distrustUnsynced() {
        Set<GroupId> distrusted =
                partitionRaft(Durability.REPLICATED).distrusted().addAll();
        if (!distrusted.isEmpty()) {
            LOG.warn(
                    "the machine went down before everything was synced: replicas rejoin as new members groups={} distrusted={}",
                    distrusted.size(),
                    distrusted);
        }
    }

    /** The whole disk may have forgotten what it acknowledged: no replica on it is believed, the controller's neither. Durable when it returns. */
    public void distrustAll() {
        rafts().forEach(raft -> raft.distrusted().addAll(Distrust.OLDER_COPY));
    }

    /** How many replicas of partitions may lack records and were not taken in anew yet. */
    public int distrusted() {
        return partitionRafts.values().stream()
                .mapToInt(raft -> raft.distrusted().groups().size())
                .sum();
    }

    /** Where in the data directory lies what is acknowledged before it is synced; empty where there is none. */
    public List<Path> unsynced() {
        Set<GroupId> groups = partitionRaft(Durability.REPLICATED).known();
        List<Path> places = new ArrayList<>();
        if (!groups.isEmpty()) {
            places.add(Path.of(REPLICATED));
            groups.forEach(group -> places.add(Path.of(PARTITIONS, group.toString())));
        }
        return places;
    }

    /** What a partition stores here is not what was written: its replica is closed and, once it was dismissed, rebuilt. */
    public void damaged(GroupId group, String what) {
        partitionRafts.values().forEach(raft -> raft.damaged(group, what));
    }

    /** A partition's replica cannot write any more: it is closed, and opened again by recovery. */
    public void storageFailed(GroupId group, Exception cause) {
        partitionRafts.values().forEach(raft -> raft.storageFailed(group, cause));
    }

    /** As {@link #damaged}, once the group's leader has dismissed the replica. */
    public void condemn(GroupId group, String what) {
        partitionRafts.values().forEach(raft -> raft.condemn(group, what));
    }

    /** Makes durable what was written to the small tables without waiting for the disk. */
    public void flushTables() {
        try {
            store.flush();
        } catch (IOException e) {
            LOG.warn("cannot flush state store cause={}", e.toString());
        }
    }

    /** The native memory that the state store uses. */
    public long storeMemoryBytes() {
        return store.memoryBytes();
    }

    public ControllerMachines controllerMachines() {
        return controllerMachines;
    }

    public PartitionMachines partitionMachines(Durability durability) {
        return Objects.requireNonNull(partitionMachines.get(durability));
    }

    /** Closes every group and all servers, then the store. */
    @Override
    public void close() {
        partitionRafts.values().forEach(GroupHost::close);
        controllerRaft.close();
        close(store);
    }

    /** As {@link GroupHost#hurryStop}. */
    public void hurryStop() {
        partitionRafts.values().forEach(GroupHost::hurryStop);
    }

    private static void close(StateStore store) {
        try {
            store.close();
        } catch (IOException e) {
            LOG.warn("cannot close the state store cause={}", e.toString());
        }
    }

    private static void raftKind(String listener, java.util.function.Consumer<RaftHostKind> found) {
        if (listener.equals(Listener.RAFT)) {
            found.accept(RaftHostKind.PARTITIONS);
        } else if (listener.equals(Listener.RAFT_REPLICATED)) {
            found.accept(RaftHostKind.REPLICATED);
        } else if (listener.equals(Listener.CONTROLLER)) {
            found.accept(RaftHostKind.CONTROLLER);
        }
    }

    private static GroupHost raft(
            RaftHostKind kind,
            DataDirectory data,
            String directory,
            Environment env,
            Listener listener,
            RaftConfig raftConfig,
            RaftEnvironment environment)
            throws IOException {
        Certificates certificates = env.certificates();
        return env.rafts()
                .start(
                        new RaftNode(
                                kind,
                                data.peer(),
                                data.path().resolve(directory),
                                data.path().resolve(PARTITIONS),
                                data.featureLevel(),
                                listener.bind().host(),
                                listener.bind().port(),
                                certificates
                                        .of(listener)
                                        .map(files -> new RaftTls(files, certificates.peers()::include))),
                        raftConfig,
                        environment);
    }

    private static RaftEnvironment raftEnvironment(
            Features features,
            AddressBook book,
            Supplier<PeerSnapshots> snapshots,
            GroupListener events,
            Environment env) {
        return new RaftEnvironment(
                env.files(),
                env.logCache(),
                features,
                book,
                (group, leader, held) -> snapshots.get().fetch(group, leader, held),
                events,
                env.clock(),
                env.nanoClock(),
                env.scheduler(),
                env.events(),
                env.background());
    }

    private static RaftConfig partitionRaft(RaftSettings s) {
        return RaftConfig.partitions()
                .withElectionTimeout(s.electionTimeoutMin(), s.electionTimeoutMax())
                .withTimeouts(s.requestTimeout(), s.catchUpTimeout())
                .withLog(s.logSegmentBytes().toIntExact(), s.snapshotEntries(), s.logEntriesKept())
                .withWriteAheadFileBytes(s.writeAheadFileBytes().toIntExact())
                .withPending(s.pendingEntriesMax(), s.pendingBytesMax().toIntExact());
    }

    private static RaftConfig controllerRaft(RaftSettings s) {
        RaftConfig controller = RaftConfig.controller();
        return controller
                .withElectionTimeout(s.controllerElectionTimeoutMin(), s.controllerElectionTimeoutMax())
                .withTimeouts(s.requestTimeout(), s.catchUpTimeout())
                .withLog(controller.segmentBytes(), s.controllerSnapshotEntries(), controller.laggingEntriesMax());
    }

    private static PartitionMachines.NodeSettings settings(BrokerConfig config, Environment env) {
        StorageConfig storage = config.storage();
        return new PartitionMachines.NodeSettings(
                storage.preallocateBytes().toIntExact(),
                VERIFY_ON_OPEN_BYTES,
                config.producers().expiry().toMillis(),
                config.producers().countMax(),
                trimBytes(config.raft().logSegmentBytes()),
                new AppenderConfig(
                        config.append().entryBytesMax().toIntExact(),
                        (int) Math.min(
                                config.append().entryBytesMin().bytes(),
                                config.append().entryBytesMax().bytes()),
                        config.append().entryBatchesMax(),
                        config.append().entriesInFlightMax(),
                        config.append().inlineBytesMax().toIntExact(),
                        config.append().queueBytesMax().bytes()),
                new Linger.Settings(env.lingerMax(), env.nanoClock(), env.scheduler()));
    }

    /** With files too large to fill by one entry, trimmed payload waits until they fill by themselves. */
    /** The size to which a command that releases segments is padded. */
    public static int trimBytes(ByteSize logSegment) {
        return logSegment.bytes() <= TRIM_BYTES_MAX ? logSegment.toIntExact() - ENTRY_MARGIN_BYTES : 0;
    }
}
