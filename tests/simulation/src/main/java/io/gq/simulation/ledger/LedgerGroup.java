package io.gq.simulation.ledger;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** One group of the Raft test: where it should run, which a controller would know, and what its clients may rely on. */
final class LedgerGroup {

    final GroupId id;
    final List<PeerId> founders;
    final SortedSet<NodeId> voters = new TreeSet<>();
    final SortedSet<NodeId> learners = new TreeSet<>();
    final Set<PeerId> firstVotes = new HashSet<>();

    /** Founders that have deleted their replicas, and must not found the group again. */
    final Set<PeerId> departed = new HashSet<>();

    /** Replicas whose deletion has begun. Like a broker, a server must finish it before the replica can return. */
    final Set<PeerId> deleting = new HashSet<>();

    /** The position after which each replica has last rejoined. */
    final Map<PeerId, LogPosition> dismissals = new HashMap<>();

    /** Nodes that the leader may still list, even if they have lost their disks. */
    final Set<NodeId> leaving = new HashSet<>();

    /** Nodes whose replicas are about to be distrusted without cause, and recovered. */
    final Set<NodeId> suspects = new HashSet<>();

    boolean deleted;

    private final World world;
    private final List<Ledger.State> states = new ArrayList<>();
    private final Set<Long> appliedCommands = new HashSet<>();
    private final Set<Long> rejectedCommands = new HashSet<>();
    private long observedIndex = -1;

    LedgerGroup(World world, GroupId id, List<PeerId> founders) {
        this.world = world;
        this.id = id;
        this.founders = founders;
        founders.forEach(founder -> voters.add(founder.node()));
    }

    boolean belongsOn(NodeId node) {
        return !deleted && (voters.contains(node) || learners.contains(node));
    }

    /** Each replica must pass through the same states, without a gap. */
    void applied(LogPosition before, Ledger.State state, long commandId) {
        long index = state.position().index();
        if (index != before.index() + 1 || index > states.size()) {
            violated("States differ", state.position() + " was applied after " + before);
        } else if (index < states.size()) {
            checkState(state);
        } else {
            states.add(state);
            if (commandId != Ledger.NO_COMMAND
                    && (!appliedCommands.add(commandId) || rejectedCommands.contains(commandId))) {
                violated("Unwanted entry", "command " + commandId + " was applied again, or after its rejection");
            }
        }
    }

    private void checkState(Ledger.State state) {
        Ledger.State first = states.get(Math.toIntExact(state.position().index()));
        if (!first.equals(state)) {
            violated("States differ", "one replica reached " + first + ", and another " + state);
        }
    }

    void acknowledged(Ledger.State state) {
        checkState(state);
        observedIndex = Math.max(observedIndex, state.position().index());
    }

    /** The leader has said that nothing was appended. */
    void rejected(long commandId) {
        rejectedCommands.add(commandId);
        if (appliedCommands.contains(commandId)) {
            violated("Unwanted entry", "command " + commandId + " was rejected after it was applied");
        }
    }

    /** The last index that a client has written or read. A read that starts now must see it. */
    long observedIndex() {
        return observedIndex;
    }

    void read(NodeId node, long requiredIndex, long index) {
        if (index < requiredIndex) {
            violated(
                    "Stale read",
                    "broker " + node + " read index " + index + " after a client had seen " + requiredIndex);
        }
        observedIndex = Math.max(observedIndex, index);
    }

    private void violated(String invariant, String what) {
        world.fail(new AssertionError(invariant + ": in group " + id + ", " + what + "."));
    }
}
