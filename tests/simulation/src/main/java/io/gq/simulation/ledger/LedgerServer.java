package io.gq.simulation.ledger;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.BrokerHealth;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.PayloadExtent;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.raft.AddressBook;
import io.gq.raft.GroupListener;
import io.gq.raft.GroupReplica;
import io.gq.raft.PayloadExamination;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftNode;
import io.gq.raft.StateMachineFactory;
import io.gq.raft.StoredGroups;
import io.gq.raft.disk.Directories;
import io.gq.raft.log.LogCache;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.machine.SimulatedDisk;
import io.gq.simulation.machine.WatchedRaft;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One machine's program in the Raft test: a Raft server, whose replicas a {@link ReplicaKeeper} opens, repairs and deletes. */
final class LedgerServer implements Machine.Program, StateMachineFactory, PayloadExamination, GroupListener {

    private static final int PORT = 8001;

    /** So small that replicas read their open log files again. */
    private static final long LOG_CACHE_BYTES = 16 << 10;

    private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(200);
    private static final Path LEDGERS = SimulatedDisk.DATA.resolve("ledgers");

    /** Once it exists, the files of the latest feature level must exist too. */
    private static final Path STARTED = SimulatedDisk.DATA.resolve("started");

    private final LedgerCluster cluster;
    private final Machine machine;
    private SimulatedDisk disk;
    private PeerId self;
    private @Nullable RaftHost host;

    LedgerServer(LedgerCluster cluster, Machine machine) {
        this.cluster = cluster;
        this.machine = machine;
        this.disk = machine.disk();
        this.self = newIncarnation();
    }

    private PeerId newIncarnation() {
        return new PeerId(
                machine.node(), "%016x".formatted(cluster.world.random().nextLong()));
    }

    PeerId self() {
        return self;
    }

    NodeId node() {
        return machine.node();
    }

    @Override
    public void run(SimulatedProcess process) throws IOException {
        if (!machine.disk().equals(disk)) {
            disk = machine.disk();
            self = newIncarnation();
        }
        StorageFiles files = disk.files();
        RaftPlan plan = cluster.plan;
        files.createDirectories(LEDGERS);
        RaftNode node = new RaftNode(
                plan.kind(),
                self,
                SimulatedDisk.DATA.resolve("raft"),
                LEDGERS,
                files.exists(STARTED) ? Feature.LEVEL_KNOWN : Feature.LEVEL_FIRST,
                machine.host().address(),
                PORT,
                Optional.empty());
        if (Draw.oneIn(cluster.world.random(), 2)) {
            verify(node);
        }
        Machines machines = cluster.machines;
        RaftHost started = new WatchedRaft(
                        machines, machine, process, machines.ioThreads(machine.host(), process, plan.loops()))
                .start(node, plan.config(), environment(process));
        files.createDirectories(STARTED);
        host = started;
        process.onExit(() -> host = null);
        // The worst mesh there can be: it supports every leader, whatever happens to it.
        started.judgeBrokersBy(other -> BrokerHealth.ALIVE);
        Map<GroupId, ReplicaKeeper> keepers = new HashMap<>();
        process.every(RECONCILE_INTERVAL, () -> {
            for (LedgerGroup group : cluster.groups) {
                if (host != null) {
                    keepers.computeIfAbsent(group.id, id -> new ReplicaKeeper(cluster, group, this, started, process))
                            .reconcile();
                }
            }
        });
    }

    private void verify(RaftNode node) throws IOException {
        try {
            new Verification(
                            new StoredGroups(disk.files(), node.directory(), node.storedLevel(), cluster.plan.config()),
                            this)
                    .run();
        } catch (DamagedReplicaException e) {
            disk.damaged("verification: " + e.getMessage());
        }
    }

    boolean mayBeCorrupt() {
        return disk.mayBeCorrupt();
    }

    private RaftEnvironment environment(SimulatedProcess process) {
        AddressBook addresses = new AddressBook();
        cluster.machines
                .all()
                .forEach(other -> addresses.put(
                        cluster.plan.kind(), other.node(), other.host().address(), PORT));
        return new RaftEnvironment(
                disk.files(),
                new LogCache(LOG_CACHE_BYTES, process),
                () -> Feature.LEVEL_KNOWN,
                addresses,
                (group, leader, held) -> fetch(process, group, leader, held),
                this,
                machine.clock(),
                cluster.world::nowNanos,
                process,
                process,
                process);
    }

    @Override
    public void stop() {
        RaftHost running = host;
        host = null;
        if (running != null) {
            if (Draw.oneIn(cluster.world.random(), 3)) {
                running.hurryStop();
            }
            running.close();
        }
    }

    Optional<GroupReplica> replica(LedgerGroup group) {
        return host == null ? Optional.empty() : host.group(group.id).map(GroupReplica.class::cast);
    }

    /** A look from outside, which takes no lock and no time. */
    <T> Optional<T> inspect(LedgerGroup group, Function<GroupReplica, T> question) {
        return cluster.world.observe(() -> {
            try {
                return replica(group)
                        .filter(open -> open.leadership().role() != Leadership.Role.CLOSED)
                        .map(question);
            } catch (BrokerException | IllegalStateException starting) {
                return Optional.empty();
            }
        });
    }

    boolean leads(LedgerGroup group) {
        return inspect(group, replica -> replica.leadership().ready()).orElse(false);
    }

    /** Runs a task in the server's process. The result never completes if the process ends first. */
    <T> CompletableFuture<T> call(LedgerGroup group, Function<GroupReplica, CompletableFuture<T>> call) {
        Optional<SimulatedProcess> process = machine.process();
        Optional<GroupReplica> replica = replica(group);
        if (process.isEmpty() || replica.isEmpty()) {
            return CompletableFuture.failedFuture(new BrokerException(ErrorCode.NOT_READY, "the replica is not open"));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        process.get().execute(() -> {
            var unused = call.apply(replica.get()).whenComplete((value, failure) -> {
                if (!process.get().alive()) {
                    return;
                }
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        });
        return result;
    }

    private SnapshotReader fetch(SimulatedProcess process, GroupId group, PeerId leader, ByteBuffer held)
            throws IOException {
        LedgerServer source = cluster.server(leader.node());
        CompletableFuture<SnapshotReader> frames = source.call(cluster.group(group), replica -> {
            try (SnapshotReader snapshot = replica.snapshot(held)) {
                return CompletableFuture.completedFuture(Ledger.Frames.of(snapshot));
            } catch (IOException | IllegalStateException e) { // the latter while it starts
                return CompletableFuture.failedFuture(e);
            }
        });
        process.pause(Draw.millis(cluster.world.random(), 1, Draw.oneIn(cluster.world.random(), 5) ? 2_000 : 20));
        if (!source.machine.host().linkTo(machine.host()).open()) {
            throw new IOException("the leader cannot be reached");
        }
        try {
            return process.get(frames, LedgerCluster.TIMEOUT);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IOException("the leader sent no snapshot");
        }
    }

    @Override
    public void leadershipChanged(GroupId group, Leadership leadership) {
        cluster.world
                .trace()
                .print(
                        machine.toString(),
                        () -> "group=" + group + " is " + leadership.role() + " in term " + leadership.term());
    }

    @Override
    public StateMachine create(GroupId group) {
        return new Ledger(cluster.group(group), disk.files(), LEDGERS.resolve(group.toString()));
    }

    @Override
    public PayloadExtent examine(GroupId group, LogTail tail) throws IOException, DamagedReplicaException {
        return new PayloadExtent(create(group).open(tail), tail.endIndex(), 0, 0);
    }

    @Override
    public void delete(GroupId group) throws IOException {
        Directories.delete(disk.files(), LEDGERS.resolve(group.toString()));
    }

    @Override
    public void setAside(GroupId group, Path directory) throws IOException {
        delete(group);
    }
}
