package io.gq.controller.membership;

import static io.gq.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.NewTopic;
import io.gq.controller.PlacementCounts;
import io.gq.controller.TestCluster;
import io.gq.controller.balance.ClusterPlan;
import io.gq.controller.balance.PlanExecution;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.move.MoveCommands;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.proto.v1.BrokerRun;
import io.gq.proto.v1.ChangeRoster;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.RaiseFeatureLevel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RosterControlTest {

    private static final NodeId THREE = new NodeId(3);
    private static final NodeId FOUR = new NodeId(4);

    private final TestCluster cluster = new TestCluster(1);
    private final PlanExecution execution = new PlanExecution();
    private Set<NodeId> lost = Set.of();
    private Set<NodeId> full = Set.of();

    @Test
    void shouldRejectChangesAndStoreNoRosterBelowLevelThree() {
        TestCluster old = TestCluster.of(4);

        assertThatThrownBy(() -> old.proposals.changeRoster(old.image, RosterChanges.drain(FOUR)))
                .hasMessageContaining("finalize-upgrade");
        assertThat(ClusterImageCodec.toRecord(old.image).hasRoster()).isFalse();
    }

    @Test
    void shouldRejectTheSecondOfTwoConcurrentDrains() {
        found(4, 1, 2, 3);
        cluster.create("t", 4, 3);
        ControllerCommand second = cluster.proposals
                .changeRoster(cluster.image, RosterChanges.drain(THREE))
                .command();

        change(RosterChanges.drain(FOUR));

        assertThat(cluster.decide(second).message()).contains("replica count of 3", "only 2 other");
    }

    @Test
    void shouldRejectWhatWouldLoseAQuorum() {
        found(3, 1, 2, 3);
        assertThatThrownBy(() -> change(RosterChanges.drain(THREE))).hasMessageContaining("needs 3 voter");
        assertThatThrownBy(() -> change(RosterChanges.drain(FOUR))).hasMessageContaining("not in the cluster");
        assertThatThrownBy(() -> change(RosterChanges.beginRebalance(4))).hasMessageContaining("4 replicas need");

        cluster.register(4, 1);
        cluster.create("single", 4, 1);
        cluster.setAlive(4, false);
        assertThatThrownBy(() -> change(RosterChanges.beginRemoval(FOUR))).hasMessageContaining("has no quorum");
    }

    @Test
    void shouldPlaceNothingOnADrainingBroker() {
        found(4, 1, 2, 3);
        ControllerCommand earlier = cluster.proposals
                .createTopic(cluster.image, Map.of(), new NewTopic("t", 4, 3, Map.of()))
                .command();

        change(RosterChanges.drain(FOUR));

        assertThat(cluster.decide(earlier).error()).isEqualTo(ErrorCode.BROKER_DRAINING);
        List<PartitionImage> partitions = cluster.create("t", 8, 3).partitions();
        assertThat(partitions).noneMatch(partition -> partition.hasReplicaOn(FOUR));
        assertThat(cluster.decide(
                                MoveCommands.setTargets(Map.of(partitions.get(0).group(), nodes(1, 2, 4))))
                        .message())
                .contains("draining");
        assertThatThrownBy(() -> change(RosterChanges.setVoters(nodes(1, 2, 3), nodes(1, 2, 4))))
                .hasMessageContaining("draining");
    }

    @Test
    void shouldRemoveADeadVoterOnlyAfterItsReplicasAndVoteHaveMoved() {
        found(4, 1, 2, 3);
        cluster.create("t", 40, 3);
        TopicId deleted = cluster.create("deleted", 4, 3).id();
        cluster.take(cluster.proposals.deleteTopic(cluster.image, TestCluster.named("deleted")));
        cluster.setAlive(3, false);
        change(RosterChanges.beginRemoval(THREE));

        runMoves();
        change(RosterChanges.setVoters(nodes(1, 2, 3), VoterSelection.choose(cluster.image, lost)));
        assertThatThrownBy(() -> change(RosterChanges.finishRemoval(THREE))).hasMessageContaining("not ready");
        assertThatThrownBy(() -> change(RosterChanges.confirmVoters(nodes(1, 2, 3))))
                .hasMessageContaining("have changed");
        change(RosterChanges.confirmVoters(nodes(1, 2, 4)));
        change(RosterChanges.finishRemoval(THREE));
        change(RosterChanges.beginRemoval(THREE));

        assertThat(cluster.image.removedNodes()).containsExactly(THREE);
        assertThat(cluster.image.deletedTopic(deleted).orElseThrow().pending()).doesNotContain(THREE);
        assertThat(cluster.topic("t").partitions())
                .allMatch(partition -> partition.replicas().size() == 3
                        && partition.assignment().retired().isEmpty());
        RaiseFeatureLevel.Builder upgrade = RaiseFeatureLevel.newBuilder().setFeatureLevel(Feature.LEVEL_KNOWN + 1);
        IntStream.of(1, 2, 4)
                .forEach(node -> upgrade.addBrokers(
                        BrokerRun.newBuilder().setNodeId(node).setProcessEpoch(1)));
        assertThat(FeatureLevels.raise(cluster.image, upgrade.build(), 0).isAccepted())
                .isTrue();
        assertThatThrownBy(() -> cluster.register(3, 2)).hasMessageContaining("was removed");
        cluster.register(3, TestCluster.incarnation(9), 1, "");
        assertThat(cluster.image.isActive(THREE)).isTrue();
    }

    @Test
    void shouldStartNoFurtherMovesAfterAnUndrain() {
        found(4, 1, 2, 3);
        cluster.create("t", 100, 3);
        change(RosterChanges.beginRemoval(FOUR));
        assertThatThrownBy(() -> change(RosterChanges.finishRemoval(FOUR))).hasMessageContaining("not ready");
        assertThat(startMoves()).isEqualTo(16);
        assertThat(startMoves()).isZero();

        change(RosterChanges.undrain(FOUR));
        runMoves();

        assertThat(replicas(FOUR)).isEqualTo(75 - 16);
    }

    @Test
    void shouldRaiseOnlyTheCoordinatorUntilARebalanceAsksForMore() {
        found(1, 1);
        cluster.create("t", 3, 1);
        cluster.create(CoordinatorTopic.NAME, 6, 1);
        cluster.register(2, 1);
        assertThat(startMoves()).isZero();
        assertThat(VoterSelection.choose(cluster.image, lost)).isEqualTo(nodes(1));

        cluster.register(3, 1);
        runMoves();
        assertThat(replicas(THREE)).isEqualTo(6);
        assertThat(VoterSelection.choose(cluster.image, lost)).isEqualTo(nodes(1, 2, 3));

        change(RosterChanges.beginRebalance(3));
        long superseded = cluster.image.roster().rebalance().id();
        change(RosterChanges.beginRebalance(0));
        change(RosterChanges.endRebalance(superseded));
        runMoves();
        assertThat(replicas(THREE)).isEqualTo(9);
        assertThat(PlacementCounts.of(cluster.image).preferredLeaders(THREE)).isEqualTo(3);
        change(RosterChanges.endRebalance(0));
        assertThat(cluster.image.roster().rebalance().active()).isFalse();
    }

    @Test
    void shouldReplaceALostBrokerOnceAnotherIsAvailable() {
        found(3, 1, 2, 3);
        cluster.create("t", 5, 3);
        cluster.setAlive(3, false);
        lost = Set.of(THREE);
        assertThat(startMoves()).isZero();
        assertThat(VoterSelection.choose(cluster.image, lost)).isEqualTo(nodes(1, 2, 3));

        cluster.register(4, 1);
        cluster.register(5, TestCluster.incarnation(5), 1, "other");
        runMoves();

        assertThat(replicas(THREE)).isZero();
        assertThat(VoterSelection.choose(cluster.image, lost)).isEqualTo(nodes(1, 2, 5));
    }

    @Test
    void shouldContinueADrainWhileOtherMovesWaitForAFullDisk() {
        found(3, 1, 2, 3);
        cluster.create("t", 100, 3);
        cluster.register(4, 1);
        change(RosterChanges.drain(THREE));
        assertThat(startMoves()).isEqualTo(16);

        full = Set.of(FOUR);
        cluster.register(5, 1);

        assertThat(startMoves()).isEqualTo(20);
        assertThat(cluster.topic("t").partitions().stream()
                        .flatMap(partition -> MoveScheduler.blocked(cluster.image, full, partition).stream()))
                .hasSize(16)
                .containsOnly("the disk of broker 4 is full");
    }

    @Test
    void shouldRejectAReplicaCountThatThePlannerWouldRaiseAgain() {
        found(3, 1, 2, 3);
        GroupId plain = cluster.create("t", 1, 3).partitions().get(0).group();
        GroupId single = cluster.create("single", 1, 1).partitions().get(0).group();
        GroupId shard =
                cluster.create(CoordinatorTopic.NAME, 1, 3).partitions().get(0).group();

        ClusterPlan.checkReplicaCount(cluster.image, plain, 1);
        assertThatThrownBy(() -> ClusterPlan.checkReplicaCount(cluster.image, shard, 2))
                .hasMessageContaining("at least 3 replicas while");

        change(RosterChanges.beginRebalance(3));
        ClusterPlan.checkReplicaCount(cluster.image, single, 1);
        assertThatThrownBy(() -> ClusterPlan.checkReplicaCount(cluster.image, plain, 1))
                .hasMessageContaining("active rebalance");
    }

    private void found(int brokers, int... voters) {
        cluster.take(cluster.proposals.foundCluster(cluster.image, TestCluster.CLUSTER_ID, Feature.SCALING.level()));
        change(RosterChanges.setVoters(List.of(), nodes(voters)));
        IntStream.rangeClosed(1, brokers).forEach(node -> cluster.register(node, 1));
    }

    private void change(ChangeRoster change) {
        ClusterImage image = cluster.take(cluster.proposals.changeRoster(cluster.image, change));
        assertThat(ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(image)))
                        .roster())
                .isEqualTo(image.roster());
    }

    private int replicas(NodeId node) {
        return PlacementCounts.of(cluster.image).replicas(node);
    }

    private int startMoves() {
        ClusterPlan.Conditions conditions = new ClusterPlan.Conditions(lost, full);
        if (execution.needsPlan(cluster.image, conditions)) {
            execution.plan(cluster.image, conditions, Map.of());
        }
        Map<GroupId, List<NodeId>> targets = execution.next(cluster.image, conditions);
        cluster.take(cluster.proposals.move(cluster.image, MoveCommands.replaceTargets(cluster.image, targets)));
        return targets.size();
    }

    private void runMoves() {
        do {
            cluster.image.topics().forEach(topic -> topic.partitions().forEach(this::finishMove));
        } while (startMoves() > 0);
        assertThat(execution.isFinished(cluster.image)).isTrue();
    }

    private void finishMove(PartitionImage partition) {
        long epoch = partition.assignment().epoch();
        for (NodeId node : Stream.concat(partition.target().stream(), partition.replicas().stream())
                .toList()) {
            boolean adds = partition.target().contains(node);
            if (adds != partition.replicas().contains(node)) {
                cluster.decide(
                        MoveCommands.begin(cluster.image, Map.of(partition.group(), new Assignment.Step(node, adds))));
                cluster.decide(MoveCommands.finish(partition.group(), ++epoch));
            }
        }
    }
}
