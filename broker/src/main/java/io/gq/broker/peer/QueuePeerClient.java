package io.gq.broker.peer;

import com.google.protobuf.ByteString;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.QueueId;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import io.gq.proto.v1.AppendBatchRequest;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.AppendLettersRequest;
import io.gq.proto.v1.AppendLettersResponse;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.LetterBatch;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueueProgress;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ReadLettersRequest;
import io.gq.proto.v1.ReadLettersResponse;
import io.gq.proto.v1.ReadRedriveNotesRequest;
import io.gq.proto.v1.SyncQueueRequest;
import io.gq.proto.v1.SyncQueueResponse;
import io.gq.proto.v1.TallyBatchesRequest;
import io.gq.proto.v1.TallyBatchesResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls the {@link QueuePeer} of any broker, including this one. Thread-safe. */
public final class QueuePeerClient {

    private final Supplier<String> clusterId;
    private final PeerClients clients;
    private final long timeoutMs;

    public QueuePeerClient(Supplier<String> clusterId, PeerClients clients, Duration timeout) {
        this.clusterId = clusterId;
        this.clients = clients;
        this.timeoutMs = timeout.toMillis();
    }

    public CompletableFuture<AppendBatchResponse> appendBatch(NodeId leader, GroupId group, ByteString batch) {
        AppendBatchRequest request = AppendBatchRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .setBatch(batch)
                .build();
        return clients.call(leader, PeerGrpc.getAppendBatchMethod(), request, timeoutMs);
    }

    public CompletableFuture<AppendLettersResponse> appendLetters(
            NodeId leader, GroupId group, List<LetterBatch> letters) {
        AppendLettersRequest request = AppendLettersRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .addAllLetters(letters)
                .build();
        return clients.call(leader, PeerGrpc.getAppendLettersMethod(), request, timeoutMs);
    }

    public CompletableFuture<ReadLettersResponse> readLetters(NodeId leader, GroupId group, List<Long> offsets) {
        ReadLettersRequest request = ReadLettersRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setGroupId(group.toString())
                .addAllOffsets(offsets)
                .build();
        return clients.call(leader, PeerGrpc.getReadLettersMethod(), request, timeoutMs);
    }

    public CompletableFuture<CommittedGroupOffsetsResponse> readRedriveNotes(NodeId coordinator, String queue) {
        ReadRedriveNotesRequest request = ReadRedriveNotesRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setQueue(queue)
                .build();
        return clients.call(coordinator, PeerGrpc.getReadRedriveNotesMethod(), request, timeoutMs);
    }

    public CompletableFuture<AcquirePermitsResponse> acquirePermits(
            NodeId allocator, QueueId queue, AcquirePermitsRequest report, Duration timeout) {
        AcquirePermitsRequest request = report.toBuilder()
                .setClusterId(clusterId.get())
                .setQueueId(queue.toString())
                .build();
        return clients.call(allocator, PeerGrpc.getAcquirePermitsMethod(), request, timeout.toMillis());
    }

    public CompletableFuture<TallyBatchesResponse> tallyBatches(NodeId leader, TallyBatchesRequest.Builder request) {
        return clients.call(
                leader,
                PeerGrpc.getTallyBatchesMethod(),
                request.setClusterId(clusterId.get()).build(),
                timeoutMs);
    }

    /** Returns the partitions that the node leads and that have opened the queue. */
    public CompletableFuture<List<Integer>> syncQueue(NodeId node, String queue, long imageVersion, Duration timeout) {
        return sync(node, queue, imageVersion, timeout)
                .thenApply(SyncQueueResponse::getPartitionsList)
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.UNSUPPORTED_VERSION
                                ? partitionsWithDepth(node, queue, timeout)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Returns the progress of the queue's partitions that the broker leads. Needs feature level 3. */
    public CompletableFuture<List<QueueProgress>> progress(
            NodeId node, String queue, long imageVersion, Duration timeout) {
        return sync(node, queue, imageVersion, timeout).thenApply(SyncQueueResponse::getProgressList);
    }

    private CompletableFuture<SyncQueueResponse> sync(NodeId node, String queue, long imageVersion, Duration timeout) {
        SyncQueueRequest request = SyncQueueRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setQueue(queue)
                .setImageVersion(imageVersion)
                .build();
        return clients.call(node, PeerGrpc.getSyncQueueMethod(), request, timeout.toMillis());
    }

    /** A 0.2.0 broker lacks SyncQueue, but reports a depth only for partitions that have opened the queue. */
    private CompletableFuture<List<Integer>> partitionsWithDepth(NodeId node, String queue, Duration timeout) {
        QueueDepthRequest request =
                QueueDepthRequest.newBuilder().setQueue(queue).build();
        return clients.call(node, QueuesGrpc.getDepthMethod(), request, timeout.toMillis())
                .thenApply(depth -> depth.getPartitionsList().stream()
                        .map(QueuePartitionDepth::getPartition)
                        .toList());
    }
}
