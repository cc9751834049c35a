package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.StorageConfig;
import io.gq.broker.data.BudgetedFiles;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.data.QuotaDisk;
import io.gq.broker.host.NodeEvents;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.SyncedStop;
import io.gq.broker.metrics.PartitionMeters;
import io.gq.broker.metrics.TableMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.PeerSnapshots;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.schedules.CronCalendar;
import io.gq.broker.schedules.FiringRouter;
import io.gq.controller.ControllerProposals;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.io.DiskCalls;
import io.gq.core.io.GatedFiles;
import io.gq.core.io.SyncGate;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.table.TableMemory;
import io.gq.partition.tier.TierStorage;
import io.gq.raft.log.LogCache;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps on its disk: the data directory, and the Raft groups that lie in it.
 *
 * <pre>
 *   open (directory locked) -> start (disk watched) -> openGroups -> closeGroups -> release
 * </pre>
 */
final class NodeStorage {

    private final BrokerRuntime runtime;
    private final DataDirectory directory;
    private final DiskGuard guard;
    private volatile @Nullable NodeHost host;
    private volatile @Nullable SyncedStop syncedStop;

    private NodeStorage(BrokerRuntime runtime, DataDirectory directory, LongSupplier storedBytes) {
        BrokerConfig config = runtime.config();
        this.runtime = runtime;
        this.directory = directory;
        this.guard = new DiskGuard(
                runtime.scheduler(),
                runtime.threads().calls(),
                QuotaDisk.of(
                        runtime.disk().space(directory.path()),
                        () -> runtime.live()
                                .current()
                                .storage()
                                .storedBytesMax()
                                .bytes(),
                        storedBytes),
                config.storage().diskReserveBytes().bytes(),
                config.storage().diskCheckInterval());
    }

    /** @param storedBytes how much of the disk the partitions take */
    static NodeStorage open(BrokerRuntime runtime, LongSupplier storedBytes) throws IOException {
        DataDirectory directory =
                DataDirectory.open(runtime.disk(), runtime.config().dataDir(), runtime.node(), runtime.random());
        return new NodeStorage(runtime, directory, storedBytes);
    }

    void start() {
        runtime.live()
                .onChange(
                        BrokerConfig::storage,
                        storage -> guard.reserve(storage.diskReserveBytes().bytes()));
        guard.start();
    }

    DataDirectory directory() {
        return directory;
    }

    DiskGuard guard() {
        return guard;
    }

    /** Empty as long as the node belongs to no cluster. */
    String clusterIdIfAny() {
        return directory.clusterId().orElse("");
    }

    /** @throws BrokerException NOT_READY as long as the node belongs to no cluster */
    String clusterId() {
        return directory
                .clusterId()
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NOT_READY, "node " + runtime.node() + " has not joined a cluster yet"));
    }

    /** Listens on the Raft ports. Replicas that may have forgotten something are marked before any group is opened. */
    NodeHost openGroups(
            NodeState state,
            ControllerProposals proposals,
            Supplier<PeerSnapshots> snapshots,
            PeerClients clients,
            TierStorage tiers)
            throws IOException {
        NodeEvents events = new NodeEvents(
                state.hosted(),
                state.member(),
                state::stopping,
                runtime.scheduler(),
                runtime.threads().calls());
        SyncGate syncs = new SyncGate(
                runtime.config().storage().syncsMax(),
                runtime.nanoClock(),
                runtime.metrics().timer("gq_disk_sync", "Duration of the syncs of segments and Raft logs", Map.of()));

        DiskCalls calls = new DiskCalls(runtime.nanoClock());

        StorageConfig storage = runtime.config().storage();
        long heapBytes = storage.tableHeapBytes(Runtime.getRuntime().maxMemory());
        TableMemory tableMemory = new TableMemory(heapBytes, TableMeters.cacheMisses(runtime.metrics()));
        NodeHost opened = NodeHost.start(
                runtime.config(),
                directory,
                new NodeHost.Environment(
                        runtime.disk(),
                        new BudgetedFiles(
                                new GatedFiles(directory.files(), syncs, calls, NodeHost.sharedLogs(directory.path())),
                                runtime.disk().openFilesMax()),
                        calls,
                        new LogCache(
                                runtime.config().raft().logCacheBytes().bytes(),
                                runtime.threads().calls()),
                        state.clock(),
                        runtime.nanoClock(),
                        runtime.scheduler(),
                        runtime.threads().calls(),
                        runtime.threads().calls(),
                        runtime.threads().disk(),
                        runtime.network()::startRaft,
                        runtime.certificates(),
                        tableMemory,
                        new PartitionMeters(runtime.metrics()),
                        new DelayedDispatcher.Outside(
                                state.member()::steadyMs,
                                new CronCalendar(),
                                runtime.threads().reads(),
                                new FiringRouter(
                                        state.images(),
                                        state.leaders(),
                                        node -> node.equals(runtime.node())
                                                ? guard.refusal().isPresent()
                                                : state.peers().diskFull(node),
                                        new ReplicaClient(this::clusterId, clients),
                                        state.pauseGate(),
                                        runtime.config().cluster().requestTimeout()),
                                group -> state.images()
                                        .image()
                                        .group(group)
                                        .filter(found -> state.tenants()
                                                .isFull(found.topic().name()))
                                        .isPresent()),
                        tiers,
                        () -> runtime.live().current().append().lingerMax()),
                state.peers(),
                snapshots,
                state.images(),
                proposals::configInForce,
                events.controller(),
                events.partitions(),
                events::replica);
        host = opened;
        TableMeters.register(
                runtime.metrics(), heapBytes + storage.storeBytes().bytes(), tableMemory, opened::storeMemoryBytes);
        SyncedStop stop = SyncedStop.begin(directory, runtime.disk().bootId(), opened);
        syncedStop = stop;
        events.opened(opened, stop);
        return opened;
    }

    /** Null until the groups' Raft servers listen. */
    @Nullable
    NodeHost host() {
        return host;
    }

    /** Replicas that are damaged or may have forgotten records, and were not taken in anew yet. */
    int distrusted() {
        NodeHost open = host;
        return open == null ? 0 : open.distrusted();
    }

    /** What is so broken that only a restart helps. */
    List<String> notLiveReasons() {
        NodeHost open = host;
        return open == null ? List.of() : open.notLiveReasons();
    }

    /** Everything is on the disk when this returns, and the next start knows it. */
    void closeGroups() {
        NodeHost open = host;
        SyncedStop stop = syncedStop;
        if (open == null) {
            return;
        }
        if (stop == null) {
            open.close();
        } else {
            stop.close(open);
        }
    }

    /** After everything that may still write: another process may have the directory then. */
    void release() {
        directory.close();
    }
}
