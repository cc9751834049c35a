package org.apache.ratis.server.impl;

import io.gq.raft.transport.Suspension;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When a follower stands for election. It changes when a replica stands, not whom it votes for in an election that was started. */
public final class Candidacy {

    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    private Candidacy() {}

    /**
     * Makes a follower a candidate whatever the term of its last entry. Ratis' own call refuses where that is not the present term, as it is
     * after every election that was lost; then the group would wait for an election timeout, which is seconds. Raft itself lets any
     * follower stand at any time.
     *
     * @return false where the replica is no running follower, or could not be made to stand
     */
    public static boolean stand(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            if (!server.getInfo().isFollower() || server.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING) {
                return false;
            }
            try {
                server.changeToCandidate(true);
                return true;
            } catch (RuntimeException | Error e) { // an Error of Ratis would end the thread of elections
                LOG.warn("cannot become a candidate group={}", server.getMemberId(), e);
                return false;
            }
        }
    }

    /** Makes a replica the leader if it is still in term 1, has voted for itself and has an empty log. The caller has counted the votes. */
    public static boolean leadFirstTerm(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        ServerState state = server.getState();
        synchronized (server) {
            if (!server.getInfo().isFollower()
                    || server.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING
                    || state.getCurrentTerm() != 1
                    || !server.getId().equals(state.getVotedFor())
                    || state.getLastEntry() != null) {
                return false;
            }
            server.getRole().setLeaderElectionPause(true);
            try {
                server.changeToCandidate(true);
            } finally {
                server.getRole().setLeaderElectionPause(false);
            }
            server.changeToLeader();
            return true;
        }
    }

    /**
     * Begins the timeout anew, as if the leader had been heard now. To be used while somebody else sees to it that the group is led: of two
     * elections at once both may be lost. Asked whether it would vote the replica answers as one with a leader.
     */
    public static void putOff(RaftServer.Division division) {
        heard((RaftServerImpl) division, Timestamp.currentTime());
    }

    /**
     * Answers a pre-vote and leaves the timeout as it was. To say that one would vote is no vote: Ratis begins the timeout anew, so that a
     * replica which alone can win, but is asked again and again by one that cannot, hardly ever gets its turn. etcd's raft, too, begins it
     * anew for real votes only.
     */
    public static RequestVoteReplyProto timeoutKeptBy(
            RaftServer.Division division, CheckedSupplier<RequestVoteReplyProto, IOException> preVote)
            throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        // No append begins in between. The end of one may come, and counts as its begin then.
        synchronized (server) {
            Timestamp heard = server.getRole()
                    .getFollowerState()
                    .map(FollowerState::getLastRpcTime)
                    .orElseGet(Timestamp::currentTime);
            RequestVoteReplyProto reply = preVote.get();
            if (reply.getServerReply().getSuccess()) {
                heard(server, heard);
            }
            return reply;
        }
    }

    /** See {@link Suspension.Followers#suspend}. */
    public static Optional<Suspension.End> suspend(
            RaftServer.Division division, RaftPeerId leader, long term, Runnable resumed) {
        RaftServerImpl server = (RaftServerImpl) division;
        ServerState state = server.getState();
        // Without the group's monitor, which a vote holds while it syncs. A change of leader or term that comes later
        // resumes the timer.
        return server.getRole()
                .getFollowerState()
                .flatMap(timer -> ((ElectionTimer) timer)
                        .suspend(() -> state.getCurrentTerm() == term && leader.equals(state.getLeaderId()), resumed));
    }

    private static void heard(RaftServerImpl server, Timestamp time) {
        server.getRole().getFollowerState().ifPresent(follower -> ((ElectionTimer) follower).setLastRpcTime(time));
    }
}
