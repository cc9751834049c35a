package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.QueueConfig;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.BatchRequest;
import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateQueueResponse;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteQueueResponse;
import io.gq.proto.v1.Error;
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
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sends queue requests, either to any broker or to a partition leader. Thread-safe. */
public final class QueueCalls {

    private static final int PAGE = 1_000;
    private static final long POLL_MIN_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long POLL_MAX_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The responding broker may not yet know a queue that was just created. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final ClientRuntime runtime;

    public QueueCalls(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    public CreateQueueResponse create(CreateQueueRequest request, Duration timeout) {
        if (request.hasFromTimeMs() || request.hasToTimeMs()) {
            require(
                    Feature.QUEUE_RANGES,
                    "A queue with a time range",
                    timeout); // an older broker would ignore the range
        }
        requireFor(request.getConfigMap(), timeout);
        try {
            return anyBroker()
                    .awaitReply(QueuesGrpc.getCreateMethod(), request, timeout)
                    .value();
        } catch (CallFailed e) {
            // An earlier attempt whose response was lost may have created it.
            if (e.uncertain() && !request.getValidateOnly() && e.reason().code() == ErrorCode.QUEUE_EXISTS) {
                return CreateQueueResponse.newBuilder()
                        .setQueue(find(request.getName(), timeout))
                        .build();
            }
            throw e.reason();
        }
    }

    public DeleteQueueResponse delete(DeleteQueueRequest request, Duration timeout) {
        try {
            return anyBroker()
                    .awaitReply(
                            runtime.identities()
                                    .current(
                                            QueuesGrpc.getDeleteMethod(),
                                            NamedObject.queue(request.getName()),
                                            timeout),
                            request,
                            timeout)
                    .value();
        } catch (CallFailed e) {
            if (e.deletedEarlier(ErrorCode.UNKNOWN_QUEUE)) {
                return DeleteQueueResponse.getDefaultInstance();
            }
            throw e.reason();
        }
    }

    /** An older broker would ignore the config. */
    private void requireFor(Map<String, String> config, Duration timeout) {
        if (!QueueConfig.withoutDefaults(config).isEmpty()) {
            require(Feature.QUEUE_CONFIG, "A queue with a config", timeout);
        }
    }

    public QueueInfo alter(AlterQueueRequest request, Duration timeout) {
        requireFor(request.getConfigMap(), timeout);
        return anyBroker()
                .await(
                        runtime.identities()
                                .current(QueuesGrpc.getAlterMethod(), NamedObject.queue(request.getName()), timeout),
                        request,
                        timeout)
                .getQueue();
    }

    public Stream<QueueInfo> all(Duration timeout) {
        return new Pages<QueueInfo, String>("", after -> {
                    ListQueuesResponse page =
                            list(ListQueuesRequest.newBuilder().setAfter(after).setMax(PAGE), timeout);
                    return new Pages.Page<>(
                            page.getQueuesList(),
                            page.getMore()
                                    ? page.getQueues(page.getQueuesCount() - 1).getName()
                                    : null);
                })
                .stream();
    }

    public Optional<QueueInfo> lookup(String name, Duration timeout) {
        return list(ListQueuesRequest.newBuilder().setName(name), timeout).getQueuesList().stream()
                .filter(queue -> queue.getName().equals(name))
                .findFirst();
    }

    /** @throws GqException UNKNOWN_QUEUE */
    public QueueInfo find(String name, Duration timeout) {
        return runtime.retry(
                PATIENCE,
                e -> e.code() == ErrorCode.UNKNOWN_QUEUE,
                () -> lookup(name, timeout)
                        .orElseThrow(() ->
                                new GqException(ErrorCode.UNKNOWN_QUEUE, "Queue '" + name + "' does not exist.")));
    }

    /** @throws GqException UNSUPPORTED_VERSION unless the cluster is finalized at feature level 3 or above */
    public void requireLevel3(String operation, Duration timeout) {
        require(Feature.STORED_TABLES, operation, timeout);
    }

    public BatchResponse batch(BatchRequest request, Duration timeout) {
        return anyBroker().await(QueuesGrpc.getBatchMethod(), request, timeout);
    }

    /** Fails with UNSUPPORTED_VERSION unless the cluster has the feature. */
    public void require(Feature feature, String operation, Duration timeout) {
        if (list(ListQueuesRequest.newBuilder().setMax(1), timeout).getFeatureLevel() < feature.level()) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    operation + " requires feature level " + feature.level() + ".",
                    false,
                    false,
                    "upgrade all brokers to 0." + feature.level() + ".0 or later, then run gq-admin finalize-upgrade",
                    Duration.ZERO,
                    null);
        }
    }

    private ListQueuesResponse list(ListQueuesRequest.Builder request, Duration timeout) {
        return anyBroker().await(QueuesGrpc.getListMethod(), request.build(), timeout);
    }

    /** Repeats a read, also after transient failures, and returns the first accepted value or the last one within the limit. */
    public <T> T pollUntil(Duration limit, Supplier<T> read, Predicate<T> accepted) {
        LongSupplier clock = runtime.outside().nanoTime();
        long deadline = clock.getAsLong() + limit.toNanos();
        for (long pause = POLL_MIN_NS; ; pause = Math.min(POLL_MAX_NS, 2 * pause)) {
            T value = runtime.retry(
                    Duration.ofNanos(deadline - clock.getAsLong()), e -> e.retriable() || e.outcomeUnknown(), read);
            long remaining = deadline - clock.getAsLong();
            if (accepted.test(value) || remaining <= 0) {
                return value;
            }
            try {
                runtime.outside().pause().forNanos(Math.min(pause, remaining));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new GqException(ErrorCode.TIMEOUT, "Interrupted while waiting.", e);
            }
        }
    }

    private AnyBroker anyBroker() {
        return runtime.metadata().anyBroker();
    }

    /** Cancelling the result gives back what may come. */
    public CompletableFuture<LeaseResponse> lease(BrokerAddress broker, LeaseRequest request, Duration timeout) {
        return LeaderCalls.at(runtime, broker, QueuesGrpc.getLeaseMethod(), request, timeout);
    }

    public CompletableFuture<SettleResponse> settle(BrokerAddress broker, SettleRequest request, Duration timeout) {
        return LeaderCalls.at(runtime, broker, QueuesGrpc.getSettleMethod(), request, timeout);
    }

    /** Of the partitions that the broker leads. */
    public CompletableFuture<QueueDepthResponse> depth(BrokerAddress broker, String queue, Duration timeout) {
        return LeaderCalls.at(
                runtime,
                broker,
                QueuesGrpc.getDepthMethod(),
                QueueDepthRequest.newBuilder().setQueue(queue).build(),
                timeout);
    }

    /** Applies an operator's settlement to a job. Returns false if the job's state does not allow it. */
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
                .one(
                        partition,
                        runtime.identities().pinned(QueuesGrpc.getSettleMethod(), NamedObject.queue(topic)),
                        request)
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
}
