package io.gq.simulation.raft;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.HostProbe;
import io.gq.raft.RaftHost;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Checks the safety of all Raft groups of a run. docs/internals/simulation.md lists the invariants. */
public final class RaftInvariants {

    /** The disks' own account, which does not depend on what a log reports. */
    public interface Disks {

        /** False if the command is known never to have been synced on the peer's machine. */
        boolean mayHold(PeerId peer, ByteString command);
    }

    private final World world;
    private final Disks disks;
    private final Map<GroupId, GroupHistory> groups = new HashMap<>();

    public RaftInvariants(World world, Disks disks) {
        this.world = world;
        this.disks = disks;
    }

    /** Checks the server's replicas after each event of its process. */
    public void watch(SimulatedProcess process, RaftHost server) {
        HostProbe probe = new HostProbe(server);
        List<ReplicaWatch> replicas = new ArrayList<>();
        process.invariant(() -> {
            for (int i = 0; i < replicas.size(); i++) {
                if (!replicas.get(i).check()) {
                    replicas.remove(i--);
                }
            }
            probe.forEachStarted((group, replica) -> {
                ReplicaWatch watch = new ReplicaWatch(history(group), disks, world.locks(), replica, server.synced());
                if (watch.check()) {
                    replicas.add(watch);
                }
            });
        });
    }

    public void voted(GroupId group, long term, PeerId voter, PeerId candidate) {
        world.trace()
                .print(
                        "broker " + voter.node(),
                        () -> "votes for " + candidate.node() + " in term " + term + " group=" + group);
        history(group).voted(term, voter, candidate);
    }

    public void denied(GroupId group, long term, PeerId voter, PeerId candidate) {
        world.trace()
                .print(
                        "broker " + voter.node(),
                        () -> "denies " + candidate.node() + " its vote in term " + term + " group=" + group);
    }

    /** @param last entry of the append, or {@link LogPosition#NONE} for a heartbeat */
    public void acknowledged(GroupId group, long term, PeerId follower, LogPosition last) {
        history(group).acknowledged(term, follower, last);
    }

    /** The follower has declined a snapshot, because it has the log up to this entry. */
    public void agreed(GroupId group, PeerId follower, LogPosition first) {
        history(group).promisesOf(follower).agreed.add(first);
    }

    /** A leader has just served a read. Only what its followers said since the read began proves that it still leads. */
    public void leaderRead(GroupId group, long term, Electorate voters, long beganNanos) {
        history(group).checkConfirmed(term, voters, beganNanos);
    }

    private GroupHistory history(GroupId group) {
        return groups.computeIfAbsent(group, id -> new GroupHistory(world, id));
    }
}
