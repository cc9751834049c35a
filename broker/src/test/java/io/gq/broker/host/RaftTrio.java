package io.gq.broker.host;

import static org.awaitility.Awaitility.await;

import io.gq.broker.peer.MemberChanges;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.core.time.Scheduler;
import io.gq.raft.AddressBook;
import io.gq.raft.GroupFailure;
import io.gq.raft.GroupListener;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftHostKind;
import io.gq.raft.RaftNode;
import io.gq.raft.RatisGroup;
import io.gq.raft.log.LogCache;
import io.gq.raft.transport.SystemIoThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** One group on three Raft servers in this process. */
final class RaftTrio implements MemberChanges, AutoCloseable {

    static final Duration LONG = Duration.ofSeconds(30);

    private final Path directory;
    private final GroupId group;
    private final RaftConfig config;
    private final List<PeerId> peers = Stream.of(1, 2, 3)
            .map(id -> new PeerId(new NodeId(id), "000000000000000" + id))
            .toList();
    private final Map<NodeId, RaftHost> hosts = new ConcurrentHashMap<>();
    private final Map<NodeId, AtomicInteger> failures = new ConcurrentHashMap<>();
    private final AddressBook addresses = new AddressBook();
    private final ExecutorService background = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final SystemIoThreads io =
            new SystemIoThreads(1, name -> task -> new Thread(task, name), name -> task -> new Thread(task, name));

    RaftTrio(Path directory, GroupId group) throws IOException {
        this(directory, group, RaftConfig.partitions());
    }

    RaftTrio(Path directory, GroupId group, RaftConfig config) throws IOException {
        this.config = config;
        this.directory = directory;
        this.group = group;
        for (PeerId peer : peers) {
            start(peer.node());
            host(peer.node()).open(group, peers, machines(peer.node()));
        }
    }

    PeerId peer(NodeId node) {
        return peers.get(node.value() - 1);
    }

    private Path home(NodeId node) {
        return directory.resolve(node.toString());
    }

    /** Which machine it is does not matter to most: that of the controller is the simplest. */
    ControllerMachines machines(NodeId node) {
        return new ControllerMachines(home(node).resolve("machine"), new NioStorageFiles(), image -> {});
    }

    RaftHost host(NodeId node) {
        return Objects.requireNonNull(hosts.get(node));
    }

    void start(NodeId node) throws IOException {
        AtomicInteger failed = new AtomicInteger();
        failures.put(node, failed);
        GroupListener listener = new GroupListener() {
            @Override
            public void failed(GroupId id, GroupFailure failure) {
                failed.incrementAndGet();
            }
        };
        RaftHost host = RaftHost.start(
                new RaftNode(
                        RaftHostKind.PARTITIONS,
                        peer(node),
                        home(node).resolve("raft"),
                        home(node).resolve("machines"),
                        Feature.LEVEL_FIRST,
                        "127.0.0.1",
                        0,
                        Optional.empty()),
                config.withElectionTimeout(Duration.ofMillis(1000), Duration.ofMillis(1600))
                        .withFirstElectionTimeout(Duration.ofMillis(100), Duration.ofMillis(500)),
                new RaftEnvironment(
                        new NioStorageFiles(),
                        new LogCache(1 << 20, background),
                        () -> Feature.LEVEL_KNOWN,
                        addresses,
                        (id, leader, held) -> group(leader.node()).orElseThrow().snapshot(held),
                        listener,
                        Clock.systemUTC(),
                        System::nanoTime,
                        new Timer(),
                        background,
                        background),
                io);
        hosts.put(node, host);
        addresses.put(RaftHostKind.PARTITIONS, node, "127.0.0.1", host.port());
    }

    void stop(NodeId node) {
        host(node).close();
        hosts.remove(node);
    }

    /** How often the group stopped by itself there, since the server started. */
    int failures(NodeId node) {
        return Objects.requireNonNull(failures.get(node)).get();
    }

    ReplicaOpening opening(NodeId node) {
        return new ReplicaOpening(
                peer(node), host(node), machines(node), new ReplicaRejoin(peer(node), this, background));
    }

    private Optional<RatisGroup> group(NodeId node) {
        return Optional.ofNullable(hosts.get(node)).flatMap(host -> host.group(group));
    }

    Optional<NodeId> leader() {
        return hosts.keySet().stream()
                .filter(node -> group(node)
                        .map(RatisGroup::leadership)
                        .filter(l -> l.role() == Leadership.Role.LEADER && l.ready())
                        .isPresent())
                .findFirst();
    }

    NodeId awaitLeader() {
        return await().atMost(LONG).until(this::leader, Optional::isPresent).orElseThrow();
    }

    /** The newest file of its Raft log. */
    Path logFile(NodeId node) throws IOException {
        try (Stream<Path> files = Files.walk(home(node).resolve("raft/groups"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    List<Path> aside(NodeId node) throws IOException {
        Path aside = home(node).resolve("raft/damaged");
        if (!Files.exists(aside)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(aside)) {
            return files.toList();
        }
    }

    @Override
    public CompletableFuture<LogPosition> dismiss(NodeId leader, GroupId id, NodeId node, Duration timeout) {
        return group(leader).orElseThrow().dismiss(node, timeout);
    }

    @Override
    public CompletableFuture<Void> admit(NodeId leader, GroupId id, PeerId member, Duration timeout) {
        return group(leader).orElseThrow().admit(member, timeout);
    }

    @Override
    public void close() {
        hosts.values().forEach(RaftHost::close);
        io.close();
        background.shutdownNow();
        timer.shutdownNow();
    }

    Scheduler scheduler() {
        return new Timer();
    }

    private final class Timer implements Scheduler {

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            var future = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        }

        @Override
        public Cancellable every(Duration delay, Runnable task) {
            var future = timer.scheduleWithFixedDelay(task, delay.toNanos(), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        }
    }
}
