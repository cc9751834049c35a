package io.gq.broker.transactions;

import io.gq.broker.groups.GroupsEndpoint;
import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Requests;
import io.gq.controller.image.Wire;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TransactionService;
import io.gq.core.service.TransactionService.Description;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.service.TransactionService.Protocol;
import io.gq.core.service.TransactionService.Records;
import io.gq.core.service.TransactionService.Written;
import io.gq.proto.v1.AbortPartitionTransactionRequest;
import io.gq.proto.v1.AbortTransactionRequest;
import io.gq.proto.v1.AbortTransactionResponse;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommitTransactionOffsetsRequest;
import io.gq.proto.v1.EndTransactionRequest;
import io.gq.proto.v1.InitTransactionalProducerRequest;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListPartitionTransactionsResponse;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.ListTransactionsResponse;
import io.gq.proto.v1.PartitionTransactionInfo;
import io.gq.proto.v1.TransactionInfo;
import io.gq.proto.v1.TransactionPartition;
import io.gq.proto.v1.TransactionalIdentity;
import io.gq.proto.v1.TransactionsGrpc;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The gRPC service Transactions. It uses only the protocol in which every transaction has its own epoch. */
final class TransactionsEndpoint extends TransactionsGrpc.TransactionsImplBase {

    private final TransactionService transactions;

    TransactionsEndpoint(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public void initProducer(InitTransactionalProducerRequest request, StreamObserver<TransactionalIdentity> out) {
        TransactionalIdentity current = request.getCurrent();
        respond(
                out,
                caller -> transactions.initProducer(
                        caller,
                        request.getTransactionalId(),
                        Duration.ofMillis(request.getTimeoutMs()),
                        request.hasCurrent()
                                ? new ProducerIdentity(current.getProducerId(), current.getProducerEpoch())
                                : null),
                next -> identity(next.producerId(), next.epoch()));
    }

    @Override
    public void commitOffsets(CommitTransactionOffsetsRequest request, StreamObserver<CommitGroupOffsetsResponse> out) {
        CommitGroupOffsetsRequest commit = request.getCommit();
        respond(
                out,
                caller -> transactions.commitOffsets(
                        caller,
                        producer(request.getTransactionalId(), request.getProducer()),
                        Protocol.IMPLICIT,
                        new Membership(
                                commit.getGroup(),
                                commit.getMemberId(),
                                "",
                                commit.getMemberId().isEmpty() ? -1 : commit.getEpoch()),
                        commit.getOffsetsList().stream()
                                .map(GroupsEndpoint::offset)
                                .map(GroupService.Offset::rejectSentinel)
                                .toList()),
                GroupsEndpoint::committed);
    }

    @Override
    public void end(EndTransactionRequest request, StreamObserver<TransactionalIdentity> out) {
        Producer producer = producer(request.getTransactionalId(), request.getProducer());
        respond(
                out,
                caller -> request.getCommit()
                        ? transactions.commit(caller, producer, written(request))
                        : transactions.end(caller, producer, Protocol.IMPLICIT, false),
                next -> identity(next.producerId(), next.epoch()));
    }

    private static Written written(EndTransactionRequest request) {
        Map<String, List<GroupService.Offset>> offsets = new HashMap<>();
        request.getOffsetsList()
                .forEach(group -> offsets.put(
                        group.getGroup(),
                        group.getOffsetsList().stream()
                                .map(GroupsEndpoint::offset)
                                .toList()));
        return Written.of(
                request.getRecordsList().stream()
                        .map(records -> new Records(
                                Wire.topicId(records.getTopicId()), records.getPartition(), records.getCount()))
                        .toList(),
                offsets);
    }

    @Override
    public void list(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> out) {
        respond(
                out,
                caller -> request.getTransactionalId().isEmpty()
                        ? transactions.list(caller, request.getShardsList())
                        : transactions
                                .describeForAbort(caller, request.getTransactionalId())
                                .thenApply(List::of),
                all -> ListTransactionsResponse.newBuilder()
                        .addAllTransactions(all.stream()
                                .filter(each -> request.getIncludeIdle() || each.startTimeMs() >= 0)
                                .map(TransactionsEndpoint::info)
                                .toList())
                        .build());
    }

    @Override
    public void abort(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> out) {
        respond(out, caller -> transactions.abort(caller, request.getTransactionalId()), TransactionsEndpoint::aborted);
    }

    @Override
    public void listInPartition(
            ListPartitionTransactionsRequest request, StreamObserver<ListPartitionTransactionsResponse> out) {
        respond(
                out,
                caller -> transactions.describeProducers(
                        caller, Requests.topic(request.getTopic()), Requests.partition(request.getPartition())),
                producers -> ListPartitionTransactionsResponse.newBuilder()
                        .addAllTransactions(producers.stream()
                                .filter(producer -> producer.transactionStartOffset() >= 0)
                                .map(producer -> PartitionTransactionInfo.newBuilder()
                                        .setTransactionalId(producer.transactionalId())
                                        .setProducerId(producer.producerId())
                                        .setStartOffset(producer.transactionStartOffset())
                                        .build())
                                .toList())
                        .build());
    }

    @Override
    public void abortInPartition(
            AbortPartitionTransactionRequest request, StreamObserver<AbortTransactionResponse> out) {
        respond(
                out,
                caller -> transactions.abortInPartition(
                        caller,
                        Requests.topic(request.getTopic()),
                        Requests.partition(request.getPartition()),
                        request.getProducerId()),
                done -> aborted(true));
    }

    /** The service's future is copied, because a caller that goes away must not cancel a decision. */
    private static <T, R> void respond(
            StreamObserver<R> out, Function<Principal, CompletableFuture<T>> call, Function<T, R> response) {
        Answers.respond(out, caller -> call.apply(caller).copy(), response);
    }

    private static Producer producer(String transactionalId, TransactionalIdentity identity) {
        return new Producer(transactionalId, identity.getProducerId(), identity.getProducerEpoch());
    }

    private static TransactionalIdentity identity(long producerId, int epoch) {
        return TransactionalIdentity.newBuilder()
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .build();
    }

    private static AbortTransactionResponse aborted(boolean aborted) {
        return AbortTransactionResponse.newBuilder().setAborted(aborted).build();
    }

    private static TransactionInfo info(Description transaction) {
        Producer producer = transaction.producer();
        TransactionInfo.Builder info = TransactionInfo.newBuilder()
                .setTransactionalId(producer.transactionalId())
                .setProducer(identity(producer.producerId(), producer.epoch()))
                .setState(transaction.state().name())
                .setTimeoutMs((int) transaction.timeout().toMillis())
                .setStartTimeMs(transaction.startTimeMs())
                .addAllGroups(transaction.groups());
        transaction
                .partitions()
                .forEach(partition -> info.addPartitions(TransactionPartition.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())));
        return info.build();
    }
}
