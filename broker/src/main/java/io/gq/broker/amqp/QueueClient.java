package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reaches the brokers that host queues, and repeats requests across elections. Thread-safe. */
final class QueueClient {

    /** How long a client's request waits for a queue that is unavailable. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PATIENCE_WHEN_STOPPING = Duration.ofSeconds(2);
    private static final Duration PAUSE_MIN = Duration.ofMillis(10);
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);

    /** A pause is this fraction of the time that has passed, which bounds what it adds to an outage. */
    private static final int PAUSES_PER_WAIT = 10;

    private final AmqpContext context;
    private final BiFunction<NodeId, Link, Link.Transport> transports;
    private final Map<NodeId, Link> links = new ConcurrentHashMap<>();

    QueueClient(AmqpContext context, BiFunction<NodeId, Link, Link.Transport> transports) {
        this.context = context;
        this.transports = transports;
    }

    static AmqpRequest.Builder request(QueueRef queue) {
        return AmqpRequest.newBuilder().setQueue(queue.name()).setQueueId(queue.id());
    }

    /** @throws BrokerException UNKNOWN_QUEUE, or a retriable code */
    Link linkTo(QueueRef queue) {
        if (!context.exists(queue)) {
            throw gone(queue.name());
        }
        return linkTo(context.hostOf(queue)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE, "Queue '" + queue.name() + "' has no leader.")));
    }

    /** @throws BrokerException BROKER_UNAVAILABLE */
    Link linkTo(NodeId node) {
        if (!isReachable(node)) {
            throw new BrokerException(ErrorCode.BROKER_UNAVAILABLE, "Broker " + node + " is unreachable.");
        }
        Link link = links.get(node);
        return link != null && !link.hasFailed()
                ? link
                : links.compute(
                        node,
                        (same, present) -> present != null && !present.hasFailed()
                                ? present
                                : new Link(created -> transports.apply(node, created)));
    }

    private boolean isReachable(NodeId node) {
        return node.equals(context.self()) || context.heardLately().test(node);
    }

    /** A paused broker keeps its connections, so its silence has to end the requests that wait for it. */
    void failSilentLinks() {
        links.forEach((node, link) -> {
            if (!link.hasFailed() && !isReachable(node)) {
                link.fail(
                        new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "Broker " + node + " has stopped responding."));
            }
        });
    }

    static BrokerException gone(String queue) {
        return new BrokerException(ErrorCode.UNKNOWN_QUEUE, "no queue '" + queue + "'");
    }

    /** Sends a request once. */
    CompletableFuture<AmqpResponse> attempt(QueueRef queue, AmqpRequest.Builder request) {
        try {
            return linkTo(queue).call(request);
        } catch (BrokerException e) {
            return failedFuture(e);
        }
    }

    /** Sends a request that is safe to repeat. */
    CompletableFuture<AmqpResponse> call(QueueRef queue, AmqpRequest.Builder request) {
        return retrying(() -> attempt(queue, request), failure -> isTransient(queue, failure));
    }

    <T> CompletableFuture<T> retrying(Supplier<CompletableFuture<T>> attempt, Predicate<BrokerException> repeats) {
        CompletableFuture<T> result = new CompletableFuture<>();
        retry(attempt, repeats, context.nowNs(), result);
        return result;
    }

    private <T> void retry(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<BrokerException> repeats,
            long sinceNs,
            CompletableFuture<T> result) {
        Completions.whenDone(completedFuture(attempt).thenCompose(Supplier::get), (value, failure) -> {
            BrokerException cause = failure == null ? null : ErrorMapping.toBrokerException(failure);
            if (cause == null) {
                result.complete(value);
            } else if (repeats.test(cause) && !isOverdue(sinceNs)) {
                afterPause(sinceNs, () -> retry(attempt, repeats, sinceNs, result));
            } else {
                result.completeExceptionally(cause);
            }
        });
    }

    /** A host that does not know a queue may only lag behind, or be ahead of this broker, which then soon agrees. */
    boolean isTransient(QueueRef queue, BrokerException failure) {
        return switch (failure.code().kind()) {
            case RETRIABLE, UNKNOWN_OUTCOME -> true;
            case NOT_FOUND -> !(queue instanceof QueueRef.Replies) && context.exists(queue);
            case FATAL -> false;
        };
    }

    boolean isOverdue(long sinceNs) {
        return context.nowNs() - sinceNs
                > (context.stopping().getAsBoolean() ? PATIENCE_WHEN_STOPPING : PATIENCE).toNanos();
    }

    /** @param sinceNs when the first attempt began */
    void afterPause(long sinceNs, Runnable task) {
        long pauseNs = Math.max(
                PAUSE_MIN.toNanos(), Math.min(PAUSE_MAX.toNanos(), (context.nowNs() - sinceNs) / PAUSES_PER_WAIT));
        context.scheduler()
                .after(Duration.ofNanos(pauseNs), () -> context.rounds().execute(task));
    }
}
