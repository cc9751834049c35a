package io.gq.simulation.cluster;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.Endpoint;
import io.gq.simulation.network.Caller;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Network;
import io.gq.simulation.raft.RaftWorld;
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

    private final World world;
    private final Network network;
    private final SimulatedBucket bucket;
    private final List<Machine> machines = new ArrayList<>();
    private final Optional<X509Certificate> admin;

    /** @param certificates present if security is enforced */
    public Cluster(World world, int brokers, int slowdown, Optional<ClusterCertificates> certificates) {
        this.world = world;
        this.network = new Network(world);
        this.bucket = new SimulatedBucket(world);
        this.admin = certificates.map(ClusterCertificates::admin);
        ClusterSettings settings = new ClusterSettings(
                world.random(),
                slowdown,
                certificates.map(ClusterCertificates::settings).orElse(List.of()));
        world.trace().print("run", () -> "settings: " + settings);
        RaftWorld raft = new RaftWorld();
        Optional<X509Certificate> certificate = certificates.map(ClusterCertificates::broker);
        for (int node = 1; node <= brokers; node++) {
            machines.add(new Machine(
                    world,
                    raft,
                    network.host(ClusterSettings.address(node)),
                    settings.of(node),
                    certificate,
                    bucket.store()));
        }
    }

    public void start() {
        machines.forEach(machine -> world.timeline().after(world.latencyNanos(2_000_000_000L), machine::start));
    }

    public List<Integer> nodes() {
        return machines.stream().map(machine -> machine.node().value()).toList();
    }

    /** The newest term first. */
    public List<Integer> claimedLeaders(TopicPartition partition) {
        SortedMap<Long, Integer> byTerm = new TreeMap<>(Comparator.reverseOrder());
        machines.forEach(machine -> machine.ledTerm(partition)
                .ifPresent(term -> byTerm.put(term, machine.node().value())));
        return List.copyOf(byTerm.values());
    }

    public Host host(int node) {
        return machines.get(nodes().indexOf(node)).host();
    }

    public SimulatedBucket bucket() {
        return bucket;
    }

    /** The extents that are only in the store, or only in a catalogue. */
    public Set<String> unmatchedObjects() {
        Set<String> catalogued =
                machines.stream().flatMap(Machine::cataloguedObjects).collect(Collectors.toSet());
        Set<String> stored = bucket.names();
        return Stream.concat(catalogued.stream(), stored.stream())
                .filter(name -> !name.contains("/marker-") && catalogued.contains(name) != stored.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a broker has run with a wrong clock from its start, so that it may never have had a time that it can trust. */
    public boolean startedWithWrongClock() {
        return machines.stream().anyMatch(Machine::startedWithWrongClock);
    }

    public boolean clockHasJumped() {
        return machines.stream().anyMatch(Machine::clockHasJumped);
    }

    /** A client on a host of its own, which the superuser's certificate identifies. */
    public Caller newCaller(SimulatedProcess process) {
        int number = network.hosts().size();
        return new Caller(process, network.host("127.1." + number / 256 + "." + number % 256), Runnable::run, admin);
    }

    public static String address(int node) {
        return ClusterSettings.address(node);
    }

    public static ManagedChannel connect(Caller caller, int node) {
        return caller.connect(Endpoint.newBuilder()
                .setHost(ClusterSettings.address(node))
                .setPort(ClusterSettings.PORT)
                .build());
    }

    List<Machine> machines() {
        return machines;
    }

    List<Host> clientHosts() {
        return network.hosts().stream().skip(machines.size()).toList();
    }
}
