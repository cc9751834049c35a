package io.gq.simulation.raft;

import io.gq.core.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The voters of a configuration. The checks count majorities with it, so that they share no code with what they check.
 *
 * @param previous the old half of a joint configuration; otherwise empty
 */
public record Electorate(List<PeerId> voters, List<PeerId> previous) {

    static Electorate of(RaftConfiguration members) {
        return new Electorate(ids(members.getCurrentPeers()), ids(members.getPreviousPeers()));
    }

    static List<PeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> peer.getId().toString())
                .sorted()
                .map(PeerId::parse)
                .toList();
    }

    boolean hasMajority(Predicate<PeerId> agrees) {
        return hasMajority(voters, agrees) && (previous.isEmpty() || hasMajority(previous, agrees));
    }

    private static boolean hasMajority(List<PeerId> half, Predicate<PeerId> agrees) {
        return 2 * half.stream().filter(agrees).count() > half.size();
    }

    @Override
    public String toString() {
        return voters + (previous.isEmpty() ? "" : " joint with " + previous);
    }
}
