package io.gq.broker.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.LeaseLostException;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateQueueResponse;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteQueueResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.JobAttempt;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.LostRecords;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.TopicRef;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The Queues service of the wire, call by call. */
public final class QueuesEndpoint extends QueuesGrpc.QueuesImplBase {

    private static final String JOB_STATE = "JOB_STATE_";

    private final QueueService queues;

    public QueuesEndpoint(QueueService queues) {
        this.queues = queues;
    }

    @Override
    public void create(CreateQueueRequest request, StreamObserver<CreateQueueResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> queues.create(
                        caller,
                        new QueueService.NewQueue(
                                request.getName(),
                                request.getTopic(),
                                request.getFromStart(),
                                new QueueService.Policy(
                                        Duration.ofMillis(request.getLeaseMs()),
                                        request.getAttemptsMax(),
                                        Duration.ofMillis(request.getRetryFirstMs()),
                                        Duration.ofMillis(request.getRetryMaxMs()),
                                        request.getDeadLetterTopic(),
                                        request.getByKey(),
                                        request.getPriorities(),
                                        request.getRetryMsList().stream()
                                                .map(Duration::ofMillis)
                                                .toList(),
                                        Duration.ofMillis(request.getHoldMs()),
                                        request.getJobs(),
                                        limits(request)))),
                queue -> CreateQueueResponse.newBuilder().setQueue(info(queue)).build());
    }

    private static QueueLimits limits(CreateQueueRequest request) {
        try {
            return new QueueLimits(
                    request.getRunningMax(),
                    Rate.of(request.getRate()),
                    request.getKeyRunningMax(),
                    Rate.of(request.getKeyRate()));
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static QueueInfo info(QueueService.Queue queue) {
        return QueueInfo.newBuilder()
                .setName(queue.name())
                .setQueueId(Wire.topicId(new TopicId(queue.id().value())))
                .setTopic(TopicRef.newBuilder().setName(queue.topic()).setId(Wire.topicId(queue.topicId())))
                .setPartitions(queue.partitions())
                .setLeaseMs(queue.policy().lease().toMillis())
                .setAttemptsMax(queue.policy().attemptsMax())
                .setRetryFirstMs(queue.policy().retryFirst().toMillis())
                .setRetryMaxMs(queue.policy().retryMax().toMillis())
                .setDeadLetterTopic(queue.policy().deadLetterTopic())
                .setByKey(queue.policy().byKey())
                .setPriorities(queue.policy().priorities())
                .addAllRetryMs(queue.policy().retries().stream()
                        .map(Duration::toMillis)
                        .toList())
                .setHoldMs(queue.policy().hold().toMillis())
                .setJobs(queue.policy().jobs())
                .setRunningMax(queue.policy().limits().running())
                .setRate(queue.policy().limits().rate().toString())
                .setKeyRunningMax(queue.policy().limits().keyRunning())
                .setKeyRate(queue.policy().limits().keyRate().toString())
                .build();
    }

    @Override
    public void delete(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> queues.delete(caller, request.getName()),
                deleted -> DeleteQueueResponse.getDefaultInstance());
    }

    @Override
    public void list(ListQueuesRequest request, StreamObserver<ListQueuesResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(out, () -> CompletableFuture.completedFuture(queues.list(caller)), listed -> {
            ListQueuesResponse.Builder response = ListQueuesResponse.newBuilder();
            listed.stream()
                    .filter(queue ->
                            request.getName().isEmpty() || request.getName().equals(queue.name()))
                    .forEach(queue -> response.addQueues(info(queue)));
            return response.build();
        });
    }

    @Override
    public void lease(LeaseRequest request, StreamObserver<LeaseResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> queues.lease(
                        caller,
                        new QueueService.Wanted(
                                request.getQueue(),
                                request.getWorker(),
                                request.getCall(),
                                request.getRecordsMax(),
                                request.getBytesMax(),
                                Duration.ofMillis(request.getWaitMs()),
                                Set.copyOf(request.getTagsList()))),
                QueuesEndpoint::leased);
    }

    private static LeaseResponse leased(List<QueueService.Leased> records) {
        LeaseResponse.Builder response = LeaseResponse.newBuilder();
        IdentityHashMap<ByteBuffer, Integer> sent = new IdentityHashMap<>();
        for (QueueService.Leased leased : records) {
            LeasedRecords.Builder one = LeasedRecords.newBuilder()
                    .setPartition(leased.partition())
                    .setFromOffset(leased.from())
                    .setToOffset(leased.to())
                    .setToken(leased.token())
                    .setAttempts(leased.attempts());
            Integer before = sent.putIfAbsent(leased.batches(), response.getRecordsCount() + 1);
            response.addRecords(
                    before == null
                            ? one.setBatches(UnsafeByteOperations.unsafeWrap(leased.batches()))
                            : one.setBatchesOf(before));
        }
        return response.build();
    }

    @Override
    public void settle(SettleRequest request, StreamObserver<SettleResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> queues.settle(
                        caller,
                        request.getQueue(),
                        request.getSettlementsList().stream()
                                .map(QueuesEndpoint::settlement)
                                .toList()),
                refusals -> {
                    SettleResponse.Builder response = SettleResponse.newBuilder();
                    for (BrokerException refusal : refusals) {
                        int place = response.getErrorsCount();
                        response.addErrors(
                                refusal == null ? Error.getDefaultInstance() : ErrorMapping.toProto(refusal));
                        if (refusal instanceof LeaseLostException some) {
                            some.lost()
                                    .forEach(lost -> response.addLost(LostRecords.newBuilder()
                                            .setSettlement(place)
                                            .setFromOffset(lost.from())
                                            .setToOffset(lost.to())));
                        }
                    }
                    return response.build();
                });
    }

    private static QueueService.Settlement settlement(Settlement settlement) {
        return new QueueService.Settlement(
                kind(settlement),
                settlement.getPartition(),
                settlement.getFromOffset(),
                settlement.getToOffset(),
                settlement.getToken(),
                Duration.ofMillis(settlement.getDelayMs()),
                settlement.getCause());
    }

    private static QueueService.SettlementKind kind(Settlement settlement) {
        return switch (settlement.getKind()) {
            case SETTLEMENT_KIND_ACKNOWLEDGE -> QueueService.SettlementKind.ACKNOWLEDGE;
            case SETTLEMENT_KIND_RELEASE -> QueueService.SettlementKind.RELEASE;
            case SETTLEMENT_KIND_RETRY -> QueueService.SettlementKind.RETRY;
            case SETTLEMENT_KIND_EXTEND -> QueueService.SettlementKind.EXTEND;
            case SETTLEMENT_KIND_REJECT -> QueueService.SettlementKind.REJECT;
            case SETTLEMENT_KIND_UNRECEIVED -> QueueService.SettlementKind.UNRECEIVED;
            case SETTLEMENT_KIND_CANCEL -> QueueService.SettlementKind.CANCEL;
            case SETTLEMENT_KIND_START, SETTLEMENT_KIND_RUN_NOW, SETTLEMENT_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "settlement: " + settlement.getKindValue() + " (expected: a kind that this version knows)");
        };
    }

    @Override
    public void depth(QueueDepthRequest request, StreamObserver<QueueDepthResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(out, () -> queues.depth(caller, request.getQueue()), depths -> {
            QueueDepthResponse.Builder response = QueueDepthResponse.newBuilder();
            depths.forEach(depth -> response.addPartitions(QueuePartitionDepth.newBuilder()
                    .setPartition(depth.partition())
                    .setReady(depth.ready())
                    .setLeased(depth.leased())
                    .setWaiting(depth.waiting())
                    .setDead(depth.dead())
                    .setAcknowledged(depth.acknowledged())
                    .setBuried(depth.buried())
                    .setOldestMs(depth.oldest().toMillis())));
            return response.build();
        });
    }

    @Override
    public void jobs(JobsRequest request, StreamObserver<JobsResponse> out) {
        Principal caller = Connection.currentPrincipal();
        CancellableAnswers.answer(
                out,
                () -> queues.jobs(
                        caller,
                        new QueueService.JobsWanted(
                                request.getQueue(), request.getIdsList(), state(request), request.getMax())),
                jobs -> {
                    JobsResponse.Builder response = JobsResponse.newBuilder().addAllPartitions(jobs.partitions());
                    jobs.jobs().forEach(job -> response.addJobs(job(job)));
                    return response.build();
                });
    }

    private static QueueService.@Nullable JobState state(JobsRequest request) {
        return switch (request.getState()) {
            case JOB_STATE_UNSPECIFIED -> null;
            case UNRECOGNIZED ->
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "state: " + request.getStateValue() + " (expected: one that this version knows)");
            default -> QueueService.JobState.valueOf(request.getState().name().substring(JOB_STATE.length()));
        };
    }

    private static JobInfo job(QueueService.Job job) {
        JobInfo.Builder info = JobInfo.newBuilder()
                .setId(job.id())
                .setPartition(job.partition())
                .setOffset(job.offset())
                .setState(JobState.valueOf(JOB_STATE + job.state().name()))
                .setAttempts(job.attempts())
                .setWorker(job.worker())
                .setDueMs(job.dueMs())
                .setProgress(job.progress());
        job.history()
                .forEach(one -> info.addHistory(JobAttempt.newBuilder()
                        .setEndedMs(one.endedMs())
                        .setWorker(one.worker())
                        .setCause(one.cause())));
        return info.build();
    }
}
