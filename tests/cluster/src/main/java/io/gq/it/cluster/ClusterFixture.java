package io.gq.it.cluster;

import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.testing.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of brokers on loopback ports, in a directory of its own below {@code target/clusters}. Its {@link Profile} decides how they run. The
 * first three nodes are the controllers, or only the first if there are fewer. Every wait is bounded. {@link #close} ends all brokers and deletes
 * their data, but keeps their output. Used by one thread.
 */
public final class ClusterFixture implements AutoCloseable {

    /** System property: data directories stay after the tests, to be looked at. */
    private static final String KEEP_DATA = "gq.it.keep";

    private static final Duration HEALTHY_TIMEOUT = Duration.ofSeconds(90);

    /** Clocks move by a hundredth of this at a time, which is too little for brokers to doubt each other's time or life. */
    private static final Duration TIME_STEP = Duration.ofSeconds(10);

    private final String name;
    private final Path dir;
    private final List<FixtureBroker> brokers;
    private final Thread lastResort;
    private final Builder template;
    private final Set<Integer> forgotten = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private volatile ClientLogin login = ClientLogin.NONE;

    private ClusterFixture(Builder template, Path dir, List<FixtureBroker> founding) {
        this.template = template;
        this.name = template.name;
        this.dir = dir;
        this.brokers = new CopyOnWriteArrayList<>(founding);
        this.lastResort = new Thread(() -> brokers.forEach(FixtureBroker::retire));
        Runtime.getRuntime().addShutdownHook(lastResort);
        FailureLogs.watch(this);
    }

    /** @param name of the directory; unique among the clusters of a test run */
    public static Builder named(String name) {
        return new Builder(name);
    }

    /** What a cluster is made of. */
    public static final class Builder {
        private final String name;
        private final Map<String, String> settings = new TreeMap<>();
        private Profile profile = Profile.EMBEDDED;
        private int nodes = 3;
        private IntFunction<String> host = node -> "127.0.0.1";
        private IntFunction<BrokerPorts> ports = node -> BrokerPorts.free();
        private @Nullable Path dir;
        private boolean kafka;
        private boolean amqp;

        private Builder(String name) {
            this.name = name;
            // small machines, short tests
            settings.put("storage.preallocate_bytes", "256KB");
            settings.put("raft.snapshot_entries", "200");
            settings.put("raft.log_entries_kept", "100");
            settings.put("storage.cleanup_interval", "300ms");
            settings.put("storage.disk_check_interval", "200ms");
            settings.put("storage.disk_reserve_bytes", "16MB");
            settings.put("topics.segment_bytes", "16MB");
        }

        /** {@link Profile#EMBEDDED} if none is given. What {@link #set} sets overrides the profile's settings. */
        public Builder profile(Profile value) {
            profile = value;
            return this;
        }

        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /** A loopback name or address, IPv6 in brackets; 127.0.0.1 where none is given. */
        public Builder host(String nameOrAddress) {
            return hosts(node -> nameOrAddress);
        }

        /** Where each node listens, from node 1 on. */
        public Builder hosts(IntFunction<String> hostOfNode) {
            host = hostOfNode;
            return this;
        }

        /** Ports of each node, from node 1 on; free ones where none are given. */
        public Builder ports(IntFunction<BrokerPorts> portsOfNode) {
            ports = portsOfNode;
            return this;
        }

        /** A directory for this cluster alone: what lies there is deleted. Below {@code target/clusters} where none is given. */
        public Builder dir(Path directory) {
            dir = directory.toAbsolutePath();
            return this;
        }

        /** Gives each broker a Kafka listener on a free port. */
        public Builder kafka() {
            kafka = true;
            return this;
        }

        /** Gives each broker an AMQP listener on a free port. */
        public Builder amqp() {
            amqp = true;
            return this;
        }

        public Builder set(String key, String value) {
            settings.put(key, value);
            return this;
        }

        /** @param assignments {@code key=value} each */
        public Builder set(List<String> assignments) {
            assignments.stream().map(assignment -> assignment.split("=", 2)).forEach(parts -> set(parts[0], parts[1]));
            return this;
        }

        /** Makes the cluster, without starting a broker. */
        public ClusterFixture build() {
            Path dir = this.dir == null ? Path.of("target", "clusters", name).toAbsolutePath() : this.dir;
            DataFiles.deleteTree(dir);
            try {
                Files.createDirectories(dir);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            profile.settings().forEach(settings::putIfAbsent);
            List<BrokerPorts> ports =
                    IntStream.rangeClosed(1, nodes).mapToObj(this.ports).toList();
            settings.put(
                    "controllers",
                    IntStream.rangeClosed(1, nodes < 3 ? 1 : 3)
                            .mapToObj(n -> n + "@" + host.apply(n) + ":"
                                    + ports.get(n - 1).grpc())
                            .collect(Collectors.joining(",")));
            List<FixtureBroker> brokers = new ArrayList<>();
            for (int node = 1; node <= nodes; node++) {
                brokers.add(new FixtureBroker(
                        node, profile, host.apply(node), dir.resolve("node-" + node), ports.get(node - 1), settings));
            }
            if (kafka) {
                brokers.forEach(broker -> broker.listenForKafka(Ports.free()));
            }
            if (amqp) {
                brokers.forEach(broker -> broker.listenForAmqp(Ports.free()));
            }
            return new ClusterFixture(this, dir, brokers);
        }

        /** Makes the cluster, starts all brokers and waits until they are ready. */
        public ClusterFixture start() {
            return build().started();
        }
    }

    /** Starts all brokers of a new cluster, and closes it if they do not become ready. */
    public ClusterFixture started() {
        try {
            startAll();
            return this;
        } catch (RuntimeException | Error e) {
            e.addSuppressed(new AssertionError(outputs(60)));
            close();
            throw e;
        }
    }

    public String name() {
        return name;
    }

    public Path dir() {
        return dir;
    }

    public List<FixtureBroker> brokers() {
        return brokers.stream()
                .filter(broker -> !forgotten.contains(broker.node()))
                .toList();
    }

    /** Adds up a {@linkplain FixtureBroker#metric metric} of all brokers, which must be running. */
    public double metricSum(String sample) {
        return brokers().stream()
                .mapToDouble(broker -> broker.metric(sample).orElseThrow())
                .sum();
    }

    /** Creates a broker with the next node id that joins through the present ones. It is not started. */
    public FixtureBroker add() {
        int node = brokers.size() + 1;
        Map<String, String> settings = new TreeMap<>(template.settings);
        settings.remove("controllers");
        settings.put("join", bootstrap());
        FixtureBroker added = new FixtureBroker(
                node,
                template.profile,
                template.host.apply(node),
                dir.resolve("node-" + node),
                template.ports.apply(node),
                settings);
        brokers.add(added);
        return added;
    }

    /** Ends a broker that has left the cluster, and omits it from {@link #brokers} from now on. */
    public void forget(int node) {
        forgotten.add(node);
        node(node).close();
    }

    /** The broker of node n, from 1 on. */
    public FixtureBroker node(int n) {
        return brokers.get(n - 1);
    }

    /** Addresses of all brokers, as {@code host:port,host:port}. */
    public String bootstrap() {
        return brokers().stream().map(FixtureBroker::address).collect(Collectors.joining(","));
    }

    /** The value of {@code bootstrap.servers} for a cluster with Kafka listeners. */
    public String kafkaBootstrap() {
        return brokers().stream().map(FixtureBroker::kafkaAddress).collect(Collectors.joining(","));
    }

    /** Creates a client of the SDK, which logs in if the cluster requires it. Any thread may call it. */
    public GqClient connect() {
        return login.sdk().apply(GqClient.builder().bootstrap(bootstrap())).build();
    }

    /** Returns the properties with which a Kafka client connects and logs in. Any thread may call it. */
    public Map<String, Object> kafkaConfig() {
        Map<String, Object> config = new TreeMap<>(login.kafka());
        config.put("bootstrap.servers", kafkaBootstrap());
        return config;
    }

    /** Returns the bearer token for the REST API, if the cluster requires one. */
    public Optional<String> token() {
        return login.token();
    }

    ClientLogin login() {
        return login;
    }

    void login(ClientLogin value) {
        login = value;
    }

    /** Starts what does not run and waits until all are ready. */
    public void startAll() {
        brokers().stream().filter(broker -> !broker.alive()).forEach(FixtureBroker::start);
        awaitReady();
    }

    /** Waits until every broker says it is ready. */
    public void awaitReady() {
        brokers().forEach(FixtureBroker::awaitReady);
        await("all brokers ready at once")
                .atMost(HEALTHY_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(FixtureBroker.POLL)
                .until(() -> brokers().stream().allMatch(FixtureBroker::ready));
    }

    /** Moves the clocks of all brokers forward together. What is due by then has begun when this returns. It needs {@link Profile#EMBEDDED}. */
    public void advance(Duration by) {
        for (Duration left = by; left.compareTo(Duration.ZERO) > 0; left = left.minus(TIME_STEP)) {
            FixtureBroker.advance(brokers(), Collections.min(List.of(left, TIME_STEP)));
        }
    }

    /** SIGKILL to all, within a few milliseconds. */
    public void killAll() {
        List<FixtureBroker> running =
                brokers.stream().filter(FixtureBroker::alive).toList();
        running.forEach(FixtureBroker::killNow);
        running.forEach(FixtureBroker::awaitExit);
    }

    /** The end of each broker's output. */
    public String outputs(int lines) {
        return brokers.stream().map(broker -> broker.outputTail(lines)).collect(Collectors.joining("\n"));
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        brokers.forEach(FixtureBroker::markEndOfTest);
        try {
            Runtime.getRuntime().removeShutdownHook(lastResort);
        } catch (IllegalStateException e) {
            // the virtual machine ends already
        }
        brokers.forEach(FixtureBroker::destroy);
        brokers.forEach(FixtureBroker::close);
        if (Boolean.getBoolean(KEEP_DATA)) {
            return;
        }
        brokers.stream()
                .map(FixtureBroker::dataDir)
                .filter(data -> data.startsWith(dir))
                .forEach(DataFiles::deleteTree);
    }
}
