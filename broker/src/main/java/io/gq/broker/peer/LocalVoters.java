package io.gq.broker.peer;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.LogPosition;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The replicas of this broker that vote. For any thread. */
public interface LocalVoters {

    /**
     * A follower whose leader may be the dead broker.
     *
     * @param term the highest it has seen
     * @param last its last entry
     * @param led it follows the dead broker; else it knows of no leader
     * @param voters nodes that vote in its group
     */
    record LeaderlessGroup(long term, LogPosition last, boolean led, Set<NodeId> voters) {

        public LeaderlessGroup {
            voters = Set.copyOf(voters);
        }
    }

    /** In which order groups get their leaders. */
    enum Urgency {
        /** Clients of other groups wait for this one as well. */
        SHARED,
        WRITTEN,
        IDLE
    }

    /** How far a replica's own election is. */
    enum Campaign {
        VOTING,
        /** It leads, but takes no writes yet. */
        WON,
        OVER
    }

    /** The followers here that follow the node, or that know of no leader in a group in which the node votes. */
    Map<GroupId, LeaderlessGroup> leaderless(NodeId dead);

    Urgency urgency(GroupId group);

    /** Whether appends of the node may still come in: it has a connection to a Raft server here that has not ended. */
    boolean hears(NodeId from);

    /** One of them, as it stands now; empty where it is none any more. */
    Optional<LeaderlessGroup> leaderless(GroupId group, NodeId dead);

    /** Runs a short task on a thread that may {@link #stand} for the group. */
    void execute(GroupId group, Runnable task);

    /** Starts an election; may wait for the disk. False where the replica may not stand. */
    boolean stand(GroupId group);

    Campaign campaign(GroupId group);

    /** In the replica's current term. */
    Optional<NodeId> votedFor(GroupId group);

    /** Keeps the replica from standing by itself for one more election timeout. */
    void putOff(GroupId group);

    /** Whether the replica knows of a leader other than the node, or is no longer here. */
    boolean led(GroupId group, NodeId dead);
}
