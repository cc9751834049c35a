package io.gq.simulation.ledger;

import io.gq.raft.GroupReplica;
import io.gq.raft.StrayAppend;
import io.gq.simulation.machine.Fault;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Aims several faults and requests at one group, in orders that independent ones would rarely produce. Each step is still drawn. */
final class Ambushes {

    private final LedgerCluster cluster;
    private final LedgerClients clients;
    private final LedgerOperator operator;
    private final SimulatedProcess process;
    private final RandomGenerator random;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean running;

    Ambushes(LedgerCluster cluster, LedgerClients clients, LedgerOperator operator, SimulatedProcess process) {
        this.cluster = cluster;
        this.clients = clients;
        this.operator = operator;
        this.process = process;
        this.random = cluster.world.random();
    }

    /** They cut links, so they occur only in runs with partitions. */
    void start() {
        running = cluster.plan.faults().contains(Fault.PARTITION);
        process.execute(() -> {
            while (running) {
                LedgerGroup group = Draw.oneOf(random, cluster.liveGroups());
                cluster.leader(group).ifPresent(leader -> {
                    switch (random.nextInt(7)) {
                        case 0, 1 -> exile(group, leader);
                        case 2 -> hideAdmission(group, leader);
                        default -> splitVote(group, leader);
                    }
                });
                pause(0, 2_000);
            }
            ended.complete(null);
        });
    }

    /** Blocks until the last one has ended. */
    void stop() {
        running = false;
        process.join(ended);
    }

    /** The leader returns with a long tail that is not committed, after the others have had several leaders and purged their logs. */
    private void exile(LedgerGroup group, LedgerServer leader) {
        cluster.note(group.id, "loses contact with its leader " + leader.node());
        List<LedgerServer> others = votersExcept(group, leader);
        List<Link> links = others.stream()
                .flatMap(other -> Stream.of(link(leader, other), link(other, leader)))
                .toList();
        links.forEach(Link::cut);
        write(group, leader, Draw.between(random, 5, Draw.oneIn(random, 3) ? 30 : 120));
        for (int terms = Draw.between(random, 1, 3); terms > 0; terms--) {
            LedgerServer successor = Draw.oneOf(random, others);
            cluster.campaign(group, successor);
            pause(50, 300);
            write(group, successor, Draw.between(random, 0, 30));
            pause(50, 200);
            if (random.nextBoolean()) {
                cluster.checkpoint(group, successor);
            }
            if (random.nextBoolean()) {
                cluster.expectReaders(group, successor, leader.node());
            }
            continueTail(group, successor, leader);
        }
        if (random.nextBoolean()) {
            others.forEach(other -> cluster.machines.resetConnections(
                    machine(leader).host(), machine(other).host()));
        }
        links.forEach(Link::mend);
    }

    /** The entry has the next index of the follower's log, but follows an entry of another term. */
    private void continueTail(LedgerGroup group, LedgerServer leader, LedgerServer follower) {
        follower.inspect(group, GroupReplica::lastEntry)
                .ifPresent(last -> cluster.tell(
                        group,
                        leader,
                        "offers " + follower.node() + " the entry after " + last,
                        replica -> CompletableFuture.completedFuture(
                                StrayAppend.send(replica, follower.self(), last.index() + 1))));
    }

    /** A voter misses an admission. The new voter and one that it knows then ask for its vote in the same term. */
    private void hideAdmission(LedgerGroup group, LedgerServer leader) {
        List<LedgerServer> spare = cluster.servers.stream()
                .filter(server -> !group.belongsOn(server.node()))
                .toList();
        if (spare.isEmpty()) {
            return;
        }
        LedgerServer joining = Draw.oneOf(random, spare);
        LedgerServer unaware = Draw.oneOf(random, votersExcept(group, leader));
        LedgerServer known = Draw.oneOf(random, votersExcept(group, unaware));
        Link entries = link(leader, unaware);
        entries.cut();
        operator.move(group, joining.node());
        pause(200, 600);
        cluster.campaign(group, known);
        cluster.campaign(group, joining);
        pause(20, 100);
        entries.mend();
    }

    /** A voter learns of a term from a candidate that is behind, and votes in it for one whose request is late. */
    private void splitVote(LedgerGroup group, LedgerServer leader) {
        LedgerServer behind = Draw.oneOf(random, votersExcept(group, leader));
        LedgerServer late = Draw.oneOf(random, votersExcept(group, behind));
        List<LedgerServer> voters = votersExcept(group, late);
        Link entries = link(leader, behind);
        entries.cut();
        write(group, leader, Draw.between(random, 1, 10));
        pause(20, 100);
        List<Link> requests = voters.stream().map(voter -> link(late, voter)).toList();
        requests.forEach(Link::cut);
        cluster.campaign(group, behind);
        cluster.campaign(group, late);
        pause(5, 150);
        Machine victim = machine(Draw.oneOf(random, voters));
        victim.losePowerAfterVote(cluster.plan.faults().contains(Fault.POWER_LOSS_AFTER_VOTE));
        requests.forEach(Link::mend);
        entries.mend();
        pause(50, 100);
        victim.losePowerAfterVote(false);
    }

    private List<LedgerServer> votersExcept(LedgerGroup group, LedgerServer excluded) {
        return group.voters.stream()
                .map(cluster::server)
                .filter(server -> !server.equals(excluded))
                .toList();
    }

    private void write(LedgerGroup group, LedgerServer server, int count) {
        for (int i = 0; i < count; i++) {
            var unused = clients.write(group, server);
        }
    }

    private Link link(LedgerServer from, LedgerServer to) {
        return machine(from).host().linkTo(machine(to).host());
    }

    private Machine machine(LedgerServer server) {
        return cluster.machines.get(server.node());
    }

    private void pause(int msMin, int msMax) {
        process.pause(Draw.millis(random, msMin, msMax));
    }
}
