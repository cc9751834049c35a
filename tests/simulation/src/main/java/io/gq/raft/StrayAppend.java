package io.gq.raft;

import io.gq.core.PeerId;
import io.gq.raft.transport.PeerLink;
import io.gq.raft.transport.PeerTransport;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a leader send an entry out of order, which Raft allows at any time. Its appender sends entries only where it has found the logs to
 * agree, so a follower's own check of that would otherwise never be put to the test.
 */
public final class StrayAppend {

    private static final long NO_CALL = -1;

    private static final PeerLink.Reply IGNORED = new PeerLink.Reply() {
        @Override
        public void answered(byte[] body) {}

        @Override
        public void failed(IOException cause) {}
    };

    private StrayAppend() {}

    /** Returns false unless the replica leads and has committed the entry. A leaving voter must not get one that is not committed. */
    public static boolean send(GroupReplica leader, PeerId follower, long index) {
        HostedGroup hosted = ((RatisGroup) leader).hosted();
        try {
            RaftServer.Division division = hosted.division();
            for (LogAppender appender : hosted.readRounds().appenders()) {
                if (appender.isRunning() && appender.getFollowerId().toString().equals(follower.toString())) {
                    return send(division, appender, index);
                }
            }
            return false;
        } catch (IOException | IllegalStateException e) { // it has just stepped down, or is closing
            return false;
        }
    }

    private static boolean send(RaftServer.Division division, LogAppender appender, long index) throws IOException {
        RaftLog log = division.getRaftLog();
        TermIndex previous = log.getTermIndex(index - 1);
        var entry = previous == null || index > log.getLastCommittedIndex() ? null : log.get(index);
        if (entry == null) {
            return false;
        }
        var request = appender.getLeaderState()
                .newAppendEntriesRequestProto(appender.getFollower(), List.of(entry), previous, NO_CALL);
        ((PeerTransport) division.getRaftServer().getServerRpc())
                .link(appender.getFollowerId(), division.getMemberId().getGroupId())
                .append(request, IGNORED);
        return true;
    }
}
