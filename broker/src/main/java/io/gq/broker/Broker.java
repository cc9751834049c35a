package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LogLevels;
import io.gq.broker.config.TopicDefaultsInForce;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.host.ClusterMember;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.Readiness;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.PeerEndpoint;
import io.gq.broker.tiering.NodeTiering;
import io.gq.controller.ControllerProposals;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Version;
import io.gq.core.security.Authorizer;
import io.gq.core.service.HealthView;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node: its parts, and the order in which they start ({@link #startParts}) and stop ({@link #stopServing}, {@link #release}).
 *
 * <p>The stop is not the exact reverse of the start. Leaders are handed over while clients and other brokers are still served, heartbeats
 * outlast the listeners, and the data directory is released only after the threads that may write to it have ended.
 */
public final class Broker implements AutoCloseable {

    static final String VERSION = Version.NUMBER;

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final Duration READY_INTERVAL = Duration.ofMillis(200);

    /** A check visits every replica, so a ready broker with many of them is checked less often. */
    private static final Duration READY_INTERVAL_WHEN_LARGE = Duration.ofSeconds(1);

    private static final int REPLICAS_CHECKED_OFTEN_MAX = 200;
    private static final int REPLICAS_CHECKED_OFTEN_WHILE_STARTING_MAX = 1_500;

    /** The parts that start once the node belongs to a cluster. */
    private record Joined(NodeLiveness liveness, NodeLeaders leaders, NodeHosting hosting, NodeDuties duties) {

        ClusterMember member() {
            return new ClusterMember(
                    liveness.heartbeats,
                    liveness.mesh,
                    liveness.time,
                    hosting.controllerHost,
                    duties.controller,
                    hosting.latest,
                    hosting.registration,
                    hosting.partitions,
                    hosting.reconciler,
                    hosting.moveThrottle,
                    hosting.repair::damaged);
        }
    }

    private final BrokerConfig config;
    private final UnaryOperator<Authorizer> authorizers;
    private final BrokerRuntime runtime;
    private final LogLevels logLevels;
    private final NodeState state;
    private final NodeAddresses addresses;
    private final FrontDoors doors;
    private final CountDownLatch ready = new CountDownLatch(1);

    private volatile @Nullable NodeStorage storage;
    private volatile @Nullable NodeTiering tiering;
    private volatile @Nullable Joining joining;
    private volatile @Nullable NodeServices nodeServices;
    private volatile @Nullable Joined joined;

    public Broker(BrokerConfig config) {
        this(BrokerRuntime.create(config));
    }

    public Broker(BrokerRuntime runtime) {
        this(runtime.config(), UnaryOperator.identity(), runtime);
    }

    /** @param authorizer decides every call in place of the ACLs */
    Broker(BrokerConfig config, Authorizer authorizer) {
        this(config, acls -> authorizer, BrokerRuntime.create(config));
    }

    Broker(BrokerConfig config, UnaryOperator<Authorizer> authorizers, BrokerRuntime runtime) {
        this.config = config;
        this.authorizers = authorizers;
        this.runtime = runtime;
        this.logLevels = new LogLevels(config.logging().level());
        this.state = new NodeState(runtime);
        this.addresses = new NodeAddresses(
                config, state.peers(), runtime.scheduler(), runtime.threads().calls());
        this.doors = new FrontDoors(runtime);
    }

    /**
     * Starts everything and returns when the node belongs to a cluster; it becomes ready by and by, see the health endpoint. Returns as
     * well if {@link #awaitEnd} does.
     *
     * @throws BrokerException if the node cannot start: what stands in the way, and what to do
     */
    public void start() throws InterruptedException {
        try {
            startParts();
        } catch (IOException e) {
            throw storageError(e);
        } catch (UncheckedIOException e) {
            throw storageError(e.getCause());
        }
    }

    private BrokerException storageError(@Nullable IOException cause) {
        return new BrokerException(ErrorCode.STORAGE_ERROR, "data_dir " + config.dataDir() + ": " + cause, cause);
    }

    private void startParts() throws IOException, InterruptedException {
        // 1. The data directory.
        runtime.live().onChange(BrokerConfig::logging, logLevels::apply);
        requirePorts();
        NodeStorage disk = NodeStorage.open(runtime, state.hosted()::storedBytes);
        storage = disk;
        DataDirectory directory = disk.directory();
        LOG.info("starting gq version={} node={} dataDir={}", VERSION, directory.peer(), directory.path());
        NodeSecurity security = new NodeSecurity(runtime, state.images(), directory, authorizers);
        disk.start();
        addresses.learn(directory);

        // 2. HTTP, so that probes and metrics report the node's state during all further steps.
        Joining cluster = new Joining(runtime, state, disk, addresses, this::listeners);
        joining = cluster;
        NodeUtilization utilization = new NodeUtilization(runtime, state, disk.guard());
        Readiness readiness = readiness(cluster, security);
        watchReadiness(readiness, READY_INTERVAL);
        utilization.start();
        NodeMonitoring.register(runtime, state, disk, utilization);
        doors.startHttp(HealthView.of(readiness::check, disk::notLiveReasons));

        // 3. The Raft ports. No group is open yet.
        ControllerProposals proposals =
                new ControllerProposals(runtime.clock(), runtime.random(), TopicDefaultsInForce.of(config));
        NodeTiering tiers = new NodeTiering(runtime, state, directory);
        tiering = tiers;
        NodeHost host = disk.openGroups(state, proposals, cluster::snapshots, cluster.clients(), tiers.storage());

        // 4. The services and their listeners. The other brokers need gRPC to form a cluster with this one.
        NodeServices services = new NodeServices(
                runtime, state, disk, utilization, cluster.clients(), cluster.roster(), proposals, security, tiers);
        nodeServices = services;
        NodeKafka.frontDoor(runtime, state, services).ifPresent(doors::open);
        NodeAmqpListeners.frontDoor(runtime, state, services).ifPresent(doors::open);
        NodeApi api = new NodeApi(runtime, state, disk.guard(), services);
        doors.serveApi(api);
        doors.openGrpc(security.logins(), state.connections(), services, cluster.endpoint(), api.endpoint());
        state.peers().learn(runtime.node(), listeners());

        // 5. The cluster is founded or joined.
        if (!cluster.join(host)) {
            return;
        }

        // 6. The parts of a member. All are reachable before any of them starts, because they call each other.
        NodeLiveness liveness = new NodeLiveness(runtime, state, cluster, host, utilization);
        NodeLeaders leaders = new NodeLeaders(runtime, state, liveness.mesh);
        NodeHosting hosting = new NodeHosting(runtime, state, cluster, host, utilization, services, liveness, leaders);
        NodeDuties duties = new NodeDuties(
                runtime, state, cluster.membership(), disk, host, services, liveness.time, leaders, hosting);
        Joined parts = new Joined(liveness, leaders, hosting, duties);
        state.member().joined(parts.member());
        joined = parts;
        cluster.endpoint()
                .serve(new PeerEndpoint.Member(
                        cluster.membership().clusterId(),
                        liveness.heartbeats,
                        liveness.mesh,
                        services.controller(),
                        hosting.replicas,
                        services.queuePeer(),
                        utilization::report,
                        state.images(),
                        level -> {
                            directory.raiseFeatureLevel(level);
                            state.images().accepted(level);
                        }));
        state.images().accepted(directory.featureLevel());
        state.images().onImage(image -> directory.raiseFeatureLevel(image.featureLevel()));
        liveness.heartbeats.onRemoved(cluster::removed);

        // 7. They start. In the background, the node opens its groups, registers and becomes ready.
        liveness.start();
        hosting.start();
        duties.start();
        tiers.start(
                liveness.time,
                utilization::roomBytes,
                hosting.controllerHost::replica,
                proposals,
                services.controller());
        addresses.remember(directory);
        cluster.checkLateControllers();
    }

    /** A node that cannot listen formats nothing. If another broker has its directory, that says more than the ports it took. */
    private void requirePorts() {
        try {
            runtime.network().requireFreePorts();
        } catch (BrokerException e) {
            if (DataDirectory.formatted(runtime.disk().files(), config.dataDir())) {
                DataDirectory.open(runtime.disk(), config.dataDir(), runtime.node(), runtime.random())
                        .close();
            }
            throw e;
        }
    }

    public NodeState state() {
        return state;
    }

    /** Valid once the node has started. */
    NodeServices services() {
        return Objects.requireNonNull(nodeServices);
    }

    private void watchReadiness(Readiness readiness, Duration delay) {
        runtime.scheduler().after(delay, () -> {
            if (state.stopping()) {
                return;
            }
            boolean serving = false;
            try {
                serving = readiness.poll().passes();
                doors.serving(serving);
                if (serving) {
                    runtime.threads().markReady();
                    ready.countDown();
                }
            } finally {
                boolean large = state.hosted().all().size() > REPLICAS_CHECKED_OFTEN_MAX;
                boolean huge = state.hosted().all().size() > REPLICAS_CHECKED_OFTEN_WHILE_STARTING_MAX;
                watchReadiness(readiness, huge || (serving && large) ? READY_INTERVAL_WHEN_LARGE : READY_INTERVAL);
            }
        });
    }

    private Readiness readiness(Joining cluster, NodeSecurity security) {
        return new Readiness(
                cluster::olderCopy,
                cluster.clients().rejections()::describe,
                security::obstacle,
                state.member(),
                runtime.node(),
                state.images(),
                state.hosted(),
                state.leaders(),
                state.newPartitions(),
                state.catchUp(),
                state::stopping,
                runtime.nanoClock());
    }

    private Map<String, Endpoint> listeners() {
        NodeStorage disk = storage;
        return addresses.listeners(doors, disk == null ? null : disk.host());
    }

    /** Returns where clients reach an open listener, as {@code host:port}. */
    String advertised(String listener) {
        return Objects.requireNonNull(doors.advertised().get(listener), listener)
                .toString();
    }

    /** Whether the node became ready within the time, as its health endpoint tells it. */
    boolean awaitReady(Duration timeout) throws InterruptedException {
        return ready.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns when a node that was started is closed, or is to be: then another one on its data directory joins the cluster anew. */
    public void awaitEnd() {
        Objects.requireNonNull(joining).awaitEnd();
    }

    /** Stops gracefully: leaders first, then calls, then groups. Harmless when repeated. */
    @Override
    public void close() {
        if (!state.beginStop()) {
            return;
        }
        LOG.info("stopping node={}", runtime.node());
        Scheduler.Cancellable hurry =
                runtime.scheduler().after(config.shutdown().syncTimeout(), this::hurryStop);
        try {
            stopServing();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
            hurry.cancel();
        }
        LOG.info("stopped node={}", runtime.node());
    }

    private void hurryStop() {
        NodeStorage disk = storage;
        NodeHost host = disk == null ? null : disk.host();
        if (host != null) {
            LOG.info(
                    "shutdown.timeout is near, the remaining replicas keep their latest records in the write-ahead log");
            host.hurryStop();
        }
    }

    private void stopServing() throws InterruptedException {
        long begin = runtime.nanoClock().getAsLong();
        doors.serving(false);
        Joined member = joined;
        if (member != null) {
            member.duties().stop();
            member.hosting().stop();
            member.liveness().heartbeats.beatSoon(); // so that the others stop handing leaders to this node
            member.leaders().handOver(config.shutdown().transferTimeout());
            member.liveness().leaveMesh();
        }
        doors.drain();
        Optional.ofNullable(nodeServices).ifPresent(services -> services.amqp().drain());
        doors.stop(config.shutdown().timeout().minusNanos(runtime.nanoClock().getAsLong() - begin));
        if (member != null) {
            member.liveness().heartbeats.stop();
            state.hosted().all().forEach(HostedPartition::close);
        }
        Joining cluster = joining;
        if (cluster != null) {
            cluster.stop();
        }
    }

    /** Also runs after a failed start, when some parts do not exist. */
    private void release() {
        NodeStorage disk = storage;
        Joining cluster = joining;
        NodeTiering tiers = tiering;
        state.led().stop();
        if (disk != null) {
            disk.closeGroups();
        }
        if (cluster != null) {
            cluster.close();
        }
        if (disk != null) {
            disk.guard().stop();
        }
        doors.stopHttp();
        runtime.audit().summarize();
        if (tiers != null) {
            tiers.close();
        }
        runtime.threads().close();
        if (disk != null) {
            disk.release();
        }
        runtime.metrics().close();
        logLevels.restore();
    }
}
