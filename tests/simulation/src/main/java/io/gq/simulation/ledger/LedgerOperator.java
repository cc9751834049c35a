package io.gq.simulation.ledger;

import static io.gq.simulation.ledger.LedgerCluster.TIMEOUT;

import io.gq.core.NodeId;
import io.gq.raft.GroupReplica;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Does at random moments what brokers do for a reason: it moves leaders and replicas, forces elections, recovers replicas and replaces groups. */
final class LedgerOperator {

    static final int VOTERS_MIN = 3;

    private final LedgerCluster cluster;
    private final SimulatedProcess process;
    private final RandomGenerator random;
    private boolean running = true;

    LedgerOperator(LedgerCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.random = cluster.world.random();
    }

    void start() {
        process.after(Draw.millis(random, 0, 1_500), () -> {
            if (running) {
                act(Draw.oneOf(random, cluster.liveGroups()), Draw.oneOf(random, cluster.servers));
                start();
            }
        });
    }

    void stop() {
        running = false;
        cluster.liveGroups().forEach(group -> group.suspects.clear());
    }

    private void act(LedgerGroup group, LedgerServer server) {
        NodeId node = server.node();
        int choice = random.nextInt(22);
        if (choice < 3) {
            cluster.campaign(group, server);
        } else if (choice < 5) {
            contest(group);
        } else if (choice < 8) {
            onLeader(group, "hands over to " + node, leader -> leader.transferLeadership(node, TIMEOUT));
        } else if (choice < 9) {
            onLeader(group, "steps down", leader -> leader.stepDown(TIMEOUT));
        } else if (choice < 11) {
            cluster.checkpoint(group, server);
        } else if (choice < 12) {
            cluster.leader(group).ifPresent(leader -> cluster.expectReaders(group, leader, node));
        } else if (choice < 19) {
            move(group, node);
        } else if (choice < 21) {
            cluster.note(group.id, "is distrusted and recovered on broker " + node);
            group.suspects.add(node);
        } else {
            cluster.note(group.id, "is deleted");
            group.deleted = true;
            cluster.createGroup();
        }
    }

    /** Some replicas campaign in the same term, while the others move their terms and votes from the write-ahead log to their files. */
    private void contest(LedgerGroup group) {
        for (LedgerServer server : cluster.servers) {
            if (random.nextBoolean()) {
                process.after(Draw.millis(random, 0, 2), () -> cluster.campaign(group, server));
            } else {
                process.after(Draw.millis(random, 0, 20), () -> cluster.checkpoint(group, server));
            }
        }
    }

    /** A voter leaves only a group that has all of its voters. One more could be damaged meanwhile, and the rest must remain a majority. */
    void move(LedgerGroup group, NodeId node) {
        if (group.learners.remove(node)) {
            group.leaving.add(node);
            onLeader(group, "dismisses the learner " + node, leader -> leader.dismiss(node, TIMEOUT));
        } else if (!group.voters.contains(node)) {
            if (cluster.server(node).replica(group).isEmpty()) {
                boolean learner = Draw.oneIn(random, 3);
                cluster.note(group.id, "gains the " + (learner ? "learner " : "voter ") + node);
                (learner ? group.learners : group.voters).add(node);
            }
        } else if (group.voters.size() > VOTERS_MIN && cluster.isSettled(group)) {
            group.voters.remove(node);
            group.leaving.add(node);
            cluster.note(group.id, "loses the voter " + node);
            List<NodeId> remaining = List.copyOf(group.voters);
            onLeader(group, "retires " + node, leader -> leader.retire(node, remaining, () -> {}, TIMEOUT));
        }
    }

    private <T> void onLeader(LedgerGroup group, String what, Function<GroupReplica, CompletableFuture<T>> call) {
        cluster.leader(group).ifPresent(leader -> cluster.tell(group, leader, what, call));
    }
}
