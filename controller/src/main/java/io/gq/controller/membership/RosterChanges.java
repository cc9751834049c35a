package io.gq.controller.membership;

import io.gq.controller.image.AssignmentCodec;
import io.gq.core.NodeId;
import io.gq.proto.v1.ChangeRoster;
import java.util.List;

/** Builds the commands that {@link RosterControl} decides. */
public final class RosterChanges {

    private RosterChanges() {}

    /** @param voters the present ones; the command is rejected if they have changed */
    public static ChangeRoster setVoters(List<NodeId> voters, List<NodeId> wanted) {
        return ChangeRoster.newBuilder()
                .setSetVoters(ChangeRoster.Voters.newBuilder()
                        .addAllExpected(AssignmentCodec.ids(voters))
                        .addAllVoters(AssignmentCodec.ids(wanted)))
                .build();
    }

    /** Reports that exactly these brokers vote in the committed Raft configuration. */
    public static ChangeRoster confirmVoters(List<NodeId> voters) {
        return ChangeRoster.newBuilder()
                .setConfirmVoters(ChangeRoster.Voters.newBuilder().addAllExpected(AssignmentCodec.ids(voters)))
                .build();
    }

    public static ChangeRoster drain(NodeId node) {
        return ChangeRoster.newBuilder().setDrain(node.value()).build();
    }

    public static ChangeRoster undrain(NodeId node) {
        return ChangeRoster.newBuilder().setUndrain(node.value()).build();
    }

    public static ChangeRoster beginRemoval(NodeId node) {
        return ChangeRoster.newBuilder().setBeginRemoval(node.value()).build();
    }

    public static ChangeRoster finishRemoval(NodeId node) {
        return ChangeRoster.newBuilder().setFinishRemoval(node.value()).build();
    }

    public static ChangeRoster beginRebalance(int replicasMin) {
        return ChangeRoster.newBuilder().setBeginRebalance(replicasMin).build();
    }

    /** @param id 0 ends whichever rebalance is active */
    public static ChangeRoster endRebalance(long id) {
        return ChangeRoster.newBuilder().setEndRebalance(id).build();
    }
}
