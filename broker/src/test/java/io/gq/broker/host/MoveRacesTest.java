package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.move.MoveCommands;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.LoggedAssignment;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.proto.v1.ControllerCommand;
import io.gq.raft.Presence;
import io.gq.raft.RaftHost;
import io.gq.raft.RatisGroup;
import io.gq.raft.leader.CopyThrottle;
import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose metadata is older than a move. It hosts a real partition as its only voter, and the test supplies the images. */
class MoveRacesTest {

    private static final NodeId SELF = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);

    @TempDir
    static Path directory;

    private static RaftTrio trio;

    private final GroupId group = new GroupId(UUID.randomUUID());
    private final ImageHolder images = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final List<ControllerCommand> proposed = new ArrayList<>();
    private final RaftHost raft = trio.host(SELF);
    private final PartitionMachines machines = SoleVoter.machines(directory, images);
    private final ClusterImage created = ClusterImage.EMPTY
            .change(0)
            .clusterId(UUID.randomUUID().toString())
            .featureLevel(Feature.REPLICA_MOVES.level())
            .topic(new TopicImage(
                    new TopicId(UUID.randomUUID()),
                    "t",
                    0,
                    Map.of(),
                    List.of(new PartitionImage(0, group, List.of(trio.peer(SELF))))))
            .build();
    private final ClusterImage movedAway =
            next(created, new Assignment(List.of(OTHER), 2, null, new TreeMap<>(Map.of(SELF, 2L))));

    @BeforeAll
    static void start() throws IOException {
        trio = new RaftTrio(directory, new GroupId(UUID.randomUUID()));
    }

    @AfterAll
    static void stop() {
        trio.close();
    }

    @Test
    void shouldNotAdmitARemovedReplicaUnderAnOldImage() {
        Assignment adding = step(1, true);
        Assignment cancelled = step(2, false);
        PartitionMembership membership = new PartitionMembership(
                SELF,
                images,
                new CopyThrottle(() -> 0, System::nanoTime),
                (node, id) -> new CompletableFuture<>(),
                node -> true,
                Runnable::run);
        RatisGroup before = lead();
        assertThat(membership.advance(before, cancelled).join()).isTrue();
        before.propose(
                        CommandCodec.encode(
                                new PartitionCommand.Assign(0, new LoggedAssignment(1, adding.afterStep()))),
                        null)
                .join();
        before.checkpoint(RaftTrio.LONG).join();
        raft.close(group);

        RatisGroup leader = lead();
        images.publish(next(created, adding));

        assertThatThrownBy(() -> membership
                        .admit(leader, trio.peer(OTHER), RaftTrio.LONG)
                        .join())
                .hasMessageContaining("a node the group is assigned to");
        assertThatThrownBy(() -> membership.advance(leader, adding).join())
                .hasMessageContaining("has recorded LoggedAssignment[epoch=2");
    }

    @Test
    void shouldIgnoreAReplayedTombstoneAfterTheReplicaHasMovedBack() {
        lead();
        PartitionReconciler reconciler = reconciler();

        show(reconciler, movedAway, false);
        show(reconciler, next(movedAway, new Assignment(List.of(SELF), 4, null, new TreeMap<>())), true);
        show(reconciler, movedAway, true);

        assertThat(raft.presence(group)).isEqualTo(Presence.PRESENT);
        assertThat(proposed).isEmpty();
    }

    @Test
    void shouldNotFoundTheGroupAgainAfterDeletingIt() {
        lead();
        PartitionReconciler reconciler = reconciler();

        show(reconciler, movedAway, true);
        show(reconciler, created, true);

        assertThat(raft.presence(group)).isEqualTo(Presence.NONE);
        assertThat(proposed).containsOnly(MoveCommands.confirmDeletion(group, SELF, 2));
    }

    private RatisGroup lead() {
        images.publish(created);
        RatisGroup replica = raft.open(group, List.of(trio.peer(SELF)), machines);
        await().atMost(RaftTrio.LONG).until(() -> replica.leadership().ready());
        return replica;
    }

    private void show(PartitionReconciler reconciler, ClusterImage image, boolean registered) {
        images.publish(image);
        reconciler.onImage(image, registered);
    }

    private static Assignment step(long epoch, boolean adds) {
        Assignment.Move move =
                new Assignment.Move(List.of(SELF), List.of(adds ? OTHER : SELF), 0, new Assignment.Step(OTHER, adds));
        return new Assignment(List.of(SELF), epoch, move, new TreeMap<>());
    }

    private ClusterImage next(ClusterImage image, Assignment assignment) {
        return image.change(0)
                .partitions(List.of(new PartitionImage(0, group, List.of(), assignment)))
                .build();
    }

    private PartitionReconciler reconciler() {
        PartitionHost host = SoleVoter.host(trio, SELF, machines, images, new HostedPartitions(), scheduler);
        return new PartitionReconciler(
                trio.peer(SELF),
                images,
                host,
                topic -> {},
                command -> CompletableFuture.completedFuture(proposed.add(command)),
                Runnable::run,
                Runnable::run,
                scheduler);
    }
}
