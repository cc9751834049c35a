package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.raft.transport.Suspension;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.Candidacy;

/** Finds the replica that a leader's {@link Suspension} refers to. */
record IdleFollowers(GatedServer.Groups groups) implements Suspension.Followers {
    @Override
    public Optional<Suspension.End> suspend(RaftPeerId leader, Suspension suspension, Runnable resumed) {
        HostedGroup hosted = groups.find(new GroupId(suspension.group())).orElse(null);
        if (hosted == null) {
            return Optional.empty();
        }
        try {
            hosted.gate().checkOpen();
            return Candidacy.suspend(hosted.division(), leader, suspension.term(), resumed);
        } catch (IOException e) {
            return Optional.empty(); // closing or starting
        }
    }
}
