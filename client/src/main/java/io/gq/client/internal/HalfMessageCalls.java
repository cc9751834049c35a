package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.ListHalfMessagesRequest;
import io.gq.proto.v1.ListHalfMessagesResponse;
import io.gq.proto.v1.PollChecksRequest;
import io.gq.proto.v1.PollChecksResponse;
import io.gq.proto.v1.PostponeHalfMessageRequest;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends the requests of the gRPC service {@code HalfMessages} to the right leaders. Thread-safe. */
public record HalfMessageCalls(ClientRuntime runtime, Duration timeout) {

    public long prepare(PrepareHalfMessageRequest request) {
        return call(request.getMessage(), HalfMessagesGrpc.getPrepareMethod(), request)
                .getOffset();
    }

    public long commit(HalfMessageRef message) {
        return call(
                        message,
                        runtime.identities()
                                .pinned(HalfMessagesGrpc.getCommitMethod(), NamedObject.topic(message.getTopic())),
                        message)
                .getOffset();
    }

    public void rollback(HalfMessageRef message) {
        var unused = call(
                message,
                runtime.identities()
                        .pinned(HalfMessagesGrpc.getRollbackMethod(), NamedObject.topic(message.getTopic())),
                message);
    }

    public void postpone(PostponeHalfMessageRequest request) {
        var unused = call(request.getMessage(), HalfMessagesGrpc.getPostponeMethod(), request);
    }

    public void recheck(HalfMessageRef message) {
        var unused = call(message, HalfMessagesGrpc.getRecheckMethod(), message);
    }

    public ListHalfMessagesResponse list(ListHalfMessagesRequest request) {
        return new LeaderCalls(runtime, request.getTopic(), timeout)
                .slow(request.getPartition(), HalfMessagesGrpc.getListMethod(), request);
    }

    /** Makes one attempt. Cancelling the result cancels the call. */
    public CompletableFuture<PollChecksResponse> pollChecks(BrokerAddress broker, PollChecksRequest request) {
        Duration limit = runtime.config().requestTimeout().plusMillis(request.getWaitMs());
        return LeaderCalls.at(runtime, broker, HalfMessagesGrpc.getPollChecksMethod(), request, limit);
    }

    /** Returns the cached metadata if there is any. */
    public TopicView topic(String name) {
        return Futures.join(runtime.metadata().topic(name, timeout), "metadata of " + name);
    }

    /** Returns the current number of partitions. */
    public int partitions(String topic) {
        return Futures.join(runtime.metadata().topicNow(topic, timeout), "metadata of " + topic)
                .partitions()
                .size();
    }

    /** Also retries after an unknown outcome, because every request is idempotent. */
    private <Q, R> R call(HalfMessageRef message, MethodDescriptor<Q, R> method, Q request) {
        Duration attempt = runtime.config().requestTimeout();
        LeaderCalls leaders =
                new LeaderCalls(runtime, message.getTopic(), timeout.compareTo(attempt) < 0 ? timeout : attempt);
        AtomicBoolean uncertain = new AtomicBoolean();
        try {
            return runtime.retry(
                    timeout,
                    failure -> {
                        // A broken connection is retriable, but the request may have arrived.
                        uncertain.compareAndSet(
                                false, failure.outcomeUnknown() || failure.code() == ErrorCode.BROKER_UNAVAILABLE);
                        return failure.retriable()
                                || (failure.outcomeUnknown() && failure.code() != ErrorCode.INTERNAL);
                    },
                    () -> leaders.one(message.getPartition(), method, request));
        } catch (GqException e) {
            if (e.retriable() && uncertain.get()) {
                throw new GqException(
                        ErrorCode.OUTCOME_UNKNOWN, "An earlier attempt may have succeeded: " + e.getMessage(), e);
            }
            throw e;
        }
    }
}
