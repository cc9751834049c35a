package io.gq.broker.queues;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.letters.LetterLog;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.QueueId;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.tier.NotLocalException;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import io.gq.proto.v1.AppendBatchRequest;
import io.gq.proto.v1.AppendLettersRequest;
import io.gq.proto.v1.AppendLettersResponse;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.ReadLettersRequest;
import io.gq.proto.v1.ReadLettersResponse;
import io.gq.proto.v1.ReadRedriveNotesRequest;
import io.gq.proto.v1.SyncQueueRequest;
import io.gq.proto.v1.SyncQueueResponse;
import io.gq.proto.v1.TallyBatchesRequest;
import io.gq.proto.v1.TallyBatchesResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves other brokers' queue calls.
 *
 * @param groups without authorization, since the caller is a broker
 * @param reads may wait for disks
 */
record LocalQueuePeer(
        ImageHolder images,
        HostedPartitions hosted,
        DiskRoom room,
        TenantStorage tenants,
        LedQueues queues,
        GroupService groups,
        Scheduler scheduler,
        Executor reads,
        Duration timeout)
        implements QueuePeer {

    @Override
    public CompletableFuture<Long> appendBatch(AppendBatchRequest request) {
        return appender(request.getGroupId())
                .append(ByteBuffer.wrap(request.getBatch().toByteArray()))
                .thenApply(Appended::baseOffset);
    }

    @Override
    public CompletableFuture<AppendLettersResponse> appendLetters(AppendLettersRequest request) {
        PartitionAppender appender = appender(request.getGroupId());
        return CompletableFuture.completedFuture(request.getLettersList())
                .thenComposeAsync(letters -> LetterLog.append(appender, letters), reads);
    }

    @Override
    public CompletableFuture<ReadLettersResponse> readLetters(ReadLettersRequest request) {
        HostedPartition replica = replica(request.getGroupId());
        replica.checkServing();
        // The caller forgets letters that are missing, so the read must not be stale.
        return replica.group()
                .readBarrier(timeout)
                .thenCompose(done -> NotLocalException.retrying(
                        () -> LetterLog.read(replica.view(), request.getOffsetsList()), reads));
    }

    @Override
    public CompletableFuture<CommittedGroupOffsetsResponse> readRedriveNotes(ReadRedriveNotesRequest request) {
        return groups.committed(Principal.ANONYMOUS, CoordinatorTopic.REDRIVE_PREFIX + request.getQueue())
                .thenApply(offsets -> {
                    CommittedGroupOffsetsResponse.Builder response = CommittedGroupOffsetsResponse.newBuilder();
                    for (GroupService.Offset offset : offsets) {
                        response.addOffsetsBuilder()
                                .setTopicId(Wire.topicId(offset.topic()))
                                .setPartition(offset.partition())
                                .setOffset(offset.offset())
                                .setMetadata(offset.metadata());
                    }
                    return response.build();
                });
    }

    @Override
    public CompletableFuture<SyncQueueResponse> syncQueue(SyncQueueRequest request) {
        CompletableFuture<ClusterImage> arrived = images.await(request.getImageVersion());
        Scheduler.Cancellable timer = scheduler.after(
                QueueSync.CALL_TIMEOUT,
                () -> arrived.completeExceptionally(
                        new BrokerException(ErrorCode.NOT_READY, "This broker's cluster metadata is behind.")));
        return arrived.thenRun(timer::cancel)
                .thenComposeAsync(done -> queues.sync(request.getQueue()), reads)
                .thenApplyAsync(
                        serving -> SyncQueueResponse.newBuilder()
                                .addAllPartitions(serving.stream()
                                        .map(LedQueue::partition)
                                        .toList())
                                .addAllProgress(
                                        serving.stream().map(LedQueue::progress).toList())
                                .build(),
                        reads);
    }

    @Override
    public CompletableFuture<AcquirePermitsResponse> acquirePermits(AcquirePermitsRequest request) {
        return queues.serving(new QueueId(UUID.fromString(request.getQueueId()))).stream()
                .findFirst()
                .flatMap(led -> led.limits().allocator())
                .orElseThrow(() ->
                        new BrokerException(ErrorCode.NOT_LEADER, "This broker does not allocate the queue's permits."))
                .acquire(request);
    }

    @Override
    public CompletableFuture<TallyBatchesResponse> tallyBatches(TallyBatchesRequest request) {
        return JobBatchCensus.respond(
                request, queues.serving(new QueueId(UUID.fromString(request.getQueueId()))), reads);
    }

    private PartitionAppender appender(String group) {
        HostedPartition replica = replica(group);
        tenants.checkReserve(replica.name().topic());
        room.check(
                images.image()
                        .group(replica.id())
                        .orElseThrow(() -> notHosted(group))
                        .topic(),
                replica.name().partition());
        return replica.appender();
    }

    private HostedPartition replica(String group) {
        return hosted.find(GroupId.parse(group)).orElseThrow(() -> notHosted(group));
    }

    private static BrokerException notHosted(String group) {
        return new BrokerException(ErrorCode.NOT_LEADER, "This broker does not host group " + group + ".");
    }
}
