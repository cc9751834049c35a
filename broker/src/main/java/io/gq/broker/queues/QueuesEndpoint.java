package io.gq.broker.queues;

import com.google.protobuf.MessageLite;
import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Connection;
import io.gq.core.queue.Leased;
import io.gq.core.queue.LetterScan;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.AlterQueueResponse;
import io.gq.proto.v1.BatchRequest;
import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateQueueResponse;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteQueueResponse;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListDeadLettersResponse;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.OtherTypesRequest;
import io.gq.proto.v1.OtherTypesResponse;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.PurgeQueueResponse;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueWorkersRequest;
import io.gq.proto.v1.QueueWorkersResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.SignalRequest;
import io.gq.proto.v1.SignalResponse;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The gRPC Queues service. */
final class QueuesEndpoint extends QueuesGrpc.QueuesImplBase {

    private final QueueService queues;
    private final ByteBudget fetchBudget;

    QueuesEndpoint(QueueService queues, ByteBudget fetchBudget) {
        this.queues = queues;
        this.fetchBudget = fetchBudget;
    }

    @Override
    public void create(CreateQueueRequest request, StreamObserver<CreateQueueResponse> out) {
        Answers.respond(out, caller -> create(caller, request));
    }

    private CompletableFuture<CreateQueueResponse> create(Principal caller, CreateQueueRequest request) {
        QueueService.NewQueue queue = QueueRequests.newQueue(request);
        if (request.getValidateOnly()) {
            queues.validate(caller, queue, request.getPartitions());
            return CompletableFuture.completedFuture(CreateQueueResponse.getDefaultInstance());
        }
        return queues.create(caller, queue)
                .thenApply(created -> CreateQueueResponse.newBuilder()
                        .setQueue(QueueResponses.info(created))
                        .build());
    }

    @Override
    public void alter(AlterQueueRequest request, StreamObserver<AlterQueueResponse> out) {
        Answers.respond(
                out,
                caller -> queues.alter(caller, request.getName(), policy -> QueueRequests.altered(policy, request)),
                queue -> AlterQueueResponse.newBuilder()
                        .setQueue(QueueResponses.info(queue))
                        .build());
    }

    @Override
    public void delete(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> out) {
        Answers.respond(
                out,
                caller -> queues.delete(caller, request.getName()),
                deleted -> DeleteQueueResponse.getDefaultInstance());
    }

    @Override
    public void list(ListQueuesRequest request, StreamObserver<ListQueuesResponse> out) {
        Answers.read(out, caller -> QueueResponses.list(queues.list(caller), request, queues.featureLevel()));
    }

    @Override
    public void lease(LeaseRequest request, StreamObserver<LeaseResponse> out) {
        respondCharged(
                out,
                caller -> queues.lease(
                        caller,
                        request.getQueue(),
                        QueueRequests.lease(request),
                        Duration.ofMillis(request.getWaitMs())),
                (lease, charge) -> {
                    charge.add(Leased.largeBytes(lease.records()));
                    return QueueResponses.lease(lease);
                });
    }

    @Override
    public void settle(SettleRequest request, StreamObserver<SettleResponse> out) {
        Answers.respond(
                out,
                caller -> queues.settle(
                        caller, request.getQueue(), QueueRequests.settlements(request.getSettlementsList())),
                QueueResponses::settled);
    }

    @Override
    public void saveSteps(SaveStepsRequest request, StreamObserver<SaveStepsResponse> out) {
        Answers.respond(
                out,
                caller -> StepMessages.saved(queues.saveSteps(
                        caller,
                        request.getQueue(),
                        StepMessages.requests(request),
                        QueueRequests.settlements(request.getSettlementsList()))));
    }

    @Override
    public void signal(SignalRequest request, StreamObserver<SignalResponse> out) {
        Answers.respond(
                out,
                caller -> queues.signal(caller, request.getQueue(), StepMessages.signal(request)),
                stored -> SignalResponse.getDefaultInstance());
    }

    @Override
    public StreamObserver<WorkRequest> work(StreamObserver<WorkResponse> out) {
        return new WorkCall(
                        queues, new LargeCharge(fetchBudget), Connection.currentPrincipal(), (ServerCallStreamObserver<
                                        WorkResponse>)
                                out)
                .start();
    }

    @Override
    public void depth(QueueDepthRequest request, StreamObserver<QueueDepthResponse> out) {
        Answers.respond(out, caller -> queues.depth(caller, request.getQueue()), QueueResponses::depth);
    }

    @Override
    public void jobs(JobsRequest request, StreamObserver<JobsResponse> out) {
        respondCharged(
                out, caller -> queues.jobs(caller, request.getQueue(), QueueRequests.jobs(request)), (page, charge) -> {
                    JobsResponse response = QueueResponses.jobs(page, request.getNewestFirst());
                    charge.admit(largeBytes(response.getJobsList()));
                    return response;
                });
    }

    @Override
    public void otherTypes(OtherTypesRequest request, StreamObserver<OtherTypesResponse> out) {
        Answers.respond(
                out,
                caller -> queues.otherTypes(
                        caller, request.getQueue(), request.getPartition(), QueueRequests.knownJobs(request)),
                QueueResponses::otherTypes);
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> out) {
        Answers.respond(
                out,
                caller -> queues.batch(caller, request.getQueue(), request.getBatch()),
                tally -> BatchResponse.newBuilder()
                        .setOpen(tally.open())
                        .setCompleted(tally.completed())
                        .setDead(tally.dead())
                        .setCancelled(tally.cancelled())
                        .build());
    }

    @Override
    public void purge(PurgeQueueRequest request, StreamObserver<PurgeQueueResponse> out) {
        Answers.respond(
                out,
                caller -> request.getCompletionsOnly()
                        ? queues.cancelCompletions(caller, request.getQueue(), request.getPartition())
                        : queues.purge(caller, request.getQueue(), request.getPartition()),
                purged -> PurgeQueueResponse.newBuilder().setPurged(purged).build());
    }

    @Override
    public void workers(QueueWorkersRequest request, StreamObserver<QueueWorkersResponse> out) {
        Answers.respond(
                out,
                caller -> queues.workers(
                        caller, request.getQueue(), request.getAfter(), QueueRequests.pageSize(request.getMax())),
                QueueResponses::workers);
    }

    @Override
    public void listDeadLetters(ListDeadLettersRequest request, StreamObserver<ListDeadLettersResponse> out) {
        LetterScan scan = QueueRequests.scan(
                request.getScan(), request.getPayloads() ? LetterScan.Action.SHOW : LetterScan.Action.LIST);
        respondCharged(out, caller -> queues.deadLetters(caller, scan), (page, charge) -> {
            ListDeadLettersResponse response = QueueResponses.letters(page);
            charge.admit(largeBytes(response.getLettersList()));
            return response;
        });
    }

    @Override
    public void redrive(ResolveDeadLettersRequest request, StreamObserver<ResolveDeadLettersResponse> out) {
        resolve(request, LetterScan.Action.REDRIVE, out);
    }

    @Override
    public void discard(ResolveDeadLettersRequest request, StreamObserver<ResolveDeadLettersResponse> out) {
        resolve(request, LetterScan.Action.DISCARD, out);
    }

    private void resolve(
            ResolveDeadLettersRequest request,
            LetterScan.Action action,
            StreamObserver<ResolveDeadLettersResponse> out) {
        LetterScan scan = QueueRequests.scan(request.getScan(), request.getDryRun() ? LetterScan.Action.COUNT : action);
        Answers.respond(out, caller -> queues.deadLetters(caller, scan), QueueResponses::resolved);
    }

    private static long largeBytes(List<? extends MessageLite> items) {
        return items.stream()
                .mapToLong(MessageLite::getSerializedSize)
                .filter(LargeCharge::isLarge)
                .sum();
    }

    /** The response's charge lasts until it is written or the call is gone. */
    private <T, R> void respondCharged(
            StreamObserver<R> out,
            Function<Principal, CompletableFuture<T>> call,
            BiFunction<T, LargeCharge, R> response) {
        Principal caller = Connection.currentPrincipal();
        LargeCharge charge = new LargeCharge(fetchBudget);
        ((ServerCallStreamObserver<R>) out).setOnCloseHandler(charge::close);
        Answers.answer(out, () -> call.apply(caller), result -> response.apply(result, charge), charge::close);
    }
}
