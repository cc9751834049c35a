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
import io.gq.core.TopicPartition;
import io.gq.core.objects.ObjectStore;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.tier.PartitionObjects;
import io.gq.raft.transport.IoThreads;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.machine.WatchedRaft;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The broker of one machine, through all of its starts. */
final class SimulatedBroker implements Machine.Program {

    private final Machines machines;
    private final Machine machine;
    private final BrokerConfig config;
    private final Optional<X509Certificate> certificate;
    private final ObjectStore objects;

    /** Set from the end of its startup until its process ends. */
    private @Nullable Broker broker;

    SimulatedBroker(
            Machines machines,
            Machine machine,
            BrokerConfig config,
            Optional<X509Certificate> certificate,
            ObjectStore objects) {
        this.machines = machines;
        this.machine = machine;
        this.config = config;
        this.certificate = certificate;
        this.objects = objects;
    }

    int node() {
        return machine.node().value();
    }

    /** The term in which the broker believes that it leads the partition. */
    Optional<Long> ledTerm(TopicPartition partition) {
        if (broker == null) {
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
        if (broker == null) {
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

    @Override
    public void run(SimulatedProcess process) {
        BrokerRuntime runtime = runtime(process);
        process.onExit(runtime.metrics()::close);
        process.onExit(() -> broker = null);
        Broker starting = new Broker(runtime);
        process.invariant(new MetadataMovesForward(starting.state().images()));
        try {
            starting.start();
            process.checkAlive();
            broker = starting;
            starting.awaitEnd();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        if (!starting.state().stopping()) {
            throw new AssertionError("The broker takes its data directory for an older copy.");
        }
    }

    @Override
    public void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    private BrokerRuntime runtime(SimulatedProcess own) {
        World world = own.world();
        RandomGenerator random = world.random();
        long nanoOrigin = random.nextLong(Long.MAX_VALUE / 4);
        InstantSource clock = machine.clock();
        LiveConfig live = new LiveConfig(config);
        NodeThreads threads = new SimulatedThreads(own);
        IoThreads io = machines.ioThreads(machine.host(), own, random.nextInt(1, 3));
        WatchedRaft raft = new WatchedRaft(machines, machine, own, io);
        return new BrokerRuntime(
                config,
                live,
                clock,
                () -> nanoOrigin + world.nowNanos(),
                nanoOrigin + world.nowNanos(),
                new SeededSecureRandom(random),
                () -> new UUID(random.nextLong(), random.nextLong()),
                threads,
                machine.disk(),
                new SimulatedNodeNetwork(raft, io, own, machine.host(), threads.mesh(), certificate, objects),
                own,
                BrokerMetrics.create(config),
                new Certificates(live, clock),
                new AuditLog(machine.node(), lines -> audit(own, lines), clock, threads.audit()));
    }

    private static void audit(SimulatedProcess own, byte[] lines) {
        new String(lines, StandardCharsets.UTF_8)
                .lines()
                .forEach(line -> own.world().trace().print(own.name(), () -> "audit " + line));
    }
}
