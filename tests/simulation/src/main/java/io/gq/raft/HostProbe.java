package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.raft.internals.RatisInternals;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.ratis.server.RaftServer;

/** Shows the simulation's checks the replicas of a server, which the server keeps to its own package. */
public final class HostProbe {

    private final Map<GroupId, RatisGroup> groups;
    private final Map<GroupId, AppendGate> seenGates = new HashMap<>();

    @SuppressWarnings("unchecked")
    public HostProbe(RaftHost host) {
        try {
            groups = (Map<GroupId, RatisGroup>) RatisInternals.value(RatisInternals.value(host, "groups"), "groups");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Passes on each replica that has started since the last call. A gate belongs to one start of a replica. */
    public void forEachStarted(BiConsumer<GroupId, RaftServer.Division> action) {
        for (RatisGroup group : groups.values()) {
            AppendGate gate = group.hosted().gate();
            if (!gate.equals(seenGates.get(group.id())) && !group.hosted().ended()) {
                try {
                    gate.checkOpen();
                    seenGates.put(group.id(), gate);
                    action.accept(group.id(), group.hosted().division());
                } catch (IOException e) {
                    // It is still starting, or the server is closing.
                }
            }
        }
    }
}
