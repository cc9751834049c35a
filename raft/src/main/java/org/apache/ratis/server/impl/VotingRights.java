package org.apache.ratis.server.impl;

import io.gq.core.replication.LogPosition;
import io.gq.raft.internals.RatisInternals;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Whether a replica may take part in elections while the membership changes. Ratis goes by the replica's own configuration, which is
 * wrong in both directions. See docs/internals/design/moves.md.
 */
public final class VotingRights {

    /**
     * How a replica's files came to be.
     *
     * @param founder whether they were created with the group
     * @param dismissal the entry after which they were created empty; {@link LogPosition#NONE} if none is recorded
     */
    public record Origin(boolean founder, LogPosition dismissal) {

        /** If not, the replica may have lost files, and a configuration that it copies may name it as it was before. */
        boolean isKnown() {
            return founder || dismissal.index() >= 0;
        }
    }

    private VotingRights() {}

    /**
     * Whether the replica was opened empty and has not yet copied the log as far as its dismissal. Until then, a configuration that names
     * it refers to the former replica with the same id, whose votes and entries are lost.
     */
    public static boolean isSuspended(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        LogPosition dismissal = origin(server).dismissal();
        if (dismissal.index() < 0) {
            return false;
        }
        TermIndex last = server.getState().getLastEntry();
        return last == null || new LogPosition(last.getTerm(), last.getIndex()).compareTo(dismissal) < 0;
    }

    /**
     * Prepares for a vote request. Ratis keeps a joining or leaving replica from voting until a leader contacts it, but without its vote
     * there may never be a leader again.
     *
     * @throws IOException if the replica must not vote
     */
    public static void beforeVote(RaftServer.Division division) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            if (isSuspended(server)) {
                throw new IOException(server.getMemberId() + " cannot vote until it has caught up.");
            }
            if (isIntact(server)) {
                start(server, "vote request");
            }
        }
    }

    /**
     * Starts the election timer of a replica that its own log makes a member. Ratis waits for an append from a leader that has finished the
     * admission. If the entry is lost with that leader, none ever arrives, and only a candidate learns that it is {@link #isOutsider no member}.
     */
    static void startIfMember(RaftServerImpl server) {
        synchronized (server) {
            RaftConfigurationImpl members = server.getRaftConf();
            boolean member = members.containsInConf(server.getId(), RaftPeerRole.LISTENER)
                    || (members.containsInConf(server.getId()) && isIntact(server));
            if (member && !isSuspended(server)) {
                start(server, "admitted");
            }
        }
    }

    /** Applies {@link #startIfMember} after an append to a replica that is catching up. */
    public static void startIfAdmitted(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        if (origin(server).isKnown()) {
            startIfMember(server);
        }
    }

    /** Starts the election timer and allows votes, whatever the configuration is. Does nothing if the replica has started. */
    public static void start(RaftServer.Division division, String reason) {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            if (lifeCycle(server).compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)
                    && server.getRole().getFollowerState().isEmpty()) {
                server.getRole().startFollowerState(server, reason);
            }
        }
    }

    /** Whether a replica that is not suspended is known to have lost no vote or entry that still counts. */
    private static boolean isIntact(RaftServerImpl server) {
        return origin(server).isKnown() || server.getRaftConf().containsInOldConf(server.getId());
    }

    /**
     * Whether this replica knows the candidate to be no member. In Ratis only the leader says so, and only to a shorter log. But a replica whose
     * admission was lost has a longer log, and one that missed its removal may not know the leader. Both would campaign forever.
     */
    public static boolean isOutsider(RaftServer.Division division, RequestVoteRequestProto request) {
        RaftServerImpl server = (RaftServerImpl) division;
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        synchronized (server) {
            RaftConfigurationImpl members = server.getRaftConf();
            if (members.containsInConf(candidate)
                    || !members.isStable()
                    || !server.getState().isConfCommitted()) {
                return false;
            }
            long lastTerm = request.getCandidateLastEntry().getTerm();
            LeaderStateImpl leader = server.getRole().getLeaderState().orElse(null);
            if (leader != null) {
                return leader.isReady()
                        && lastTerm < server.getState().getCurrentTerm()
                        && !leader.isBootStrappingPeer(candidate);
            }
            // An admission that this follower has not seen would have given the candidate an entry of that term.
            return hasLiveLeader(server)
                    && lastTerm
                            < server.getStateMachine().getLastAppliedTermIndex().getTerm();
        }
    }

    static boolean hasLiveLeader(RaftServerImpl server) {
        return server.getState().getLeaderId() != null
                && server.getRole()
                        .getFollowerState()
                        .filter(FollowerState::isCurrentLeaderValid)
                        .isPresent();
    }

    /**
     * Fences the replica if a peer's term belongs to a later {@link io.gq.core.replication.History}, and returns whether it does. Must
     * precede every use of a peer's term: with that term, abandoned replicas could elect a leader that deposes the recovered one.
     */
    public static boolean endIfAbandoned(RaftServer.Division division, long term) {
        return division.getStateMachine() instanceof UpdatedMachine machine && machine.endIfAbandoned(term);
    }

    /**
     * Whether this candidate counts the vote of a replica with an empty log. After the first commit Ratis does not, because that replica may
     * have lost its disk. But it may also be a founder that the first leader never reached, without whose vote there is no majority.
     */
    static boolean countsEmptyLogs(RaftServerImpl server) {
        return server.getRaftLog().getLastCommittedIndex() < RaftLog.LEAST_VALID_LOG_INDEX
                || (server.getStateMachine() instanceof UpdatedMachine machine && machine.lostLogsAreDetected());
    }

    private static Origin origin(RaftServerImpl server) {
        return ((PooledRole) server.getRole()).origin();
    }

    private static LifeCycle lifeCycle(RaftServerImpl server) {
        try {
            return (LifeCycle) RatisInternals.value(server, "lifeCycle");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
