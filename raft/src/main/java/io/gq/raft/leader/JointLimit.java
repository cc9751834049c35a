package io.gq.raft.leader;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * How far a leader may send its log under a joint configuration. A voter that is leaving cannot win an election, and denies its vote to every
 * shorter log. It must therefore never be ahead of those that need its vote: the leader after a crash, and the best of the remaining
 * followers if the leader does not return.
 */
final class JointLimit {

    static final long NONE = Long.MAX_VALUE;

    private JointLimit() {}

    /** Returns the last index that the follower may receive, or {@link #NONE}. */
    static long of(RaftServer.Division leader, RaftPeerId follower, List<LogEntryProto> unsent, ReadRounds followers) {
        // Ratis appends the entry before it adopts the configuration.
        for (int i = unsent.size() - 1; i >= 0; i--) {
            RaftConfigurationProto joint = unsent.get(i).getConfigurationEntry();
            if (joint.getOldPeersCount() > 0) {
                List<RaftPeerId> remaining = joint.getPeersList().stream()
                        .map(peer -> RaftPeerId.valueOf(peer.getId()))
                        .toList();
                return limit(leader, follower, remaining, followers);
            }
        }
        RaftConfiguration members = leader.getRaftConf();
        if (members.getPreviousPeers().isEmpty()) {
            return NONE;
        }
        return limit(
                leader,
                follower,
                members.getCurrentPeers().stream().map(RaftPeer::getId).toList(),
                followers);
    }

    private static long limit(
            RaftServer.Division leader, RaftPeerId follower, List<RaftPeerId> remaining, ReadRounds followers) {
        long flushIndex = leader.getRaftLog().getFlushIndex();
        if (remaining.contains(follower)) {
            return flushIndex;
        }
        long best = followers.appenders().stream()
                .filter(appender -> appender.isRunning() && remaining.contains(appender.getFollowerId()))
                .mapToLong(appender -> appender.getFollower().getMatchIndex())
                .max()
                .orElse(flushIndex);
        // A follower that catches up also passes joint configurations that ended long ago.
        return Math.min(flushIndex, Math.max(best, leader.getRaftLog().getLastCommittedIndex()));
    }
}
