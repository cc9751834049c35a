package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.BrokerHealth;
import io.gq.core.replication.LogPosition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/** A Raft server with its groups. Thread-safe, but only one thread at a time may open, close or delete a given group. */
public interface GroupHost extends AutoCloseable {

    /** The port this server listens on. */
    int port();

    RaftHostKind kind();

    /**
     * When this server last got an append or a Raft heartbeat from the node, in the environment's nanoseconds: a sign of life besides
     * what the node says of itself.
     */
    OptionalLong lastAppendNanos(NodeId from);

    /** Whether appends of the node may still come in here: one of its connections is open, or was not read to its end. */
    boolean hears(NodeId from);

    /** How many requests for a vote or a pre-vote this server has received. */
    long voteRequests();

    /**
     * From now on, groups keep their leaders and followers on a live broker, however slow those are.
     *
     * @param health is asked often, by any thread
     */
    void judgeBrokersBy(Function<NodeId, BrokerHealth> health);

    /** A broker has died, so work in the background should wait. Must not block. */
    default void expectElections() {}

    /** The stop is running out of time, so the groups that are still open leave their latest records in the write-ahead log. Must not block. */
    default void hurryStop() {}

    /** The node is there again after a silence: connections over which it owes answers are made anew. */
    void reconnect(NodeId to);

    /** Whether requests to the node wait in a long queue at present. */
    default boolean isBacklogged(NodeId to) {
        return false;
    }

    /**
     * Opens a group: creates it, or recovers what is on disk. Blocks while the files are read.
     *
     * @param founders the voters of a group that is being created for the first time, this peer among them. Empty where this replica
     *     joins a group that exists, or comes back empty after its old self was dismissed: then it waits to be admitted. Of no effect
     *     where the group's files are here
     * @throws BrokerException REPLICA_DAMAGED where the files are damaged (they stay, the replica is distrusted from now on, and the
     *     listener has been told), where it is distrusted, or where founders are given but the group was created before and its files are
     *     gone: the replica is then to be dismissed, opened empty, and admitted; STORAGE_ERROR where it could not be opened, NOT_READY
     *     while it is still closing
     */
    GroupReplica open(GroupId group, Collection<PeerId> founders, StateMachineFactory factory);

    /**
     * As {@link #open}, for a founder of a group that has never been on this disk. From feature level 4, a partition starts with a vote for
     * the first founder (see {@link GroupReplica#firstVote}), and shares the syncs of its creation if it uses the write-ahead log.
     */
    GroupReplica found(GroupId group, List<PeerId> founders, StateMachineFactory factory);

    /**
     * Opens a replica whose old self was dismissed: empty, and waiting to be admitted. It may come back under the id it had, so it takes
     * nothing from a leader of before the dismissal, who might count it as the member it was. What a distrusted replica holds here goes;
     * else it is of no effect where the group's files are here.
     *
     * @param dismissal the result of {@link GroupReplica#dismiss}. The replica takes no part in elections until its log reaches it, unless
     *     the index is negative
     * @throws BrokerException as {@link #open}
     */
    GroupReplica openEmpty(GroupId group, LogPosition dismissal, StateMachineFactory factory);

    /** Closes a group and keeps its files. Nothing happens where it is not open. */
    void close(GroupId group);

    /** What a group stores here is not what was written: it is closed and distrusted; the listener is told. */
    void damaged(GroupId group, String what);

    /** What a group's machine stores could not be written or synced: the group is closed; the listener is told. */
    void storageFailed(GroupId group, Exception cause);

    /**
     * What a group stores here is not what was written, and it goes on until its leader has dismissed it: then it is closed as by
     * {@link #damaged}. So no two replicas of a group are rebuilt at a time, however many are damaged.
     */
    void condemn(GroupId group, String what);

    /**
     * Deletes a group and all its files. After a crash in the middle it is to be called again. Nothing
     * happens where the group is not known.
     */
    void delete(GroupId group, StateMachineFactory factory);

    /** The groups here that are not trusted. */
    GroupTrust distrusted();

    /**
     * Makes this replica the only member of its group, in a new {@link io.gq.core.replication.History}. The replica may be open or
     * distrusted. It keeps its log up to the last intact entry, and entries that only other replicas hold are lost. An open replica is closed,
     * and the listener is notified. Durable on return; the group may then be opened. After a failure the replica may be distrusted, and
     * the call can be repeated.
     *
     * @param expected its last intact entry
     * @param knownTerm the highest term that any replica is known to have reached
     * @throws BrokerException as {@link GroupTrust#trust}; UNSUPPORTED_VERSION below feature level 5
     */
    void restartAlone(GroupId group, LogPosition expected, long knownTerm, PayloadExamination payloads);

    /** A broker leads the group in this term. A replica of an earlier history is closed and distrusted, or not opened. Does not block. */
    void leaderSeen(GroupId group, long term);

    /** Tells a disk that never held the group from one that lost it. */
    Presence presence(GroupId group);

    /** The groups that are open. */
    Set<GroupId> groups();

    /**
     * The open groups whose logs have entries or a vote that are not on disk, each with a number that changes when its log gets on. Costs a look at
     * each group; waits for nothing.
     */
    Map<GroupId, Long> waitingWrites();

    /** Whether its logs are on disk before they are acknowledged. */
    boolean synced();

    /** The groups that were created on this disk and not deleted, open or not. */
    Set<GroupId> known();

    /** An open group. */
    Optional<? extends GroupReplica> group(GroupId group);

    /** Whether the server was closed and nobody here asked for it. It takes no group any more: only a new process helps. */
    boolean closedByItself();

    /** Closes all groups and the server, and keeps the files. */
    @Override
    void close();
}
