package io.gq.broker.tiering;

import io.gq.broker.config.TieringConfig;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.host.Duties;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.NodeHost;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.ControllerClient;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.tier.StoreQueue;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.tier.ExtentCache;
import io.gq.partition.tier.TierStorage;
import io.gq.proto.v1.ChangeTiering;
import io.gq.raft.GroupReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires tiered storage into a broker. */
public final class NodeTiering implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeTiering.class);
    private static final String CACHE_FILE = "tier-cache";
    private static final Duration KEEPER_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final ClusterStore store;
    private final TierStorage storage;

    private volatile Scheduler.Cancellable keeper = () -> {};

    /** Does not contact the store, so that a broker starts during its outage. */
    public NodeTiering(BrokerRuntime runtime, NodeState state, DataDirectory directory) throws IOException {
        TieringConfig config = runtime.config().tiering();
        this.runtime = runtime;
        this.state = state;
        ExtentCache cache = new ExtentCache(
                directory.files(),
                directory.path().resolve(CACHE_FILE),
                config.cacheBytes().bytes(),
                runtime.threads().transfers(),
                runtime.scheduler(),
                runtime.nanoClock());
        MarkerObjects markers = new MarkerObjects(
                config.configured() ? runtime.network().openObjectStore(config) : null,
                runtime.node(),
                state.images()::image);
        StoreGuard guard = new StoreGuard(
                markers,
                () -> runtime.threads().waits().join(state.member().latestImage()),
                runtime.nanoClock(),
                config.deletionDelay());
        state.images().onImage(image -> {
            if (state.images().isCurrent()) {
                guard.onImage(state.images().image());
            }
        });
        runtime.metrics()
                .gauge(
                        "gq_tier_marker_mismatch",
                        "1 if the object store's marker is missing or not renewed, or shows that the store or this cluster is an earlier copy",
                        Map.of(),
                        () -> guard.mismatched() ? 1 : 0);
        this.store = new ClusterStore(markers, guard);
        this.storage = new TierStorage(store, cache, new TierMeters(runtime.metrics()));
    }

    public TierStorage storage() {
        return storage;
    }

    /** @param propose commits a change from any broker, and completes once this broker's image has it */
    public StoreAdopter adopter(Function<ChangeTiering, CompletableFuture<?>> propose) {
        return adopter(store.markers(), propose);
    }

    /** Returns an adopter that can only read the store. */
    public StoreAdopter dryRunAdopter(Function<ChangeTiering, CompletableFuture<?>> propose) {
        return adopter(store.markers().readOnly(), propose);
    }

    private StoreAdopter adopter(MarkerObjects markers, Function<ChangeTiering, CompletableFuture<?>> propose) {
        return new StoreAdopter(
                markers,
                store.guard(),
                new StoreAdopter.Environment(state.images()::current, propose, runtime.ids(), runtime.clock()));
    }

    /**
     * Starts the work of the partitions' leaders and of the controller's.
     *
     * @param roomBytes how much each broker can store before it rejects writes, as far as that is known
     */
    public void start(
            ClockAgreement time,
            Supplier<Map<NodeId, Long>> roomBytes,
            Supplier<Optional<GroupReplica>> controllerGroup,
            ControllerProposals proposals,
            ControllerClient controller) {
        startLeaders(time, roomBytes);
        keeper = startKeeper(
                () -> controllerGroup
                        .get()
                        .filter(group -> group.leadership().role() == Leadership.Role.LEADER)
                        .isPresent(),
                proposals,
                controller);
    }

    private void startLeaders(ClockAgreement time, Supplier<Map<NodeId, Long>> roomBytes) {
        TieringConfig config = runtime.config().tiering();
        TierLeader.Outside outside = new TierLeader.Outside(
                queue(() -> runtime.live()
                        .current()
                        .tiering()
                        .uploadBytesPerSecond()
                        .bytes()),
                queue(() -> 0),
                queue(() -> 0),
                store.guard(),
                runtime.random(),
                config.extentBytes().toIntExact(),
                config.deletionDelay(),
                NodeHost.trimBytes(runtime.config().raft().logSegmentBytes()));
        AtomicReference<Duties<TieringDuty>> duties = new AtomicReference<>();
        duties.set(state.led().add("tiering", (replica, term) -> {
            if (!hasObjects(replica)) {
                return null;
            }
            Runnable wake = () -> Optional.ofNullable(duties.get()).ifPresent(all -> all.wake(replica.id()));
            return new TieringDuty(
                    replica,
                    replica.tiering(term, outside, wake),
                    store.guard(),
                    time,
                    nodes -> disks(nodes, roomBytes.get()));
        }));
    }

    private StoreQueue queue(LongSupplier bytesPerSecond) {
        return new StoreQueue(runtime.threads().transfers(), runtime.scheduler(), runtime.nanoClock(), bytesPerSecond);
    }

    private boolean hasObjects(HostedPartition replica) {
        ClusterImage image = state.images().image();
        return image.group(replica.id())
                .filter(group -> image.tiering().topics().contains(group.topic().id()))
                .isPresent();
    }

    /** A broker that is down keeps its last report, which must not evict everything for as long as it is away. */
    private TierLeader.Disks disks(List<NodeId> nodes, Map<NodeId, Long> roomBytes) {
        List<Long> rooms = nodes.stream()
                .filter(state.images().image()::isAlive)
                .map(node -> roomBytes.getOrDefault(node, Long.MAX_VALUE))
                .toList();
        // As long as a majority accepts writes, uploading each of them at once would create an object for each.
        if (roomBytes.getOrDefault(runtime.node(), Long.MAX_VALUE) == 0
                || 2 * Collections.frequency(rooms, 0L) >= nodes.size()) {
            return TierLeader.Disks.FULL;
        }
        long reserve = runtime.live().current().storage().diskReserveBytes().bytes();
        return rooms.stream().anyMatch(room -> room == 0 || room < reserve)
                ? TierLeader.Disks.NEARLY_FULL
                : TierLeader.Disks.ROOMY;
    }

    private Scheduler.Cancellable startKeeper(
            BooleanSupplier leadsController, ControllerProposals proposals, ControllerClient controller) {
        ImageHolder images = state.images();
        Consumer<ChangeTiering> propose = change -> runtime.threads()
                .waits()
                .join(controller
                        .propose(proposals.changeTiering(images.image(), change).command(), PROPOSAL_TIMEOUT)
                        .thenCompose(reply -> images.await(reply.getImageVersion())));
        StoreKeeper.Environment env = new StoreKeeper.Environment(
                images::image,
                propose,
                runtime.ids(),
                runtime.nanoClock(),
                runtime.config().tiering().deletionDelay(),
                storage.metrics());
        MarkerRenewer renewer = new MarkerRenewer(store.markers(), store.guard(), env);
        // They run apart, because deleting a large topic takes many intervals.
        Runnable keep = oneAtATime(new StoreKeeper(store, env)::run);
        Runnable renew = oneAtATime(() -> renewer.run(leadsController.getAsBoolean()));
        return runtime.scheduler().every(KEEPER_INTERVAL, () -> {
            if (images.image().tiering().topics().isEmpty()) {
                store.guard().clear();
            } else if (images.isCurrent() && !state.stopping()) {
                renew.run();
                if (leadsController.getAsBoolean()) {
                    keep.run();
                }
            }
        });
    }

    /** Returns a task that starts the work on another thread, unless it still runs. */
    private Runnable oneAtATime(Runnable work) {
        AtomicBoolean running = new AtomicBoolean();
        return () -> {
            if (running.compareAndSet(false, true)) {
                runtime.threads().calls().execute(() -> {
                    try {
                        work.run();
                    } finally {
                        running.set(false);
                    }
                });
            }
        };
    }

    @Override
    public void close() {
        keeper.cancel();
        store.close();
        try {
            storage.cache().close();
        } catch (IOException e) {
            LOG.warn("cache of tiered records not deleted cause={}", e.toString());
        }
    }
}
