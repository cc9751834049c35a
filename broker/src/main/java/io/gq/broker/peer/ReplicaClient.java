package io.gq.broker.peer;

import com.google.protobuf.ByteString;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.partition.leader.delay.Firings;
import io.gq.proto.v1.AcceptFeatureLevelRequest;
import io.gq.proto.v1.AdmitReplicaRequest;
import io.gq.proto.v1.AppendFiringsRequest;
import io.gq.proto.v1.BrokerReport;
import io.gq.proto.v1.BrokerReportRequest;
import io.gq.proto.v1.DescribeReplicaRequest;
import io.gq.proto.v1.DismissReplicaRequest;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.HandOverRequest;
import io.gq.proto.v1.MarkTablesRequest;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.RestartGroupRequest;
import io.gq.proto.v1.TrustReplicaRequest;
import io.gq.proto.v1.VerifyReplicaRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks replicas on other brokers, or on this one by the same way. Safe for use by many threads. */
public final class ReplicaClient implements MemberChanges {

    private static final long DESCRIBE_TIMEOUT_MS = 10_000;
    /** What a replica holds has to be read. */
    private static final long HOLDING_TIMEOUT_MS = 60_000;

    private static final long MARGIN_MS = 1_000;

    private final Supplier<String> clusterId;
    private final PeerClients clients;

    public ReplicaClient(Supplier<String> clusterId, PeerClients clients) {
        this.clusterId = clusterId;
        this.clients = clients;
    }

    /** @throws io.gq.core.BrokerException DRY_RUN_PASSED if this client can only read */
    public void requireWritable() {
        clients.requireWritable();
    }

    /** Exceptionally a BrokerException; so for every call. */
    public CompletableFuture<ReplicaStatus> describe(NodeId node, GroupId group, boolean withDigest) {
        DescribeReplicaRequest request = DescribeReplicaRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setWithDigest(withDigest)
                .build();
        return clients.call(node, PeerGrpc.getDescribeReplicaMethod(), request, DESCRIBE_TIMEOUT_MS);
    }

    /** As {@link #describe}; a replica that is distrusted also finds out what it holds. */
    public CompletableFuture<ReplicaStatus> describeHolding(NodeId node, GroupId group) {
        DescribeReplicaRequest request = DescribeReplicaRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setWithHolding(true)
                .build();
        return clients.call(node, PeerGrpc.getDescribeReplicaMethod(), request, HOLDING_TIMEOUT_MS);
    }

    /** @param last what the replica is known to hold */
    public CompletableFuture<Void> trust(NodeId node, GroupId group, LogPosition last) {
        TrustReplicaRequest request = TrustReplicaRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setLastTerm(last.term())
                .setLastIndex(last.index())
                .build();
        return clients.call(node, PeerGrpc.getTrustReplicaMethod(), request, HOLDING_TIMEOUT_MS)
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    /** See {@link Replicas#restartAlone}. */
    public CompletableFuture<Void> restartAlone(NodeId node, GroupId group, LogPosition last, long knownTerm) {
        RestartGroupRequest request = RestartGroupRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setLastTerm(last.term())
                .setLastIndex(last.index())
                .setKnownTerm(knownTerm)
                .build();
        return clients.call(node, PeerGrpc.getRestartGroupMethod(), request, HOLDING_TIMEOUT_MS)
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    /** The sizes of the node's replicas, and whether it would found a cluster alone. */
    public CompletableFuture<BrokerReport> report(NodeId node, Duration timeout) {
        BrokerReportRequest request =
                BrokerReportRequest.newBuilder().setClusterId(clusterId.get()).build();
        return clients.call(node, PeerGrpc.getReportMethod(), request, timeout.toMillis());
    }

    /** The node's data directory is marked when it completes. */
    public CompletableFuture<Void> acceptFeatureLevel(NodeId node, int level, Duration timeout) {
        AcceptFeatureLevelRequest request = AcceptFeatureLevelRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setFeatureLevel(level)
                .build();
        return clients.call(node, PeerGrpc.getAcceptFeatureLevelMethod(), request, timeout.toMillis())
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    /** The replica reads all it holds from its disk; see {@link Replicas#verify}. */
    public CompletableFuture<ReplicaVerification> verify(
            NodeId node, GroupId group, VerifyReplicaRequest scope, Duration timeout) {
        VerifyReplicaRequest request = scope.toBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .build();
        return clients.call(node, PeerGrpc.getVerifyReplicaMethod(), request, timeout.toMillis())
                .thenApply(r -> {
                    check(r.hasError(), r.getError());
                    return r.getVerification();
                });
    }

    /** See {@link Replicas#markTables}. Fails for a broker before 0.3.0. */
    public CompletableFuture<Void> markTables(NodeId node, GroupId group, MarkTablesRequest mark, Duration timeout) {
        MarkTablesRequest request = mark.toBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .build();
        return clients.call(node, PeerGrpc.getMarkTablesMethod(), request, timeout.toMillis())
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    @Override
    public CompletableFuture<LogPosition> dismiss(NodeId leader, GroupId group, NodeId node, Duration timeout) {
        DismissReplicaRequest request = DismissReplicaRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setNodeId(node.value())
                .build();
        return clients.call(leader, PeerGrpc.getDismissReplicaMethod(), request, timeout.toMillis())
                .thenApply(r -> {
                    check(r.hasError(), r.getError());
                    return new LogPosition(r.getTerm(), r.hasIndex() ? r.getIndex() : -1);
                });
    }

    @Override
    public CompletableFuture<Void> admit(NodeId leader, GroupId group, PeerId member, Duration timeout) {
        AdmitReplicaRequest request = AdmitReplicaRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setNodeId(member.node().value())
                .setIncarnation(member.incarnation())
                .setFeatureLevel(Feature.LEVEL_KNOWN)
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        return clients.call(leader, PeerGrpc.getAdmitReplicaMethod(), request, timeout.toMillis() + MARGIN_MS)
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    public CompletableFuture<Void> transferLeader(NodeId leader, GroupId group, NodeId to, Duration timeout) {
        HandOverRequest request = HandOverRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setToNode(to.value())
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        return clients.call(leader, PeerGrpc.getHandOverMethod(), request, timeout.toMillis() + MARGIN_MS)
                .thenAccept(r -> check(r.hasError(), r.getError()));
    }

    /** Appends firings of named schedules at the leader of their partition, and returns the sequences of the skipped ones. Safe to retry. */
    public CompletableFuture<List<Long>> appendFirings(
            NodeId leader, GroupId group, Firings firings, Duration timeout) {
        AppendFiringsRequest request = AppendFiringsRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setBatch(ByteString.copyFrom(firings.batch().duplicate()))
                .addAllSequences(firings.sequences())
                .setConfirmedBelow(firings.confirmedBelow())
                .build();
        return clients.call(leader, PeerGrpc.getAppendFiringsMethod(), request, timeout.toMillis())
                .thenApply(r -> {
                    check(r.hasError(), r.getError());
                    return r.getSkippedList();
                });
    }

    private static void check(boolean failed, Error error) {
        if (failed) {
            throw ErrorMapping.fromProto(error);
        }
    }
}
