package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.GroupImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig.Durability;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.Presence;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens, rebuilds, closes and deletes the replicas of this node. One thread at a time for each group. */
public final class PartitionHost {

    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);

    /** What the groups of one durability class are hosted by. */
    public record Lane(GroupHost raft, PartitionMachines machines, ReplicaOpening opening) {}

    private final Map<Durability, Lane> lanes;
    private final ImageHolder images;
    private final Function<TopicImage, Durability> durability;
    private final HostedPartitions hosted;
    private final LeaderTable leaders;
    private final FirstElections firstElections;
    private final Consumer<HostedPartition> founded;
    private final Runnable tellTheOthers;
    private final BiConsumer<GroupId, String> damaged;

    /**
     * @param lanes one for each class
     * @param durability the class of a topic, the same for ever
     * @param founded told of a replica that was created with its group
     * @param tellTheOthers sends a heartbeat soon
     * @param damaged told of a replica that was found damaged while it opened, and can go on until it is rebuilt
     */
    public PartitionHost(
            Map<Durability, Lane> lanes,
            ImageHolder images,
            Function<TopicImage, Durability> durability,
            HostedPartitions hosted,
            LeaderTable leaders,
            FirstElections firstElections,
            Consumer<HostedPartition> founded,
            Runnable tellTheOthers,
            BiConsumer<GroupId, String> damaged) {
        this.lanes = Map.copyOf(lanes);
        this.images = images;
        this.durability = durability;
        this.hosted = hosted;
        this.leaders = leaders;
        this.firstElections = firstElections;
        this.founded = founded;
        this.tellTheOthers = tellTheOthers;
        this.damaged = damaged;
    }

    private Lane lane(GroupImage assigned) {
        return Objects.requireNonNull(lanes.get(durability.apply(assigned.topic())));
    }

    /** Whether the replica is open and whole. */
    boolean isOpen(GroupId group) {
        return hosted.find(group).map(HostedPartition::serving).orElse(false);
    }

    /** Brings the replica up. The result completes when it is whole. */
    CompletableFuture<Void> open(GroupImage assigned, NodeId self) {
        PartitionImage partition = assigned.partition();
        Lane lane = lane(assigned);
        return lane.opening()
                .open(
                        partition.group(),
                        partition.assignment().isRemoving(self) ? List.of() : partition.founders(),
                        () -> leaders.leaderOf(partition.group()).map(LeaderTable.Leader::node),
                        joining -> hosted.add(lane.machines().host(assigned, joining)))
                .thenCompose(opened -> partition.assignment().isAdding(self)
                        ? synced(opened)
                        : CompletableFuture.completedFuture(opened))
                .thenAccept(opened -> opened(assigned, opened));
    }

    /** The old replica may be deleted as soon as the new one serves, so the copy must be on disk in either durability mode. */
    private static CompletableFuture<ReplicaOpening.Opened> synced(ReplicaOpening.Opened opened) {
        GroupReplica group = opened.group();
        return group.readBarrier(SYNC_TIMEOUT)
                .thenCompose(caughtUp -> group.checkpoint(SYNC_TIMEOUT))
                .thenApply(index -> opened);
    }

    private void opened(GroupImage assigned, ReplicaOpening.Opened opened) {
        PartitionImage partition = assigned.partition();
        HostedPartition replica = lane(assigned).machines().host(assigned, opened.group());
        replica.serve();
        hosted.add(replica);
        ((PartitionStateMachine) opened.group().machine())
                .damage()
                .ifPresent(what -> damaged.accept(replica.id(), what));
        if (opened.created()) {
            founded.accept(replica);
            var unused = opened.group().firstVote().thenAccept(voted -> {
                firstElections.created(
                        partition.group(), partition.replicas(), voted, new NewReplica(opened.group(), leaders));
                tellTheOthers.run();
            });
        } else {
            firstElections.forget(partition.group());
        }
    }

    private record NewReplica(GroupReplica group, LeaderTable leaders) implements FirstElections.Replica {
        @Override
        public boolean leaderKnown() {
            Leadership leadership = group.leadership();
            return leadership.role() == Leadership.Role.CLOSED
                    || leadership.leader().isPresent()
                    || leaders.leaderOf(group.id()).isPresent();
        }

        @Override
        public boolean isLedBy(NodeId node) {
            return group.leadership()
                    .leader()
                    .or(() -> leaders.leaderOf(group.id()).map(LeaderTable.Leader::node))
                    .equals(Optional.of(node));
        }

        @Override
        public void stand(boolean majorityVoted) {
            if (!majorityVoted || !group.leadFirstTerm()) {
                group.startElection();
            }
        }

        @Override
        public void putOff() {
            group.putOffElection();
        }
    }

    void reconfigure(GroupId group) {
        hosted.find(group).ifPresent(this::reconfigure);
    }

    /** Applies the settings of the newest image, and returns false if that lacks the partition. May be called from any thread. */
    public boolean reconfigure(HostedPartition replica) {
        synchronized (replica) { // or a slow thread could overwrite newer settings
            ClusterImage image = images.image();
            Optional<GroupImage> assigned = image.group(replica.id());
            assigned.ifPresent(
                    found -> replica.reconfigure(lane(found).machines().config(found), image.version()));
            return assigned.isPresent();
        }
    }

    /** Whether the replica may be missing acknowledged records. */
    boolean distrusted(GroupId group) {
        return lanes.values().stream()
                .anyMatch(lane -> lane.raft().distrusted().why(group).isPresent());
    }

    /** Whether anything of the group is on this node. */
    boolean holds(GroupId group) {
        return lanes.values().stream().anyMatch(lane -> holds(lane, group));
    }

    private static boolean holds(Lane lane, GroupId group) {
        return lane.raft().presence(group) != Presence.NONE;
    }

    void delete(GroupId group) {
        closed(group);
        for (Lane lane : lanes.values()) {
            if (holds(lane, group)) {
                lane.raft().delete(group, lane.machines());
            }
        }
    }

    /** Keeps the replica's files. */
    void close(GroupId group) {
        closed(group);
        lanes.values().forEach(lane -> lane.raft().close(group));
    }

    /** The replica stopped, or is about to. */
    void closed(GroupId group) {
        firstElections.forget(group);
        hosted.remove(group).ifPresent(HostedPartition::close);
    }

    /** Every group this node ever opened and has not deleted. */
    Iterable<GroupId> known() {
        Set<GroupId> known = new HashSet<>();
        lanes.values().forEach(lane -> known.addAll(lane.raft().known()));
        return known;
    }
}
