package io.gq.simulation.ledger;

import io.gq.core.NodeId;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Cuts off the leader of a healthy group while a voter joins or leaves. Faults always end, so they cannot show that the others need no
 * returning leader.
 */
record FailoverDrill(LedgerCluster cluster, LedgerOperator operator, SimulatedProcess process) {

    private static final long CHANGE_NANOS_MAX = Duration.ofMillis(20).toNanos();

    /** Runs the check while the leader is cut off. */
    void run(LedgerGroup group, LedgerServer leader, Runnable check) {
        RandomGenerator random = cluster.world.random();
        List<LedgerServer> others = cluster.servers.stream()
                .filter(server -> !server.equals(leader))
                .toList();
        NodeId moved = Draw.oneOf(random, others).node();
        operator.move(group, moved);
        if (group.voters.contains(moved)) {
            process.pause(Draw.millis(random, 0, 250)); // its server has yet to notice
        }
        Machine machine = cluster.machines.get(leader.node());
        List<Link> links = others.stream()
                .map(other ->
                        machine.host().linkTo(cluster.machines.get(other.node()).host()))
                .toList();
        for (Link link : links) { // one after the other, so that only some have the last entries
            process.pause(Duration.ofNanos(random.nextLong(CHANGE_NANOS_MAX) >> random.nextInt(6)));
            link.cut();
        }
        cluster.note(group.id, "has lost its leader " + leader.node());
        check.run();
        links.forEach(Link::mend);
    }
}
