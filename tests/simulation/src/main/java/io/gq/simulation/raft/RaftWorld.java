package io.gq.simulation.raft;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.GroupHost;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHostKind;
import io.gq.raft.RaftNode;
import io.gq.simulation.network.Host;
import io.gq.simulation.world.SimulatedProcess;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The Raft servers of all brokers. It checks that the simulated Raft itself is safe, so that its faults are not blamed on the broker. */
public final class RaftWorld {

    private record Address(RaftHostKind kind, NodeId node) {}

    private record Place(GroupId group, long number) {}

    private final Map<Address, SimulatedHost> servers = new HashMap<>();
    private final Map<Address, Map<GroupId, StoredGroup>> disks = new HashMap<>();
    private final Map<Place, PeerId> leadersByTerm = new HashMap<>();
    private final Map<Place, Long> termsByIndex = new HashMap<>();

    /** The process and the machine in which a Raft server runs. */
    public record Site(SimulatedProcess process, Host host, LogDisk disk) {}

    public GroupHost start(Site site, RaftNode node, RaftConfig config, RaftEnvironment environment) {
        Address address = new Address(node.kind(), node.self().node());
        SimulatedHost server = new SimulatedHost(
                this, site, node, config, environment, disks.computeIfAbsent(address, unused -> new LinkedHashMap<>()));
        servers.put(address, server);
        return server;
    }

    /** The broker's disk was replaced with an empty one. */
    public void erase(NodeId node) {
        disks.keySet().removeIf(address -> address.node().equals(node));
    }

    /** The server that the node started last, which may have ended since. */
    Optional<SimulatedHost> server(RaftHostKind kind, NodeId node) {
        return Optional.ofNullable(servers.get(new Address(kind, node)));
    }

    void elected(GroupId group, long term, PeerId leader) {
        PeerId other = leadersByTerm.put(new Place(group, term), leader);
        if (other != null) {
            throw new AssertionError(
                    "Group " + group + " elected " + other + " and " + leader + " in term " + term + ".");
        }
    }

    void applied(GroupId group, LogPosition position) {
        Long term = termsByIndex.putIfAbsent(new Place(group, position.index()), position.term());
        if (term != null && term != position.term()) {
            throw new AssertionError(
                    "Group " + group + " applied " + position + " in place of an entry of term " + term + ".");
        }
    }
}
