package io.gq.simulation.ledger;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.raft.GroupMembers;
import io.gq.raft.GroupReplica;
import io.gq.simulation.machine.Machine;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The servers and groups of a Raft test. Calls reach a server without the network, so that clients can also use one that is cut off. */
final class LedgerCluster {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    final World world;
    final RaftPlan plan;
    final Machines machines;
    final List<LedgerServer> servers = new ArrayList<>();
    final List<LedgerGroup> groups = new ArrayList<>();

    LedgerCluster(World world, RaftPlan plan) {
        this.world = world;
        this.plan = plan;
        this.machines = new Machines(world, plan.brokers());
        for (Machine machine : machines.all()) {
            LedgerServer server = new LedgerServer(this, machine);
            machine.marks().search();
            machine.install(server);
            servers.add(server);
        }
    }

    LedgerServer server(NodeId node) {
        return servers.get(node.value() - 1);
    }

    LedgerGroup group(GroupId id) {
        return groups.stream().filter(group -> group.id.equals(id)).findFirst().orElseThrow();
    }

    List<LedgerGroup> liveGroups() {
        return groups.stream().filter(group -> !group.deleted).toList();
    }

    void createGroup() {
        List<PeerId> founders =
                new ArrayList<>(servers.stream().map(LedgerServer::self).toList());
        Collections.shuffle(founders, new Random(world.random().nextLong()));
        int voters = world.random().nextBoolean() ? 3 : founders.size();
        GroupId id =
                new GroupId(new UUID(world.random().nextLong(), world.random().nextLong()));
        groups.add(new LedgerGroup(world, id, List.copyOf(founders.subList(0, voters))));
        note(id, "is created on " + founders.subList(0, voters));
    }

    void note(GroupId group, String event) {
        world.trace().note("operator", "group=" + group + " " + event);
    }

    /** Any server that believes that it leads the group. */
    Optional<LedgerServer> leader(LedgerGroup group) {
        List<LedgerServer> leaders =
                servers.stream().filter(server -> server.leads(group)).toList();
        if (leaders.size() > 1) {
            world.trace().reached("ledger: a replaced leader was still serving");
        }
        return leaders.isEmpty() ? Optional.empty() : Optional.of(Draw.oneOf(world.random(), leaders));
    }

    /** Whether a leader has committed exactly the intended members. */
    boolean isSettled(LedgerGroup group) {
        return leader(group).filter(leader -> agrees(leader, group)).isPresent();
    }

    /** Whether each member knows that too. */
    boolean isComplete(LedgerGroup group) {
        return isSettled(group)
                && servers.stream()
                        .filter(server -> group.belongsOn(server.node()))
                        .allMatch(server -> agrees(server, group));
    }

    private boolean agrees(LedgerServer server, LedgerGroup group) {
        GroupMembers intended = new GroupMembers(peers(group.voters), peers(group.learners));
        return server.inspect(group, replica -> replica.hasCommittedMembers() && isSame(replica.members(), intended))
                .orElse(false);
    }

    private List<PeerId> peers(Set<NodeId> nodes) {
        return nodes.stream().map(node -> server(node).self()).toList();
    }

    private static boolean isSame(GroupMembers one, GroupMembers other) {
        return Set.copyOf(one.voters()).equals(Set.copyOf(other.voters()))
                && Set.copyOf(one.learners()).equals(Set.copyOf(other.learners()));
    }

    /** Adds the state of each replica to the trace. */
    void describe(LedgerGroup group) {
        note(group.id, "should have the voters " + group.voters + " and the learners " + group.learners);
        for (LedgerServer server : servers) {
            note(
                    group.id,
                    "on broker " + server.node() + ": "
                            + server.inspect(group, replica -> replica.status().toString())
                                    .orElse("not open"));
        }
    }

    void checkpoint(LedgerGroup group, LedgerServer server) {
        tell(group, server, "takes a checkpoint", replica -> replica.checkpoint(TIMEOUT));
    }

    void campaign(LedgerGroup group, LedgerServer server) {
        tell(group, server, "campaigns", replica -> CompletableFuture.completedFuture(replica.startElection()));
    }

    void expectReaders(LedgerGroup group, LedgerServer leader, NodeId node) {
        tell(group, leader, "expects readers on " + node, replica -> {
            replica.expectReaders(node, Duration.ofSeconds(3));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Traces the call, and ignores its result. */
    <T> void tell(
            LedgerGroup group, LedgerServer server, String what, Function<GroupReplica, CompletableFuture<T>> call) {
        note(group.id, "on broker " + server.node() + " " + what);
        var unused = server.call(group, call);
    }

    <T> CompletableFuture<T> onLeader(LedgerGroup group, Function<GroupReplica, CompletableFuture<T>> call) {
        return leader(group)
                .map(server -> server.call(group, call))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "the group has no leader")));
    }
}
