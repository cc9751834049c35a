package io.gq.simulation.ledger;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.Outcome;
import io.gq.raft.GroupReplica;
import io.gq.simulation.machine.SyncedMarks;
import io.gq.simulation.raft.Electorate;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Writes to whichever server claims to lead, and reads from any. Now and then it leaves a group idle, so that its heartbeats stop. */
final class LedgerClients {

    private static final Duration PAUSE_MEAN = Duration.ofMillis(120);
    private static final int IDLE_ONE_IN = 150;

    /** One that is larger than 128 KB bypasses the write-ahead log. */
    private static final int LARGE_ONE_IN = 400;

    /** The term that a server leads, and its voters. */
    private record Office(long term, Electorate voters) {}

    private record Target(LedgerGroup group, LedgerServer leader) {}

    private final Map<Target, CompletableFuture<?>> lastWrites = new HashMap<>();
    private final LedgerCluster cluster;
    private final SimulatedProcess process;
    private final RandomGenerator random;
    private long commands;
    private boolean running = true;

    LedgerClients(LedgerCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.random = cluster.world.random();
    }

    /** Uses the nth of the groups that exist at each moment. */
    void start(int nth) {
        Duration pause = Draw.oneIn(random, IDLE_ONE_IN)
                ? Draw.millis(random, 1_000, 10_000)
                : Duration.ofNanos((long) (random.nextExponential() * PAUSE_MEAN.toNanos()));
        process.after(pause, () -> {
            if (running) {
                use(cluster.liveGroups().get(nth));
                start(nth);
            }
        });
    }

    void stop() {
        running = false;
    }

    private void use(LedgerGroup group) {
        if (Draw.oneIn(random, 3)) {
            var unused = read(group, Draw.oneOf(random, cluster.servers));
            return;
        }
        cluster.leader(group).ifPresent(leader -> {
            for (int left = burst(new Target(group, leader)); left > 0; left--) {
                lastWrites.put(new Target(group, leader), write(group, leader));
            }
        });
    }

    /** Writes pile up on a leader that does not answer, so that a replaced one returns with a long tail that is not committed. */
    private int burst(Target target) {
        CompletableFuture<?> last = lastWrites.get(target);
        if (last != null && !last.isDone() && Draw.oneIn(random, 4)) {
            return Draw.between(random, 10, 60);
        }
        return Draw.oneIn(random, 8) ? Draw.between(random, 2, 8) : 1;
    }

    CompletableFuture<Outcome> write(LedgerGroup group, LedgerServer leader) {
        long id = commands++;
        int padding = Draw.oneIn(random, LARGE_ONE_IN) ? random.nextInt(60_000, 200_000) : random.nextInt(200);
        ByteBuffer command = SyncedMarks.put(ByteBuffer.allocate(SyncedMarks.MARK_BYTES + padding), id)
                .rewind();
        return leader.call(group, replica -> replica.propose(command, null)).whenComplete((outcome, failure) -> {
            if (failure == null) {
                Ledger.State state = Ledger.State.decode(outcome.reply().duplicate());
                print(group, leader, () -> "acknowledges " + state.position());
                group.acknowledged(state);
            } else if (code(failure) == ErrorCode.OUTCOME_UNKNOWN) {
                cluster.world.trace().reached("ledger: a write had an unknown outcome");
            } else {
                group.rejected(id);
            }
        });
    }

    CompletableFuture<Void> read(LedgerGroup group, LedgerServer server) {
        long required = group.observedIndex();
        return server.call(group, replica -> readIndex(group, server, replica)).thenAccept(index -> {
            print(group, server, () -> "serves a read at index " + index);
            group.read(server.node(), required, index);
        });
    }

    private void print(LedgerGroup group, LedgerServer server, Supplier<String> event) {
        cluster.world
                .trace()
                .print("client", () -> "group=" + group.id + " broker " + server.node() + " " + event.get());
    }

    private CompletableFuture<Long> readIndex(LedgerGroup group, LedgerServer server, GroupReplica replica) {
        long began = cluster.world.nowNanos();
        Optional<Office> before = office(group, server);
        return replica.readBarrier(LedgerCluster.TIMEOUT).thenApply(passed -> {
            if (before.isPresent() && before.equals(office(group, server))) {
                cluster.machines
                        .invariants()
                        .leaderRead(group.id, before.get().term(), before.get().voters(), began);
            }
            return replica.machine().applied().index();
        });
    }

    private static Optional<Office> office(LedgerGroup group, LedgerServer server) {
        if (!server.leads(group)) {
            return Optional.empty();
        }
        return server.inspect(
                group,
                replica -> new Office(
                        replica.leadership().term(),
                        new Electorate(replica.members().voters(), replica.previousVoters())));
    }

    private ErrorCode code(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof BrokerException rejection && rejection.code() != ErrorCode.INTERNAL) {
            return rejection.code();
        }
        cluster.world.fail(new AssertionError("A write failed with an internal error.", cause));
        return ErrorCode.OUTCOME_UNKNOWN;
    }
}
