package io.gq.simulation.workload.groups;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.DeleteGroupRequest;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.ListGroupsRequest;
import io.gq.proto.v1.ListGroupsResponse;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.GroupConsumer;
import io.gq.simulation.workload.client.Router;
import java.util.Map;

/** Checks listing, resetting and deleting a group, once the faults are over. */
final class GroupAdministration {

    private final Router router;
    private final String group;

    GroupAdministration(Router router, String group) {
        this.router = router;
        this.group = group;
    }

    /** @param member the only one, which has committed offsets */
    void check(GroupConsumer member) {
        Checks.eventually(router.stage(), () -> "a broker lists group " + group, this::listed);
        CommitGroupOffsetsRequest.Builder reset =
                member.commitRequest().clearMemberId().clearEpoch();
        reset.getOffsetsBuilderList().forEach(offset -> offset.setOffset(1));
        member.leave();
        router.atCoordinator(group, GroupsGrpc.getCommitMethod(), reset.build())
                .getErrorsList()
                .forEach(CallFailure::throwIfSet);
        Map<TopicPartition, Long> stored = GroupConsumer.positions(GroupConsumer.committed(router, group));
        Map<TopicPartition, Long> expected = GroupConsumer.positions(reset.getOffsetsList());
        require(
                stored.entrySet().containsAll(expected.entrySet()),
                "offsets after a reset: %s (expected: %s)",
                stored,
                expected);
        try {
            router.atCoordinator(
                    group,
                    GroupsGrpc.getDeleteMethod(),
                    DeleteGroupRequest.newBuilder().setGroup(group).build());
        } catch (CallFailure e) {
            require(e.is(ErrorCode.UNKNOWN_GROUP) && e.outcomeUnknown(), "The empty group could not be deleted: %s", e);
        }
        require(GroupConsumer.committed(router, group).isEmpty(), "The deleted group %s still has offsets.", group);
    }

    private boolean listed() {
        ListGroupsResponse listed = router.retry(() -> router.onceAtCoordinator(
                group, node -> router.call(node, GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())));
        if (listed.getGroupsList().stream().anyMatch(one -> one.getGroup().equals(group))) {
            return true;
        }
        GroupConsumer.committed(router, group); // finds the coordinator if it has moved
        return false;
    }
}
