package io.gq.client.fake;

import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.proto.v1.LeaveGroupResponse;
import io.grpc.stub.StreamObserver;

/** A group coordinator whose responses come from the test. */
public final class FakeGroupService extends GroupsGrpc.GroupsImplBase {

    public final HeldCalls<GroupHeartbeatRequest, GroupHeartbeatResponse> heartbeats = new HeldCalls<>();
    public final HeldCalls<CommitGroupOffsetsRequest, CommitGroupOffsetsResponse> commits = new HeldCalls<>();
    public final HeldCalls<LeaveGroupRequest, LeaveGroupResponse> leaves = new HeldCalls<>();

    @Override
    public void heartbeat(GroupHeartbeatRequest request, StreamObserver<GroupHeartbeatResponse> out) {
        heartbeats.add(request, out);
    }

    @Override
    public void commit(CommitGroupOffsetsRequest request, StreamObserver<CommitGroupOffsetsResponse> out) {
        commits.add(request, out);
    }

    @Override
    public void leave(LeaveGroupRequest request, StreamObserver<LeaveGroupResponse> out) {
        leaves.add(request, out);
    }
}
