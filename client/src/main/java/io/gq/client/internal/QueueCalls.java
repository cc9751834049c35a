package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateQueueResponse;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteQueueResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Calls about queues: some any broker answers, the others the leaders of their partitions. Safe for use by many threads. */
public final class QueueCalls {

    /** The broker that answers may not have heard of a queue that was just made. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final ClientRuntime runtime;

    public QueueCalls(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    public CreateQueueResponse create(CreateQueueRequest request, Duration timeout) {
        try {
            return repeated(QueuesGrpc.getCreateMethod(), request, timeout);
        } catch (CallFailed e) {
            if (e.uncertain() && e.reason().code() == ErrorCode.QUEUE_EXISTS) { // made by an earlier try of this call
                return CreateQueueResponse.newBuilder()
                        .setQueue(find(request.getName(), timeout))
                        .build();
            }
            throw e.reason();
        }
    }

    public DeleteQueueResponse delete(DeleteQueueRequest request, Duration timeout) {
        try {
            return repeated(QueuesGrpc.getDeleteMethod(), request, timeout);
        } catch (CallFailed e) {
            if (e.uncertain()
                    && e.reason().code() == ErrorCode.UNKNOWN_QUEUE) { // deleted by an earlier try of this call
                return DeleteQueueResponse.getDefaultInstance();
            }
            throw e.reason();
        }
    }

    public ListQueuesResponse list(Duration timeout) {
        return any(QueuesGrpc.getListMethod(), ListQueuesRequest.getDefaultInstance(), timeout);
    }

    /** @throws GqException UNKNOWN_QUEUE */
    public QueueInfo find(String name, Duration timeout) {
        return runtime.retry(PATIENCE, e -> e.code() == ErrorCode.UNKNOWN_QUEUE, () -> {
            List<QueueInfo> found = any(
                            QueuesGrpc.getListMethod(),
                            ListQueuesRequest.newBuilder().setName(name).build(),
                            timeout)
                    .getQueuesList();
            if (!found.isEmpty()) {
                return found.get(0);
            }
            throw new GqException(ErrorCode.UNKNOWN_QUEUE, "queue: '" + name + "' (expected: one that exists)");
        });
    }

    private <Q, R> R any(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        try {
            return repeated(method, request, timeout);
        } catch (CallFailed e) {
            throw e.reason();
        }
    }

    /** @throws CallFailed which says whether an earlier try may have worked */
    private <Q, R> R repeated(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        try {
            return runtime.metadata()
                    .anyBroker()
                    .call(method, request, answer -> null, new AnyBroker.Limits(timeout, timeout))
                    .get()
                    .value();
        } catch (ExecutionException e) {
            Throwable cause = Errors.unwrap(e);
            throw cause instanceof CallFailed failed
                    ? failed
                    : Errors.fromCall(String.valueOf(method.getBareMethodName()), cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, method.getBareMethodName() + ": interrupted", e);
        }
    }

    /** Cancelling the result gives back what may come. */
    public CompletableFuture<LeaseResponse> lease(BrokerAddress broker, LeaseRequest request, Duration timeout) {
        return at(broker, QueuesGrpc.getLeaseMethod(), request, timeout);
    }

    public CompletableFuture<SettleResponse> settle(BrokerAddress broker, SettleRequest request, Duration timeout) {
        return at(broker, QueuesGrpc.getSettleMethod(), request, timeout);
    }

    /** Of the partitions that the broker leads. */
    public CompletableFuture<QueueDepthResponse> depth(BrokerAddress broker, String queue, Duration timeout) {
        return at(
                broker,
                QueuesGrpc.getDepthMethod(),
                QueueDepthRequest.newBuilder().setQueue(queue).build(),
                timeout);
    }

    /** Of every partition of the topic. */
    public List<JobsResponse> jobs(String topic, JobsRequest request, Duration timeout) {
        return new LeaderCalls(runtime, topic, timeout)
                .all(QueuesGrpc.getJobsMethod(), request, JobsResponse::getPartitionsList);
    }

    /** Settles a record of the queue of the topic's name that this worker does not have; false if that did not fit. */
    public boolean settled(String topic, SettlementKind kind, int partition, long offset, Duration timeout) {
        SettleRequest request = SettleRequest.newBuilder()
                .setQueue(topic)
                .addSettlements(Settlement.newBuilder()
                        .setKind(kind)
                        .setPartition(partition)
                        .setFromOffset(offset)
                        .setToOffset(offset + 1))
                .build();
        Error error = new LeaderCalls(runtime, topic, timeout)
                .one(partition, QueuesGrpc.getSettleMethod(), request)
                .getErrors(0);
        if (error.getName().isEmpty()) {
            return true;
        }
        GqException reason = Errors.fromWire(error);
        if (reason.code() == ErrorCode.LEASE_LOST) {
            return false;
        }
        throw reason;
    }

    private <Q, R> CompletableFuture<R> at(
            BrokerAddress broker, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return LeaderCalls.at(runtime, broker, method, request, timeout);
    }
}
