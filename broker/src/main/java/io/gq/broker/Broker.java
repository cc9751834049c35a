package io.gq.broker;

import io.gq.broker.admin.KafkaAdmin;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LogLevels;
import io.gq.broker.config.TopicDefaultsInForce;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.host.ClusterMember;
import io.gq.broker.host.NodeEvents;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.Readiness;
import io.gq.broker.metrics.NodeGauges;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.controller.ControllerProposals;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Version;
import io.gq.core.security.Authorizer;
import io.gq.core.service.HealthView;
import io.gq.proto.v1.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node: its parts, and the order in which they start and stop.
 *
 * <pre>
 *   start: disk -> HTTP -> Raft ports -> gRPC (probes only) -> cluster found or joined -> groups -> registered -> ready
 *   stop:  not ready -> leaders handed over -> gRPC drained -> heartbeats -> groups closed -> HTTP -> disk released
 * </pre>
 */
public final class Broker implements AutoCloseable {

    static final String VERSION = Version.NUMBER;

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final Duration READY_INTERVAL = Duration.ofMillis(200);

    /** A check visits every replica, so a ready broker with many of them is checked less often. */
    private static final Duration READY_INTERVAL_WHEN_LARGE = Duration.ofSeconds(1);

    private static final int REPLICAS_CHECKED_OFTEN_MAX = 200;

    private final BrokerConfig config;
    private final UnaryOperator<Authorizer> authorizers;
    private final BrokerRuntime runtime;
    private final LogLevels logLevels;
    private final NodeState state;
    private final NodeAddresses addresses;
    private final FrontDoors doors;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CountDownLatch ready = new CountDownLatch(1);

    private volatile @Nullable NodeStorage storage;
    private volatile @Nullable Joining joining;
    private volatile @Nullable NodeServices nodeServices;

    public Broker(BrokerConfig config) {
        this(config, UnaryOperator.identity(), BrokerRuntime.create(config));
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
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "data_dir " + config.dataDir() + ": " + e, e);
        }
    }

    private void startParts() throws IOException, InterruptedException {
        runtime.live().onChange(BrokerConfig::logging, logLevels::apply);
        requirePorts();
        NodeStorage disk = NodeStorage.open(runtime, state.hosted()::storedBytes);
        storage = disk;
        LOG.info(
                "starting gq version={} node={} dataDir={}",
                VERSION,
                disk.directory().peer(),
                disk.directory().path());
        NodeSecurity security = new NodeSecurity(runtime, state.images(), disk.directory(), authorizers);
        disk.start();
        addresses.learn(disk.directory());
        Joining cluster = new Joining(runtime, state, disk, addresses, this::listeners);
        joining = cluster;
        NodeLoad load = new NodeLoad(runtime, state, disk.guard());
        startWatching(disk, cluster, security, load);

        ControllerProposals proposals =
                new ControllerProposals(runtime.clock(), runtime.random(), TopicDefaultsInForce.of(config));
        NodeHost host = disk.openGroups(state, proposals, cluster::snapshots, cluster.clients(), events());
        NodeServices services = new NodeServices(
                runtime, state, disk, load, cluster.clients(), cluster.roster(), proposals, security, stopping::get);

        nodeServices = services;
        NodeKafka.frontDoor(
                        runtime,
                        state.member(),
                        services.security(),
                        services.services(),
                        new KafkaAdmin(
                                services.security().authorizer(),
                                state.images(),
                                state.newPartitions(),
                                services.operators().replicas()),
                        services.quotas().rates())
                .ifPresent(doors::open);

        NodeApi api = new NodeApi(runtime, state, disk.guard(), services, services.security());
        doors.serveApi(api);
        doors.openGrpc(security.logins(), services, cluster.endpoint(), api.endpoint());
        state.peers().learn(runtime.node(), listeners());
        cluster.join(host, services, load, proposals, stopping::get);
    }

    /** A node that cannot listen formats nothing. If another broker has its directory, that says more than the ports it took. */
    private void requirePorts() {
        try {
            FreePorts.require(config);
        } catch (BrokerException e) {
            if (DataDirectory.formatted(config.dataDir())) {
                DataDirectory.open(config.dataDir(), runtime.node(), runtime.random())
                        .close();
            }
            throw e;
        }
    }

    NodeState state() {
        return state;
    }

    /** Valid once the node has started. */
    NodeServices services() {
        return Objects.requireNonNull(nodeServices);
    }

    private NodeEvents events() {
        return new NodeEvents(
                state.hosted(), state.member(), stopping::get, runtime.threads().calls());
    }

    /** From here on the node says how it stands, to probes and in its metrics. */
    private void watchReadiness(Readiness readiness, Duration delay) {
        runtime.scheduler().after(delay, () -> {
            if (stopping.get()) {
                return;
            }
            boolean serving = false;
            try {
                state.catchUp().ask();
                serving = readiness.check().passes();
                doors.serving(serving);
                if (serving) {
                    ready.countDown();
                }
            } finally {
                boolean large = state.hosted().all().size() > REPLICAS_CHECKED_OFTEN_MAX;
                watchReadiness(readiness, serving && large ? READY_INTERVAL_WHEN_LARGE : READY_INTERVAL);
            }
        });
    }

    private void startWatching(NodeStorage disk, Joining cluster, NodeSecurity security, NodeLoad load)
            throws IOException {
        Readiness readiness = new Readiness(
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
                stopping::get,
                runtime.nanoClock());
        watchReadiness(readiness, READY_INTERVAL);
        load.start();
        NodeMonitoring.register(runtime, state);
        NodeGauges.register(
                runtime.metrics(),
                state.hosted(),
                state.leaders(),
                state.images(),
                load::produceBytesPerS,
                disk::distrusted,
                disk.guard());
        doors.startHttp(HealthView.of(readiness::check, disk::notLiveReasons));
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
    void awaitEnd() throws InterruptedException {
        Objects.requireNonNull(joining).awaitEnd();
    }

    /** Stops gracefully: leaders first, then calls, then groups. Harmless when repeated. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        LOG.info("stopping node={}", runtime.node());
        stopping.set(true);
        try {
            stopServing();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
        }
        LOG.info("stopped node={}", runtime.node());
    }

    private void stopServing() throws InterruptedException {
        long begin = runtime.nanoClock().getAsLong();
        doors.serving(false);
        ClusterMember member = state.member().get().orElse(null);
        if (member != null) {
            member.quiesce();
            member.heartbeats().beatSoon();
            member.handOver(config.shutdown().transferTimeout());
            member.leaveMesh();
        }
        doors.drain();
        doors.stop(config.shutdown().timeout().minusNanos(runtime.nanoClock().getAsLong() - begin));
        if (member != null) {
            member.stop();
        }
        Joining cluster = joining;
        if (cluster != null) {
            cluster.stop();
        }
    }

    private void release() {
        NodeStorage disk = storage;
        Joining cluster = joining;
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
        runtime.threads().close();
        if (disk != null) {
            disk.release();
        }
        runtime.metrics().close();
        logLevels.restore();
    }
}
