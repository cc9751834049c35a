package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.DeleteGroupRequest;
import io.gq.proto.v1.DescribeGroupRequest;
import io.gq.proto.v1.DescribeGroupResponse;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.proto.v1.LeaveGroupResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Calls about one consumer group, made to whoever coordinates it: the leader of its shard, which the metadata tell like that of any partition. Each
 * call bears being made twice. Safe for use by many threads.
 */
public final class GroupCalls {

    private final ClientRuntime runtime;
    private final CoordinatorCalls coordinator;
    private final String group;

    public GroupCalls(ClientRuntime runtime, String group) {
        this.coordinator = new CoordinatorCalls(runtime, "group", group);
        this.runtime = runtime;
        this.group = group;
    }

    /** @param attempt the longest one broker is waited for: this call waits there for news. Cancelling the result breaks it off */
    public CompletableFuture<GroupHeartbeatResponse> heartbeat(
            GroupHeartbeatRequest request, Duration timeout, Duration attempt) {
        return coordinator.call(GroupsGrpc.getHeartbeatMethod(), request, timeout, attempt);
    }

    public CompletableFuture<LeaveGroupResponse> leave(LeaveGroupRequest request, Duration timeout) {
        return coordinator.call(GroupsGrpc.getLeaveMethod(), request, timeout);
    }

    public CompletableFuture<CommitGroupOffsetsResponse> commit(CommitGroupOffsetsRequest request, Duration timeout) {
        return coordinator.call(GroupsGrpc.getCommitMethod(), request, timeout);
    }

    public CompletableFuture<CommittedGroupOffsetsResponse> committed(Duration timeout) {
        return coordinator.call(
                GroupsGrpc.getCommittedMethod(),
                CommittedGroupOffsetsRequest.newBuilder().setGroup(group).build(),
                timeout);
    }

    public CompletableFuture<DescribeGroupResponse> describe(Duration timeout) {
        return coordinator.call(
                GroupsGrpc.getDescribeMethod(),
                DescribeGroupRequest.newBuilder().setGroup(group).build(),
                timeout);
    }

    /** Blocks. */
    public void delete(Duration timeout) {
        var unused = runtime.identities()
                .atCoordinator(
                        coordinator,
                        GroupsGrpc.getDeleteMethod(),
                        DeleteGroupRequest.newBuilder().setGroup(group).build(),
                        NamedObject.group(group),
                        timeout,
                        runtime.config().requestTimeout())
                .response()
                .orElseThrow(() -> new GqException(
                        ErrorCode.CONFLICT,
                        "Group '" + group
                                + "' still exists. It was changed or created again after a request to delete it"
                                + " got no response."));
    }
}
