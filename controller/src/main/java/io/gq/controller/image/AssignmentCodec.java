package io.gq.controller.image;

import io.gq.core.NodeId;
import io.gq.proto.v1.AssignmentRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The stored form of an {@link Assignment}. Decoding rejects malformed input with an {@link IllegalArgumentException}. */
public final class AssignmentCodec {

    private AssignmentCodec() {}

    public static List<Integer> ids(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    public static List<NodeId> nodes(List<Integer> ids) {
        return ids.stream().map(NodeId::new).toList();
    }

    static AssignmentRecord toRecord(Assignment assignment) {
        AssignmentRecord.Builder stored = AssignmentRecord.newBuilder()
                .addAllReplicas(ids(assignment.replicas()))
                .setEpoch(assignment.epoch());
        Assignment.Move move = assignment.move();
        if (move != null) {
            stored.addAllOrigin(ids(move.origin()))
                    .addAllTarget(ids(move.target()))
                    .setStartedMs(move.startedMs());
        }
        assignment
                .step()
                .ifPresent(step -> stored.setStepNode(step.node().value()).setStepAdds(step.adds()));
        assignment.retired().forEach((node, epoch) -> stored.putRetired(node.value(), epoch));
        return stored.build();
    }

    static Assignment fromRecord(AssignmentRecord stored) {
        Assignment.Step step = stored.getStepNode() == 0
                ? null
                : new Assignment.Step(new NodeId(stored.getStepNode()), stored.getStepAdds());
        Assignment.Move move = stored.getTargetCount() == 0
                ? null
                : new Assignment.Move(
                        nodes(stored.getOriginList()), nodes(stored.getTargetList()), stored.getStartedMs(), step);
        SortedMap<NodeId, Long> retired = new TreeMap<>();
        stored.getRetiredMap().forEach((node, epoch) -> retired.put(new NodeId(node), epoch));
        return new Assignment(nodes(stored.getReplicasList()), stored.getEpoch(), move, retired);
    }
}
