package io.gq.simulation.machine;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.transport.PromiseTap;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Network;
import io.gq.simulation.raft.RaftInvariants;
import io.gq.simulation.sockets.SimulatedIoThreads;
import io.gq.simulation.sockets.Sockets;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The machines of a run and their network. Every Raft server on them is watched by the {@link RaftInvariants}. */
public final class Machines {

    /** Only the sockets of these two do not carry Raft's frames. */
    public static final int KAFKA_PORT = 9093;

    public static final int AMQP_PORT = 5672;

    private final World world;
    private final Network network;
    private final Sockets sockets;
    private final RaftInvariants invariants;
    private final List<Machine> machines = new ArrayList<>();

    public Machines(World world, int count) {
        this.world = world;
        this.network = new Network(world);
        this.sockets = new Sockets(
                network,
                port -> port == KAFKA_PORT || port == AMQP_PORT
                        ? Sockets.Wiretap.NONE
                        : new PromiseTap(new Promises()));
        this.invariants = new RaftInvariants(world, this::mayHold);
        for (int node = 1; node <= count; node++) {
            machines.add(new Machine(world, new NodeId(node), network.host(address(node))));
        }
    }

    public static String address(int node) {
        return "127.0.1." + node;
    }

    private final class Promises implements PromiseTap.Listener {

        @Override
        public void voted(GroupId group, long term, PeerId voter, PeerId candidate) {
            invariants.voted(group, term, voter, candidate);
            get(voter.node()).voteSent();
        }

        @Override
        public void denied(GroupId group, long term, PeerId voter, PeerId candidate) {
            invariants.denied(group, term, voter, candidate);
        }

        @Override
        public void acknowledged(GroupId group, long term, PeerId follower, LogPosition last) {
            invariants.acknowledged(group, term, follower, last);
        }

        @Override
        public void agreed(GroupId group, PeerId follower, LogPosition first) {
            invariants.agreed(group, follower, first);
        }
    }

    private boolean mayHold(PeerId peer, ByteString command) {
        OptionalLong mark = SyncedMarks.idAt(command.asReadOnlyByteBuffer(), 0);
        return mark.isEmpty() || get(peer.node()).marks().isSynced(mark.getAsLong());
    }

    public void start() {
        machines.forEach(machine -> world.timeline().after(world.latencyNanos(2_000_000_000L), machine::start));
    }

    public List<Machine> all() {
        return machines;
    }

    public Machine get(NodeId node) {
        return machines.get(node.value() - 1);
    }

    public Network network() {
        return network;
    }

    public RaftInvariants invariants() {
        return invariants;
    }

    public IoThreads ioThreads(Host host, SimulatedProcess process, int loops) {
        return new SimulatedIoThreads(sockets, process, host, loops);
    }

    List<Host> clientHosts() {
        return network.hosts().stream().skip(machines.size()).toList();
    }

    /** Breaks all connections between two hosts. */
    public void resetConnections(Host one, Host other) {
        one.resetConnectionsFrom(other);
        other.resetConnectionsFrom(one);
        sockets.reset(one, other);
    }
}
