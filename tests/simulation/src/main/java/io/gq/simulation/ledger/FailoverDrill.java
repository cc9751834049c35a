package io.gq.simulation.ledger;

import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.raft.GroupReplica;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
        LedgerServer moved = Draw.oneOf(random, movable(group, leader));
        operator.move(group, moved.node());
        List<Link> links = new ArrayList<>();
        if (group.voters.contains(moved.node())) {
            process.pause(Draw.millis(random, 0, 250)); // its server has yet to notice
            pauseBriefly();
        } else if (random.nextBoolean()) {
            // The leaving voter gets the joint entry, but the leader cannot commit it.
            links.add(link(moved, leader));
            links.add(link(leader, Draw.oneOf(random, otherVoters(group, leader))));
            links.forEach(Link::cut);
            poll(() -> moved.inspect(group, GroupReplica::previousVoters).filter(voters -> !voters.isEmpty()));
        } else {
            pauseBriefly();
        }
        links.addAll(cutOff(group, leader, moved));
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

    /** A spare voter leaves, and otherwise one joins, if a server is free. */
    private List<LedgerServer> movable(LedgerGroup group, LedgerServer leader) {
        boolean leave = group.voters.size() > LedgerOperator.VOTERS_MIN;
        List<LedgerServer> movable = others(leader).stream()
                .filter(server -> group.voters.contains(server.node()) == leave)
                .toList();
        return movable.isEmpty() ? others(leader) : movable;
    }

    private List<LedgerServer> otherVoters(LedgerGroup group, LedgerServer leader) {
        return others(leader).stream()
                .filter(server -> group.voters.contains(server.node()))
                .toList();
    }

    /** The link to the last server is cut last, so that it alone may have the last entries. */
    private List<Link> cutOff(LedgerGroup group, LedgerServer leader, LedgerServer last) {
        List<Link> links = new ArrayList<>();
        for (LedgerServer other : others(leader)) {
            links.add(other.equals(last) ? links.size() : 0, link(leader, other));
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
        otherVoters(group, leader).stream()
                .max(Comparator.comparing(
                        server -> server.inspect(group, GroupReplica::lastEntry).orElse(LogPosition.NONE)))
                .ifPresent(best -> cluster.campaign(group, best));
        return poll(() -> others(leader).stream()
                .filter(server -> server.inspect(
                                group, replica -> replica.leadership().role())
                        .equals(Optional.of(Leadership.Role.LEADER)))
                .findFirst());
    }

    private <T> Optional<T> poll(Supplier<Optional<T>> question) {
        Optional<T> answer = Optional.empty();
        for (int polls = 0; polls < POLLS_MAX && answer.isEmpty(); polls++) {
            process.pause(POLL);
            answer = question.get();
        }
        return answer;
    }

    private Link link(LedgerServer from, LedgerServer to) {
        Host host = cluster.machines.get(from.node()).host();
        return host.linkTo(cluster.machines.get(to.node()).host());
    }

    private List<LedgerServer> others(LedgerServer leader) {
        return cluster.servers.stream().filter(server -> !server.equals(leader)).toList();
    }
}
