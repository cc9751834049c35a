package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the queues that this broker leads or has in its memory, to the connections of all brokers. Thread-safe. */
final class QueueHost {

    private final AmqpContext context;
    private final DeadLetterExchange deadLetters;
    private final Function<QueueRef, CompletableFuture<?>> deletions;
    private final Runnable onUse;
    private final QueueMemory memory = new QueueMemory();
    private final Map<Long, HostedQueue> queues = new ConcurrentHashMap<>();
    private final Set<HostLink> links = new CopyOnWriteArraySet<>();
    private volatile boolean draining;

    /** @param onUse starts the calls of {@link #tick} and {@link #review} */
    QueueHost(
            AmqpContext context,
            DeadLetterExchange deadLetters,
            Function<QueueRef, CompletableFuture<?>> deletions,
            Runnable onUse) {
        this.context = context;
        this.deadLetters = deadLetters;
        this.deletions = deletions;
        this.onUse = onUse;
    }

    long memoryBytes() {
        return memory.used();
    }

    /** @throws BrokerException SHUTTING_DOWN */
    HostLink accept(NodeId from, Consumer<AmqpResponse> out, Consumer<BrokerException> abort) {
        onUse.run();
        HostLink link = new HostLink(from, out, abort);
        links.add(link);
        if (draining && !from.equals(context.self())) {
            links.remove(link);
            throw stopping();
        }
        return link;
    }

    /** The requests of one link must be passed in order, and those for one queue then run in that order. */
    void handle(HostLink link, AmqpRequest request) {
        if (request.hasAwaitVersion()) {
            link.respond(
                    request.getId(),
                    context.images().await(request.getAwaitVersion()).thenApply(image -> AmqpResponse.newBuilder()));
            return;
        }
        HostedQueue hosted = queues.get(request.getQueueId());
        if (hosted == null && !request.hasCredit() && !request.hasUnsubscribe()) {
            QueueRef queue = context.queue(request.getQueue())
                    .filter(found -> found.id() == request.getQueueId())
                    .orElse(null);
            if (queue == null) {
                link.send(HostLink.failure(request.getId(), QueueClient.gone(request.getQueue())));
                return;
            }
            hosted = host(queue);
        }
        if (hosted != null) {
            hosted.handle(link, request);
        }
    }

    HostedQueue host(QueueRef queue) {
        return queues.computeIfAbsent(
                queue.id(),
                id -> new HostedQueue(
                        context,
                        queue,
                        strand -> queue instanceof QueueRef.Replicated replicated
                                ? new ReplicatedStore(context, strand, replicated)
                                : new MemoryStore(context, queue, memory, deadLetters),
                        () -> queue instanceof QueueRef.Replies
                                ? completedFuture(remove(queue, QueueClient.gone(queue.name())))
                                : deletions.apply(queue)));
    }

    private boolean remove(QueueRef queue, BrokerException cause) {
        HostedQueue removed = queues.remove(queue.id());
        if (removed != null) {
            removed.close(cause);
        }
        return removed != null;
    }

    /** @param cause null if the other side has ended it */
    void close(HostLink link, @Nullable BrokerException cause) {
        if (links.remove(link)) {
            link.close(cause);
            queues.values().forEach(queue -> queue.linkClosed(link));
        }
    }

    /** Ends the queues that were deleted, or that another broker leads now. */
    void review() {
        for (HostedQueue hosted : queues.values()) {
            QueueRef queue = hosted.queue();
            if (!(queue instanceof QueueRef.Replies) && !context.exists(queue)) {
                remove(queue, QueueClient.gone(queue.name()));
            } else if (queue instanceof QueueRef.Replicated replicated
                    && !context.queues().serves(replicated.placed().queue())) {
                remove(queue, hosted.notLeader());
            }
        }
    }

    void tick() {
        long nowNs = context.nowNs();
        queues.values().forEach(queue -> queue.tickIfDue(nowNs));
        for (HostLink link : links) {
            if (!link.from().equals(context.self()) && !context.heardLately().test(link.from())) {
                close(
                        link,
                        new BrokerException(
                                ErrorCode.BROKER_UNAVAILABLE,
                                "Broker " + context.self() + " has not heard from the link's broker."));
            }
        }
    }

    /** Ends the links of the other brokers, which would keep the gRPC server from stopping. */
    void drain() {
        draining = true;
        links.stream()
                .filter(link -> !link.from().equals(context.self()))
                .toList()
                .forEach(link -> close(link, stopping()));
    }

    private static BrokerException stopping() {
        return new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is shutting down.");
    }
}
