package io.gq.raft.transport;

import io.gq.core.NodeId;
import io.gq.core.replication.BrokerHealth;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Tells a slow peer from a dead one. A peer is supported while the liveness mesh sees its broker alive and the connection to it delivers
 * anything, for whichever group. No group gives up on a supported peer, because its messages are only queued, and elections would lengthen
 * that queue. Support affects only when elections start and end, never who may win them. Thread-safe.
 */
public final class Support {
    /** A single group may be stuck on a healthy broker, so support lasts for this many of the shortest election timeouts. */
    private static final int TIMEOUTS_MAX = 15;

    private final Duration electionTimeoutMin;
    private final Function<String, NodeId> nodes;
    private final Collection<PeerConnection> connections;
    private volatile Function<NodeId, BrokerHealth> health = node -> BrokerHealth.UNKNOWN;

    Support(Duration electionTimeoutMin, Function<String, NodeId> nodes, Collection<PeerConnection> connections) {
        this.electionTimeoutMin = electionTimeoutMin;
        this.nodes = nodes;
        this.connections = connections;
    }

    /** Until this is called, no broker is supported or dead. */
    public void judgeBy(Function<NodeId, BrokerHealth> mesh) {
        health = mesh;
    }

    public boolean isDead(RaftPeerId peer) {
        return health(peer) == BrokerHealth.DEAD;
    }

    boolean isSlow(NodeId node) {
        return health.apply(node) == BrokerHealth.SLOW;
    }

    private BrokerHealth health(RaftPeerId peer) {
        return health.apply(nodes.apply(peer.toString()));
    }

    /** Whether a response that is due on this link is worth waiting for. */
    public boolean covers(RaftPeerId peer, PeerLink link) {
        return link.isUp() && delivers(link.silence()) && health(peer).isAlive();
    }

    /** Whether the leader is supported, and has not announced that it has stopped leading the group. */
    public boolean coversLeader(RaftPeerId leader, RaftGroupId group) {
        for (PeerConnection connection : connections) {
            if (connection.carries(leader, group) && delivers(connection.silence())) {
                return health(leader).isAlive();
            }
        }
        return false;
    }

    /** Three heartbeat intervals, which tolerates one late heartbeat. */
    private boolean delivers(Silence silence) {
        return 2 * silence.ms() < 3 * electionTimeoutMin.toMillis();
    }

    /** How long one group may rely on support alone. */
    public long limitMs() {
        return TIMEOUTS_MAX * electionTimeoutMin.toMillis();
    }
}
