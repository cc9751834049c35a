package io.gq.raft;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.raft.leader.CopyThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replica that is open on this broker, with the operations that its host needs beyond those of its users. Thread-safe; it may be kept
 * after the group was closed, when every call fails.
 */
public interface GroupReplica extends ReplicatedGroup {

    /** The machine behind this group, as its factory made it. */
    StateMachine machine();

    /**
     * A snapshot of the machine, after the configuration that goes with it: for the replica of another broker, which takes it apart again.
     *
     * @param held what that one holds already, see {@link StateMachine#held}
     */
    SnapshotReader snapshot(ByteBuffer held) throws IOException;

    /** Like {@link #snapshot(ByteBuffer)}. If the receiver's admission is throttled, reading blocks to keep the rate. */
    SnapshotReader snapshot(ByteBuffer held, NodeId receiver) throws IOException;

    /** Completes once this replica has applied the entries that it knows to be committed. Unlike a read barrier, it needs no leader. */
    CompletableFuture<Void> replayed();

    /**
     * Gives leadership up, whoever takes it. A change of members that is under way is broken off: for a leader that cannot bring it to its
     * end, and cannot hand over because of it.
     */
    CompletableFuture<Void> stepDown(Duration timeout);

    /** Whether what is stored here is known not to be what was written: {@link GroupHost#condemn}. */
    boolean condemned();

    /** Whom this replica voted for in its present term, as its disk has it; empty where it voted for none or that cannot be read. */
    Optional<NodeId> votedFor();

    /**
     * Stands for election at once, without waiting for a timeout and without asking first whether anybody would vote. Meant for the
     * preferred leader of a group that was just created, and for a follower whose leader is known to be dead.
     *
     * @return false where this replica may not stand now: it leads, stands already, or is no voter
     */
    boolean startElection();

    /** Runs a short step that may call {@link #startElection}. The elections of steps that are submitted together share their syncs. */
    void executeElectionStep(Runnable step);

    /** Whether this replica has applied a command within the period. */
    boolean isWrittenWithin(Duration period);

    /**
     * For a group from {@link GroupHost#found}: completes once its creation is durable, with whether it has voted for the first founder.
     * What is chained to it must be short.
     */
    CompletableFuture<Boolean> firstVote();

    /**
     * Leads term 1 without an election. The caller must know that a majority has completed {@link #firstVote} with true, and may call this
     * only once, in the process that created the replica.
     *
     * @return false if those votes are for another replica, its own is not durable yet, or the group has moved on
     */
    boolean leadFirstTerm();

    /**
     * Begins the election timeout anew, as if the leader had been heard: while somebody else sees to it that the group is led. Cheap, for any
     * thread.
     */
    void putOffElection();

    /** How this replica stands for an election; empty where it is no follower with a vote. Cheap, for any thread. */
    Optional<VoterPosition> standing();

    /** The last entry of its log, or its checkpoint if the log is empty. @throws BrokerException NOT_READY while it starts or closes */
    LogPosition lastEntry();

    /** The members of the configuration in force here; empty where this replica has not heard of one. */
    GroupMembers members();

    /** The old half of this replica's configuration if it is joint; otherwise empty. */
    List<PeerId> previousVoters();

    /** Whether {@link #members} is a committed configuration and not half of a joint one. */
    boolean hasCommittedMembers();

    /**
     * Commits a configuration without any incarnation of the node; leader only, and not the leader's own node. Nothing is changed where
     * there is none, but others are asked whether this leader still leads. Harmless when repeated.
     *
     * @return completes when that is committed, with its position: leaders of earlier terms may still count the node's old member, so it is to
     *     come back by {@link GroupHost#openEmpty} with this position; exceptionally with NOT_READY while another change is under way
     */
    default CompletableFuture<LogPosition> dismiss(NodeId node, Duration timeout) {
        return dismiss(node, () -> {}, timeout);
    }

    /**
     * @param check throws to reject the change. It runs on a ready leader, atomically with the start of the change, and must not block
     */
    CompletableFuture<LogPosition> dismiss(NodeId node, Runnable check, Duration timeout);

    /**
     * Like {@link #dismiss(NodeId, Runnable, Duration)}, for a planned removal, which may also go from two voters to one.
     *
     * @param remaining the intended voters; the call fails with NO_QUORUM unless a majority of them are responsive voters
     */
    CompletableFuture<LogPosition> retire(NodeId node, Collection<NodeId> remaining, Runnable check, Duration timeout);

    /** Whether this replica leads, and the peer votes in a configuration that is committed and not joint. */
    boolean isCommittedVoter(PeerId peer);

    /** Whether this replica was opened empty and is still so far behind that its {@link #members} are obsolete. */
    boolean isBehindDismissal();

    /** Fails a throttled admission, which would block a leadership transfer. The new member keeps what it has copied. */
    void interruptMove();

    /** The bytes sent for the throttled admission that is in progress; 0 if there is none. */
    long moveSentBytes();

    /**
     * Makes a new member a voter; leader only. It is first brought up to date, by a snapshot where needed, without counting for any
     * majority. Harmless when repeated.
     *
     * @return completes when it is a voter; exceptionally with NOT_READY while another change is under way, then try again
     */
    default CompletableFuture<Void> admit(PeerId peer, Duration timeout) {
        return admit(peer, null, () -> {}, timeout);
    }

    /**
     * The admission continues after the timeout for as long as the member responds; calling again waits for it.
     *
     * @param throttle set for a move, which any other membership change interrupts
     * @param check as for {@link #dismiss(NodeId, Runnable, Duration)}
     */
    CompletableFuture<Void> admit(PeerId peer, @Nullable CopyThrottle throttle, Runnable check, Duration timeout);

    /**
     * Makes a new member a learner: it gets every entry and counts for no majority; leader only. Harmless when repeated.
     *
     * @return completes when the configuration that names it is committed
     */
    CompletableFuture<Void> admitLearner(PeerId peer, Duration timeout);

    /**
     * Takes a checkpoint now and purges what it makes superfluous in the Raft log, so that trimmed payload can leave the disk.
     *
     * @return the index up to which (inclusive) everything is durable in the machine; fails with NOT_READY while a snapshot is
     *     being installed, and with TIMEOUT
     */
    CompletableFuture<Long> checkpoint(Duration timeout);

    /** Purges the log up to the last checkpoint, as far as the other members allow by now. Does not wait. */
    void purgeLog();

    /**
     * For the given period, readers wait for commits on another node's replica. As the leader, this replica then notifies that one of each
     * commit immediately, instead of waiting for an append to carry it. Cheap, for any thread.
     */
    void expectReaders(NodeId node, Duration period);

    /** How the group stands, as far as this replica knows. Not for every request: it walks over the members. */
    GroupStatus status();
}
