package io.gq.simulation.cluster;

import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.Endpoint;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.network.Caller;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Network;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import io.grpc.ManagedChannel;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The machines of a run. The first three found the cluster and vote in its controller. */
public final class Cluster {

    private final Machines machines;
    private final SimulatedBucket bucket;
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final Optional<X509Certificate> admin;

    /** @param certificates present if security is enforced */
    public Cluster(World world, int size, int slowdown, Optional<ClusterCertificates> certificates) {
        this.bucket = new SimulatedBucket(world);
        this.admin = certificates.map(ClusterCertificates::admin);
        ClusterSettings settings = new ClusterSettings(
                world.random(),
                slowdown,
                certificates.map(ClusterCertificates::settings).orElse(List.of()));
        world.trace().print("run", () -> "settings: " + settings);
        this.machines = new Machines(world, size);
        Optional<X509Certificate> certificate = certificates.map(ClusterCertificates::broker);
        for (Machine machine : machines.all()) {
            SimulatedBroker broker = new SimulatedBroker(
                    machines, machine, settings.of(machine.node().value()), certificate, bucket.store());
            machine.install(broker);
            brokers.add(broker);
        }
    }

    public void start() {
        machines.start();
    }

    public List<Integer> nodes() {
        return brokers.stream().map(SimulatedBroker::node).toList();
    }

    /** The newest term first. */
    public List<Integer> claimedLeaders(TopicPartition partition) {
        SortedMap<Long, Integer> byTerm = new TreeMap<>(Comparator.reverseOrder());
        brokers.forEach(broker -> broker.ledTerm(partition).ifPresent(term -> byTerm.put(term, broker.node())));
        return List.copyOf(byTerm.values());
    }

    public Host host(int node) {
        return machines.get(new NodeId(node)).host();
    }

    public SimulatedBucket bucket() {
        return bucket;
    }

    /** The extents that are only in the store, or only in a catalogue. */
    public Set<String> unmatchedObjects() {
        Set<String> catalogued =
                brokers.stream().flatMap(SimulatedBroker::cataloguedObjects).collect(Collectors.toSet());
        Set<String> stored = bucket.names();
        return Stream.concat(catalogued.stream(), stored.stream())
                .filter(name -> !name.contains("/marker-") && catalogued.contains(name) != stored.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a broker has run with a wrong clock from its start, so that it may never have had a time that it can trust. */
    public boolean startedWithWrongClock() {
        return machines.all().stream().anyMatch(Machine::startedWithWrongClock);
    }

    public boolean clockHasJumped() {
        return machines.all().stream().anyMatch(Machine::clockHasJumped);
    }

    /** A client on a host of its own, which the superuser's certificate identifies. */
    public Caller newCaller(SimulatedProcess process) {
        Network network = machines.network();
        int number = network.hosts().size();
        return new Caller(process, network.host("127.1." + number / 256 + "." + number % 256), Runnable::run, admin);
    }

    public static String address(int node) {
        return Machines.address(node);
    }

    public static ManagedChannel connect(Caller caller, int node) {
        return caller.connect(Endpoint.newBuilder()
                .setHost(Machines.address(node))
                .setPort(ClusterSettings.PORT)
                .build());
    }

    public Machines machines() {
        return machines;
    }
}
