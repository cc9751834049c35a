package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Votes for a candidate that joined the group after the end of this replica's log. Ratis rejects every candidate that it does not know, so a
 * replica that missed a move could never help its new peer to a majority. Raft asks a voter only for the term and the log (dissertation,
 * section 4.1).
 */
public final class UnknownCandidates {

    private UnknownCandidates() {}

    /** Returns null if Ratis has to decide. */
    public static @Nullable RequestVoteReplyProto tryVote(RaftServer.Division division, RequestVoteRequestProto request)
            throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        ServerState state = server.getState();
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        synchronized (server) {
            server.assertLifeCycleState(LifeCycle.States.RUNNING);
            if (server.getRaftConf().containsInConf(candidate)
                    || server.getInfo().isLeader()
                    || ServerState.compareLog(state.getLastEntry(), TermIndex.valueOf(request.getCandidateLastEntry()))
                            >= 0
                    || !isFree(server, request)) {
                return null;
            }
            if (!request.getPreVote()) {
                CompletableFuture<?> unused = server.changeToFollowerAndPersistMetadata(
                        request.getCandidateTerm(), false, "a vote for an unknown candidate");
                state.grantVote(candidate);
                state.persistMetadata();
                Candidacy.putOff(server);
            }
            return ServerProtoUtils.toRequestVoteReplyProto(
                    candidate,
                    server.getMemberId(),
                    true,
                    state.getCurrentTerm(),
                    false,
                    state.getLastEntry(),
                    request.getServerRequest().getCallId());
        }
    }

    /** Only a new term gets the vote, so it cannot be this replica's second. A repeated request is rejected, which costs one election. */
    private static boolean isFree(RaftServerImpl server, RequestVoteRequestProto request) {
        if (!request.getPreVote()) {
            return request.getCandidateTerm() > server.getState().getCurrentTerm();
        }
        return !VotingRights.hasLiveLeader(server);
    }
}
