package io.gq.simulation.cluster;

import io.gq.broker.Broker;
import io.gq.broker.audit.AuditLog;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.tls.Certificates;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.objects.ObjectStore;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.tier.PartitionObjects;
import io.gq.simulation.network.Host;
import io.gq.simulation.raft.RaftWorld;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broker's machine. Like a service manager, it starts the broker again whenever that has exited, unless a fault keeps it down. */
final class Machine {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final World world;
    private final RaftWorld raft;
    private final Host host;
    private final BrokerConfig config;
    private final Optional<X509Certificate> certificate;
    private final ObjectStore objects;
    private SimulatedDisk disk;
    private @Nullable SimulatedProcess process;
    private @Nullable Broker broker;
    private long clockOffsetMs;
    private boolean clockHasJumped;
    private boolean startedWithWrongClock;
    private int holds;

    Machine(
            World world,
            RaftWorld raft,
            Host host,
            BrokerConfig config,
            Optional<X509Certificate> certificate,
            ObjectStore objects) {
        this.world = world;
        this.raft = raft;
        this.host = host;
        this.config = config;
        this.certificate = certificate;
        this.objects = objects;
        this.disk = new SimulatedDisk(world, this::powerOff);
    }

    NodeId node() {
        return config.nodeId();
    }

    Host host() {
        return host;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Optional<SimulatedProcess> process() {
        return Optional.ofNullable(process).filter(SimulatedProcess::alive);
    }

    /** The term in which the broker believes that it leads the partition. */
    Optional<Long> ledTerm(TopicPartition partition) {
        if (broker == null || process().isEmpty()) {
            return Optional.empty();
        }
        NodeState state = broker.state();
        return state.images()
                .image()
                .topic(partition.topic())
                .flatMap(topic -> topic.partition(partition.partition()))
                .flatMap(found -> state.hosted().find(found.group()))
                .filter(HostedPartition::leadsReady)
                .map(HostedPartition::leaderTerm);
    }

    /** The names of the objects in this broker's catalogues. */
    Stream<String> cataloguedObjects() {
        if (broker == null || process().isEmpty()) {
            return Stream.empty();
        }
        ClusterImage image = broker.state().images().image();
        Stream<String> extents = broker.state().hosted().all().stream()
                .flatMap(replica -> image.group(replica.id()).stream().flatMap(group -> {
                    String prefix = PartitionObjects.prefixOf(group.topic().id())
                            + replica.name().partition() + "/";
                    return ((PartitionStateMachine) replica.view())
                            .tiers().catalogue().from(0, Integer.MAX_VALUE).stream()
                                    .map(extent -> prefix + extent.name());
                }));
        return extents.map(name -> image.clusterId() + "/" + name);
    }

    void shiftClock(long ms) {
        clockOffsetMs += ms;
        clockHasJumped = true;
    }

    boolean clockHasJumped() {
        return clockHasJumped;
    }

    boolean startedWithWrongClock() {
        return startedWithWrongClock;
    }

    /** Keeps the broker from being started until {@link #release}. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
        start();
    }

    void kill() {
        process().ifPresent(SimulatedProcess::kill);
    }

    /** Asks the broker to stop, as SIGTERM does. */
    void stop() {
        Broker running = broker;
        process()
                .ifPresent(stopping -> stopping.execute(() -> {
                    if (running != null) {
                        running.close();
                    }
                    stopping.kill();
                }));
    }

    void powerOff() {
        host.powered(false);
        kill();
    }

    void replaceDisk() {
        kill();
        disk = new SimulatedDisk(world, this::powerOff);
        raft.erase(node());
    }

    void start() {
        if (holds > 0 || process().isPresent()) {
            return;
        }
        if (!host.powered()) {
            disk.reboot();
            host.powered(true);
        }
        SimulatedProcess started = world.start(toString());
        process = started;
        broker = null;
        startedWithWrongClock = clockOffsetMs != 0;
        started.onExit(() -> world.timeline().after(RESTART_DELAY.toNanos(), this::start));
        started.execute(() -> run(started));
    }

    private void run(SimulatedProcess own) {
        BrokerRuntime runtime = runtime(own);
        own.onExit(runtime.metrics()::close);
        Broker starting = new Broker(runtime);
        own.invariant(new MetadataMovesForward(starting.state().images()));
        disk.files().setTimeMs(runtime.clock().millis());
        own.every(
                Duration.ofSeconds(1),
                () -> disk.files().setTimeMs(runtime.clock().millis()));
        try {
            starting.start();
            broker = starting;
            starting.awaitEnd();
            if (!starting.state().stopping()) {
                throw new AssertionError("The broker takes its data directory for an older copy.");
            }
        } catch (BrokerException e) {
            if (e.code() != ErrorCode.STORAGE_ERROR) {
                throw e;
            }
            world.trace().note(own.name(), "cannot start: " + e.getMessage());
            world.trace().reached("broker: the disk failed during startup");
            own.kill();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private BrokerRuntime runtime(SimulatedProcess own) {
        RandomGenerator random = world.random();
        long nanoOrigin = random.nextLong(Long.MAX_VALUE / 4);
        InstantSource clock = () -> Instant.ofEpochMilli(world.wallMs() + clockOffsetMs);
        LiveConfig live = new LiveConfig(config);
        NodeThreads threads = new SimulatedThreads(own);
        return new BrokerRuntime(
                config,
                live,
                clock,
                () -> nanoOrigin + world.nowNanos(),
                nanoOrigin + world.nowNanos(),
                new SeededSecureRandom(random),
                () -> new UUID(random.nextLong(), random.nextLong()),
                threads,
                disk,
                new SimulatedNodeNetwork(
                        raft, new RaftWorld.Site(own, host, disk), threads.mesh(), certificate, objects),
                own,
                BrokerMetrics.create(config),
                new Certificates(live, clock),
                new AuditLog(node(), this::audit, clock, threads.audit()));
    }

    private void audit(byte[] lines) {
        world.trace().print(toString(), () -> "audit " + new String(lines, StandardCharsets.UTF_8).strip());
    }

    @Override
    public String toString() {
        return "broker " + node();
    }
}
