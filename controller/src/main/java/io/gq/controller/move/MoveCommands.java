package io.gq.controller.move;

import io.gq.controller.image.Assignment;
import io.gq.controller.image.AssignmentCodec;
import io.gq.controller.image.ClusterImage;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.proto.v1.BeginMoveSteps;
import io.gq.proto.v1.ConfirmReplicaDeletion;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.FinishMoveStep;
import io.gq.proto.v1.SetReplicaTargets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds the controller commands of replica moves, without their timestamps. */
public final class MoveCommands {

    private MoveCommands() {}

    /** @param targets the preferred leader first; an empty list cancels the partition's move */
    public static ControllerCommand setTargets(Map<GroupId, List<NodeId>> targets) {
        return setTargets(targets, group -> List.of());
    }

    /** Like {@link #setTargets}, but rejected if one of the partitions has been given another target since {@code basis}. */
    public static ControllerCommand replaceTargets(ClusterImage basis, Map<GroupId, List<NodeId>> targets) {
        return setTargets(
                targets, group -> basis.group(group).orElseThrow().partition().target());
    }

    private static ControllerCommand setTargets(
            Map<GroupId, List<NodeId>> targets, Function<GroupId, List<NodeId>> expected) {
        SetReplicaTargets.Builder set = SetReplicaTargets.newBuilder();
        targets.forEach((group, replicas) -> set.addTargets(SetReplicaTargets.Target.newBuilder()
                .setGroupId(group.toString())
                .addAllReplicas(AssignmentCodec.ids(replicas))
                .addAllExpected(AssignmentCodec.ids(expected.apply(group)))));
        return command().setSetReplicaTargets(set).build();
    }

    public static ControllerCommand begin(ClusterImage image, Map<GroupId, Assignment.Step> steps) {
        BeginMoveSteps.Builder begin = BeginMoveSteps.newBuilder();
        steps.forEach((group, step) -> begin.addSteps(BeginMoveSteps.Step.newBuilder()
                .setGroupId(group.toString())
                .setEpoch(image.group(group)
                                .orElseThrow()
                                .partition()
                                .assignment()
                                .epoch()
                        + 1)
                .setNodeId(step.node().value())
                .setAdds(step.adds())));
        return command().setBeginMoveSteps(begin).build();
    }

    public static ControllerCommand finish(GroupId group, long epoch) {
        return command()
                .setFinishMoveStep(
                        FinishMoveStep.newBuilder().setGroupId(group.toString()).setEpoch(epoch))
                .build();
    }

    public static ControllerCommand confirmDeletion(GroupId group, NodeId node, long epoch) {
        return command()
                .setConfirmReplicaDeletion(ConfirmReplicaDeletion.newBuilder()
                        .setGroupId(group.toString())
                        .setNodeId(node.value())
                        .setEpoch(epoch))
                .build();
    }

    private static ControllerCommand.Builder command() {
        return ControllerCommand.newBuilder().setNeedsFeatureLevel(Feature.REPLICA_MOVES.level());
    }
}
