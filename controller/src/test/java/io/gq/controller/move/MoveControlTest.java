package io.gq.controller.move;

import static io.gq.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.TestCluster;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.Assignment.Step;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.Decision;
import io.gq.controller.image.PartitionImage;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.MoveService.State;
import io.gq.proto.v1.ControllerCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands of moves, in the order that the scheduler chooses. Topic "t" starts on brokers 1 to 3 of six. */
class MoveControlTest {

    private static final NodeId ONE = new NodeId(1);
    private static final NodeId FOUR = new NodeId(4);

    private final TestCluster cluster = TestCluster.of(3);
    private final Set<NodeId> down = new HashSet<>();
    private final MoveScheduler scheduler =
            new MoveScheduler(node -> !down.contains(node), node -> false, this::leader);
    private final GroupId group = cluster.create("t", 6, 3).partitions().get(0).group();

    @BeforeEach
    void addBrokers() {
        IntStream.of(4, 5, 6)
                .forEach(node -> cluster.register(node, TestCluster.incarnation(node), 1, node == 6 ? "b" : "a"));
        cluster.image = cluster.image
                .change(0)
                .featureLevel(Feature.REPLICA_MOVES.level())
                .build();
    }

    @Test
    void shouldAddBeforeEachRemovalAndRemoveTheLeaderLast() {
        target(6, 5, 4);

        List<Step> steps = runToEnd();

        assertThat(steps).extracting(Step::adds).containsExactly(true, false, true, false, true, false);
        assertThat(steps.get(5).node()).isEqualTo(ONE);
        assertThat(partition().replicas()).isEqualTo(nodes(6, 5, 4));
        assertThat(partition().assignment().retired()).containsOnlyKeys(nodes(1, 2, 3));
    }

    @Test
    void shouldMoveAFounderBackOnlyAfterItsDeletionAndNotAsAFounder() {
        target(4, 2, 3);
        runToEnd();
        target(1, 2, 3);

        accept(MoveCommands.confirmDeletion(group, ONE, 1));
        accept(MoveCommands.begin(cluster.image, Map.of(group, new Step(ONE, true))));
        assertThat(partition().hasReplicaOn(ONE)).isFalse();
        assertThat(scheduler.status(partition()).detail()).contains("[1] to delete");

        accept(MoveCommands.confirmDeletion(group, ONE, 2));
        runToEnd();
        assertThat(partition().replicas()).isEqualTo(nodes(1, 2, 3));
        assertThat(partition().founders()).isEmpty();
    }

    @Test
    void shouldReverseTheStepOfACancelledMoveAndRejectItsLateReport() {
        List<NodeId> origin = partition().replicas();
        target(4, 2, 3);
        begin(1);

        target();
        target();

        assertThat(partition().assignment().step()).contains(new Step(FOUR, false));
        assertThat(cluster.decide(MoveCommands.finish(group, 1)).isAccepted()).isFalse();
        accept(MoveCommands.finish(group, 2));
        accept(MoveCommands.finish(group, 2));
        assertThat(partition().assignment())
                .isEqualTo(new Assignment(origin, 2, null, new TreeMap<>(Map.of(FOUR, 2L))));
    }

    @Test
    void shouldChangeThePreferredLeaderImmediately() {
        target(3, 2, 1);

        assertThat(partition().isMoving()).isFalse();
        assertThat(partition().replicas()).isEqualTo(nodes(3, 2, 1));
    }

    @Test
    void shouldBoundCopiesPerBrokerButNotCountBlockedOnes() {
        cluster.topic("t")
                .partitions()
                .forEach(partition -> accept(MoveCommands.setTargets(
                        Map.of(partition.group(), nodes(1, 2, partition.partition() < 3 ? 4 : 5)))));

        assertThat(begin(2)).hasSize(2);
        assertThat(begin(2)).as("the leader is busy").isEmpty();
        assertThat(scheduler.status(partition()).state()).isEqualTo(State.COPYING);

        down.add(FOUR);
        assertThat(scheduler.status(partition()))
                .isEqualTo(new MoveScheduler.Status(State.BLOCKED, "broker 4 is down"));
        assertThat(begin(2)).extracting(Step::node).isEqualTo(nodes(5, 5));
    }

    @Test
    void shouldNotRemoveAReplicaThatTheQuorumNeeds() {
        down.add(new NodeId(3));
        target(2, 3);

        assertThat(begin(1)).isEmpty();
        assertThat(scheduler.status(partition()).detail()).contains("would lose the quorum");

        target(2);
        assertThat(runToEnd()).extracting(Step::node).isEqualTo(nodes(3, 1));
    }

    @Test
    void shouldWaitForNewAndFormerReplicasWhenTheTopicIsDeleted() {
        target(4, 2, 3);
        runToEnd();
        target(1, 2, 3, 5);
        runToEnd();
        target(2, 3, 6);
        runToEnd();
        TopicId id = cluster.topic("t").id();

        cluster.take(cluster.proposals.deleteTopic(cluster.image, TestCluster.named("t")));

        assertThat(cluster.image.deletedTopic(id).orElseThrow().pending())
                .containsExactlyElementsOf(nodes(1, 2, 3, 4, 5, 6));
    }

    @Test
    void shouldRejectInvalidAndOutdatedTargets() {
        ControllerCommand outdated = MoveCommands.replaceTargets(cluster.image, Map.of(group, nodes(1, 2, 5)));
        target(1, 2, 4);

        assertThat(cluster.decide(outdated).message()).contains("concurrently");
        assertThatThrownBy(() -> target(1, 9)).hasMessageContaining("broker 9");
        assertThatThrownBy(() -> target(1, 1)).hasMessageContaining("twice");
        assertThat(partition().target()).isEqualTo(nodes(1, 2, 4));
    }

    @Test
    void shouldRejectMovesBeforeTheUpgradeIsFinalized() {
        TestCluster old = TestCluster.of(2);
        GroupId id = old.create("t", 1, 1).partitions().get(0).group();

        Decision decision = old.decide(MoveCommands.setTargets(Map.of(id, nodes(1, 2))));

        assertThat(decision.error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(decision.message()).contains("gq-admin finalize-upgrade");
    }

    @Test
    void shouldPlanReplicaCountsByRackAndDropDeadBrokersFirst() {
        assertThat(plan(5)).allSatisfy(target -> assertThat(target).hasSize(5).containsAll(nodes(1, 2, 3, 6)));
        assertThat(plan(4)).filteredOn(target -> target.contains(FOUR)).hasSize(2);

        cluster.setAlive(1, false);
        assertThat(plan(2)).allSatisfy(target -> assertThat(target).hasSameElementsAs(nodes(2, 3)));
        assertThatThrownBy(() -> plan(7)).hasMessageContaining("expected: 1 to 6");
        assertThatThrownBy(() -> plan(0)).hasMessageContaining("replicas: 0");
    }

    @Test
    void shouldReachTheLastTargetAfterRandomRedirections() {
        Random random = new Random(38);
        List<NodeId> brokers = new ArrayList<>(nodes(1, 2, 3, 4, 5, 6));
        for (int round = 0; round < 500; round++) {
            List<NodeId> before = partition().assignment().hosts();
            switch (random.nextInt(7)) {
                case 0 -> {
                    Collections.shuffle(brokers, random);
                    accept(MoveCommands.setTargets(Map.of(group, brokers.subList(0, 3))));
                }
                case 1 -> target();
                case 2 -> confirmDeletions();
                case 3, 4 -> begin(1);
                default ->
                    accept(MoveCommands.finish(group, partition().assignment().epoch()));
            }
            Assignment now = partition().assignment();
            assertThat(now.afterStep()).hasSizeGreaterThanOrEqualTo(3);
            assertThat(before)
                    .allMatch(
                            node -> now.hosts().contains(node) != now.retired().containsKey(node));
        }
        List<NodeId> target = partition().target();
        accept(MoveCommands.finish(group, partition().assignment().epoch()));
        confirmDeletions();
        runToEnd();
        assertThat(partition().replicas()).isEqualTo(target);
    }

    private void confirmDeletions() {
        partition()
                .assignment()
                .retired()
                .forEach((node, epoch) -> accept(MoveCommands.confirmDeletion(group, node, epoch)));
    }

    private Collection<List<NodeId>> plan(int replicas) {
        return ReplicaCountPlan.of(cluster.image, cluster.topic("t"), replicas).values();
    }

    private Optional<NodeId> leader(GroupId id) {
        return cluster.image
                .group(id)
                .map(found -> Collections.min(found.partition().replicas()));
    }

    private PartitionImage partition() {
        return cluster.topic("t").partitions().get(0);
    }

    /** Without replicas, cancels the move. */
    private void target(int... replicas) {
        accept(MoveCommands.setTargets(Map.of(group, nodes(replicas))));
    }

    private Collection<Step> begin(int concurrentMax) {
        Map<GroupId, Step> next = scheduler.next(
                MoveScheduler.moving(cluster.image).stream()
                        .map(ClusterImage.GroupImage::partition)
                        .toList(),
                concurrentMax);
        accept(MoveCommands.begin(cluster.image, next));
        return next.values();
    }

    private List<Step> runToEnd() {
        List<Step> steps = new ArrayList<>();
        while (steps.addAll(begin(1))) {
            accept(MoveCommands.finish(group, partition().assignment().epoch()));
        }
        return steps;
    }

    /** Continues from a snapshot, as a restarted controller would. */
    private void accept(ControllerCommand command) {
        ClusterImage changed = cluster.proposals.move(cluster.image, command).preview();
        cluster.image = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(changed)));
        assertThat(cluster.image.topics()).isEqualTo(changed.topics());
    }
}
