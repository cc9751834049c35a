package io.gq.simulation.ledger;

import io.gq.core.NodeId;
import io.gq.simulation.machine.Nemesis;
import io.gq.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One seed's Raft test: clients and an operator use the groups under faults, the faults end, and every group must recover in time. */
public final class RaftRun {

    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final Duration FAULT_GAP_MEAN = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(100);

    /** It covers a restart, the 5 s after which a silent connection is replaced, and a few elections. */
    private static final Duration LEADER_MAX = Duration.ofSeconds(20);

    private static final Duration REPAIR_MAX = Duration.ofSeconds(90);

    private final RaftPlan plan;
    private final SimulatedProcess process;
    private final LedgerCluster cluster;
    private final LedgerClients clients;

    public RaftRun(RaftPlan plan, SimulatedProcess process) {
        this.plan = plan;
        this.process = process;
        this.cluster = new LedgerCluster(process.world(), plan);
        this.clients = new LedgerClients(cluster, process);
    }

    public void perform() {
        process.world().trace().note("run", "plan: " + plan);
        process.world().trace().print("run", () -> "settings: " + plan.config());
        cluster.machines.start();
        for (int nth = 0; nth < plan.groups(); nth++) {
            cluster.createGroup();
            clients.start(nth);
        }
        LedgerOperator operator = new LedgerOperator(cluster, process);
        operator.start();
        Ambushes ambushes = new Ambushes(cluster, clients, operator, process);
        ambushes.start();
        new Nemesis(process, cluster.machines, false)
                .injectDuring(plan.faults(), plan.nemeses(), FAULT_GAP_MEAN, () -> process.pause(LENGTH));
        ambushes.stop();
        operator.stop();
        clients.stop();
        process.world().trace().note("FAULT", "the faults are over");

        awaitRecovery();
        FailoverDrill drill = new FailoverDrill(cluster, operator, process);
        // With spare servers, a voter that has joined in one round leaves in the next.
        int rounds = cluster.servers.size() > LedgerOperator.VOTERS_MIN ? 2 : 1;
        for (LedgerGroup group : cluster.liveGroups()) {
            for (int round = 0; round < rounds; round++) {
                cluster.leader(group)
                        .ifPresent(leader -> drill.run(group, leader, lost -> awaitSuccessor(group, lost)));
                awaitRecovery();
            }
        }
    }

    private void awaitSuccessor(LedgerGroup drilled, LedgerServer leader) {
        await(
                "has no leader while broker " + leader.node() + " is cut off,",
                LEADER_MAX,
                group -> !group.equals(drilled)
                        || cluster.servers.stream().anyMatch(server -> !server.equals(leader) && server.leads(group)));
    }

    private void awaitRecovery() {
        await("has no leader", LEADER_MAX, group -> cluster.leader(group).isPresent());
        await("lacks a member", REPAIR_MAX, cluster::isComplete);
        await(
                "accepts no write",
                LEADER_MAX,
                group -> cluster.leader(group)
                        .filter(leader -> succeeds(clients.write(group, leader)))
                        .isPresent());
        // That write follows all that was acknowledged, so a replica that has applied it has lost nothing.
        await(
                "has a replica that cannot be read",
                REPAIR_MAX,
                group -> Stream.concat(group.voters.stream(), group.learners.stream())
                        .allMatch(node -> canRead(group, node)));
    }

    private boolean canRead(LedgerGroup group, NodeId node) {
        return succeeds(clients.read(group, cluster.server(node)));
    }

    private boolean succeeds(CompletableFuture<?> call) {
        process.await(call, LedgerCluster.TIMEOUT);
        return call.isDone() && !call.isCompletedExceptionally();
    }

    private void await(String failure, Duration timeout, Predicate<LedgerGroup> condition) {
        long deadline = process.world().nowNanos() + timeout.toNanos();
        for (LedgerGroup group : cluster.liveGroups()) {
            while (!condition.test(group)) {
                if (process.world().nowNanos() > deadline) {
                    cluster.describe(group);
                    throw new AssertionError("No progress: group " + group.id + " " + failure + " after "
                            + timeout.toSeconds() + " s without other faults.");
                }
                process.pause(POLL);
            }
        }
    }
}
