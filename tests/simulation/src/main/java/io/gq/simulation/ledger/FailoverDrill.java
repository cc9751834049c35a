package io.gq.simulation.ledger;

import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Cuts off the leader of a healthy group while a voter joins or leaves. Faults always end, so they cannot show that the others need no
 * returning leader.
 */
record FailoverDrill(LedgerCluster cluster, LedgerOperator operator, SimulatedProcess process) {

    private static final long CHANGE_NANOS_MAX = Duration.ofMillis(20).toNanos();
    private static final Duration POLL = Duration.ofNanos(50_000);
    private static final int POLLS_MAX = 1_000;

    /** @param check runs while the leader that it receives is cut off */
    void run(LedgerGroup group, LedgerServer leader, Consumer<LedgerServer> check) {
        RandomGenerator random = cluster.world.random();
        NodeId moved = Draw.oneOf(random, others(leader)).node();
        operator.move(group, moved);
        if (group.voters.contains(moved)) {
            process.pause(Draw.millis(random, 0, 250)); // its server has yet to notice
        }
        pauseBriefly();
        List<Link> links = cutOff(group, leader, moved);
        LedgerServer lost = leader;
        if (random.nextBoolean()) {
            // The successor's first entry completes the change, so it fails at that step instead.
            lost = successor(group, leader).orElse(leader);
            links.forEach(Link::mend);
            links = cutOff(group, lost, moved);
        }
        check.accept(lost);
        links.forEach(Link::mend);
    }

    /** The link to the node goes last, so that it alone may have the last entries. */
    private List<Link> cutOff(LedgerGroup group, LedgerServer leader, NodeId last) {
        Host from = cluster.machines.get(leader.node()).host();
        List<Link> links = new ArrayList<>();
        for (LedgerServer other : others(leader)) {
            Link link = from.linkTo(cluster.machines.get(other.node()).host());
            links.add(other.node().equals(last) ? links.size() : 0, link);
        }
        links.subList(0, links.size() - 1).forEach(Link::cut);
        pauseBriefly();
        links.get(links.size() - 1).cut();
        cluster.note(group.id, "has lost its leader " + leader.node());
        return links;
    }

    private void pauseBriefly() {
        RandomGenerator random = cluster.world.random();
        process.pause(Duration.ofNanos(random.nextLong(CHANGE_NANOS_MAX) >> random.nextInt(5)));
    }

    /** Returns as soon as another replica has won an election. */
    private Optional<LedgerServer> successor(LedgerGroup group, LedgerServer leader) {
        cluster.campaign(group, Draw.oneOf(cluster.world.random(), others(leader)));
        Optional<LedgerServer> elected = Optional.empty();
        for (int polls = 0; polls < POLLS_MAX && elected.isEmpty(); polls++) {
            process.pause(POLL);
            elected = others(leader).stream()
                    .filter(server -> server.inspect(
                                    group, replica -> replica.leadership().role())
                            .equals(Optional.of(Leadership.Role.LEADER)))
                    .findFirst();
        }
        return elected;
    }

    private List<LedgerServer> others(LedgerServer leader) {
        return cluster.servers.stream().filter(server -> !server.equals(leader)).toList();
    }
}
