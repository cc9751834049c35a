package io.gq.broker.host;

import io.gq.broker.peer.LocalVoters;
import io.gq.core.CoordinatorTopic;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.VoterPosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The replicas of all Raft servers of this node: partitions and the controller group. */
public final class HostedVoters implements LocalVoters {

    private static final Duration IDLE_AFTER = Duration.ofMinutes(1);

    private final List<GroupHost> hosts;
    private final GroupHost controller;
    private final HostedPartitions partitions;

    public HostedVoters(NodeHost host, HostedPartitions partitions) {
        this.hosts = host.rafts();
        this.controller = host.controllerRaft();
        this.partitions = partitions;
    }

    @Override
    public Map<GroupId, LeaderlessGroup> leaderless(NodeId dead) {
        Map<GroupId, LeaderlessGroup> leaderless = new HashMap<>();
        for (GroupHost host : hosts) {
            for (GroupId group : host.groups()) {
                host.group(group).flatMap(g -> leaderless(g, dead)).ifPresent(state -> leaderless.put(group, state));
            }
        }
        return leaderless;
    }

    /** Consumers of all topics wait for the coordinator's partitions, and every change of metadata for the controller. */
    @Override
    public Urgency urgency(GroupId group) {
        boolean shared = partitions
                .find(group)
                .map(partition -> partition.name().topic().equals(CoordinatorTopic.NAME))
                .orElseGet(() -> controller.group(group).isPresent());
        if (shared) {
            return Urgency.SHARED;
        }
        return find(group).filter(g -> g.isWrittenWithin(IDLE_AFTER)).isPresent() ? Urgency.WRITTEN : Urgency.IDLE;
    }

    /** When the last append of the node came in: a leader whose appends come in lives, or did a moment ago. */
    public OptionalLong lastAppendNanos(NodeId from) {
        return hosts.stream()
                .map(host -> host.lastAppendNanos(from))
                .flatMapToLong(OptionalLong::stream)
                .max();
    }

    @Override
    public boolean hears(NodeId from) {
        return hosts.stream().anyMatch(host -> host.hears(from));
    }

    @Override
    public Optional<LeaderlessGroup> leaderless(GroupId group, NodeId dead) {
        return find(group).flatMap(g -> leaderless(g, dead));
    }

    private static Optional<LeaderlessGroup> leaderless(GroupReplica group, NodeId dead) {
        if (group.leadership().leader().filter(leader -> !leader.equals(dead)).isPresent()) {
            return Optional.empty(); // most groups, and far cheaper to find out
        }
        return group.standing()
                .filter(s -> s.leader().map(dead::equals).orElse(s.voters().contains(dead)))
                .map(HostedVoters::leaderless);
    }

    private static LeaderlessGroup leaderless(VoterPosition standing) {
        return new LeaderlessGroup(
                standing.term(), standing.last(), standing.leader().isPresent(), standing.voters());
    }

    @Override
    public boolean stand(GroupId group) {
        return find(group).map(GroupReplica::startElection).orElse(false);
    }

    @Override
    public void execute(GroupId group, Runnable task) {
        find(group).ifPresentOrElse(replica -> replica.executeElectionStep(task), task);
    }

    @Override
    public Campaign campaign(GroupId group) {
        return find(group).map(replica -> campaign(replica.leadership())).orElse(Campaign.OVER);
    }

    private static Campaign campaign(Leadership leadership) {
        return switch (leadership.role()) {
            case CANDIDATE -> Campaign.VOTING;
            case LEADER -> leadership.ready() ? Campaign.OVER : Campaign.WON;
            default -> Campaign.OVER;
        };
    }

    @Override
    public Optional<NodeId> votedFor(GroupId group) {
        return find(group).flatMap(GroupReplica::votedFor);
    }

    @Override
    public void putOff(GroupId group) {
        find(group).ifPresent(GroupReplica::putOffElection);
    }

    @Override
    public boolean led(GroupId group, NodeId dead) {
        return find(group)
                .map(g -> g.leadership()
                        .leader()
                        .filter(leader -> !leader.equals(dead))
                        .isPresent())
                .orElse(true);
    }

    private Optional<GroupReplica> find(GroupId group) {
        for (GroupHost host : hosts) {
            GroupReplica replica = host.group(group).orElse(null);
            if (replica != null) {
                return Optional.of(replica);
            }
        }
        return Optional.empty();
    }
}
