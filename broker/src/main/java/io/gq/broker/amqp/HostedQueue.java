package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.amqp.service.Strand;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one queue on its host, and applies the rules that concern all of its consumers: exclusive and single active consumers, automatic
 * deletion and expiry. Thread-safe: its state belongs to its strand.
 */
final class HostedQueue {

    private static final Logger LOG = LoggerFactory.getLogger(HostedQueue.class);
    private static final long TICK_MAX_NS = Duration.ofHours(1).toNanos();
    private static final long DELETION_RETRY_NS = Duration.ofSeconds(1).toNanos();

    private record Key(HostLink link, long id) {}

    private final AmqpContext context;
    private final QueueRef queue;
    private final Strand strand;
    private final QueueStore store;
    private final Supplier<CompletableFuture<?>> delete;

    /** In the order in which they subscribed, so the first is the single active one. */
    private final Map<Key, HostedConsumer> consumers = new LinkedHashMap<>();

    private long usedNs;
    private boolean abandoned;
    private @Nullable CompletableFuture<?> deletion;
    private @Nullable BrokerException closed;
    private volatile long dueNs;

    /** @param delete removes the queue from the cluster */
    HostedQueue(
            AmqpContext context,
            QueueRef queue,
            Function<Strand, QueueStore> stores,
            Supplier<CompletableFuture<?>> delete) {
        this.context = context;
        this.queue = queue;
        this.strand = new Strand(
                context.rounds(),
                failure -> LOG.error("an AMQP queue failed unexpectedly queue={}", queue.name(), failure));
        this.store = stores.apply(strand);
        this.delete = delete;
        this.usedNs = context.nowNs();
        this.dueNs = usedNs;
    }

    QueueRef queue() {
        return queue;
    }

    void handle(HostLink link, AmqpRequest request) {
        strand.execute(() -> {
            try {
                dispatch(link, request);
            } catch (RuntimeException e) {
                link.send(HostLink.failure(request.getId(), e));
            }
            if (!(queue instanceof QueueRef.Replicated)) {
                tick(); // another message may be at the head now
            }
        });
    }

    private void dispatch(HostLink link, AmqpRequest request) {
        Key key = new Key(link, request.getId());
        switch (request.getOperationCase()) {
            case CREDIT ->
                Optional.ofNullable(consumers.get(key)).ifPresent(consumer -> consumer.credit(request.getCredit()));
            case UNSUBSCRIBE -> Optional.ofNullable(consumers.get(key)).ifPresent(HostedConsumer::finish);
            case SUBSCRIBE -> subscribe(key, request.getSubscribe());
            default -> link.respond(request.getId(), call(link, request));
        }
    }

    private CompletableFuture<AmqpResponse.Builder> call(HostLink link, AmqpRequest request) {
        checkOpen(link);
        AmqpResponse.Builder response = AmqpResponse.newBuilder();
        if (request.hasGet() || request.getCount()) {
            usedNs = context.nowNs();
        }
        return switch (request.getOperationCase()) {
            case APPEND ->
                store.append(request.getAppend())
                        .thenApply(room -> room.isPresent() ? response.setRoom(room.getAsLong()) : response);
            case GET ->
                store.take(link, request.getGet())
                        .thenApplyAsync(
                                messages -> response.addAllDeliveries(messages)
                                        .setMessages(messages.isEmpty() ? 0 : readyOrZero()),
                                strand);
            case SETTLE -> store.settle(request.getSettle()).thenApply(done -> response);
            case PURGE -> store.purge().thenApply(response::setMessages);
            case COUNT ->
                completedFuture(response.setMessages(store.ready())
                        .setDelayed(store.delayed())
                        .setConsumers(consumers.size()));
            default ->
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "Broker " + context.self() + " does not know the request; upgrade it.");
        };
    }

    /** A message that is leased must reach its client even if the leadership has just ended. */
    private long readyOrZero() {
        try {
            return store.ready();
        } catch (BrokerException e) {
            return 0;
        }
    }

    private void checkOpen(HostLink link) {
        if (closed != null) {
            throw closed;
        }
        if (abandoned || link.isClosed()) {
            throw QueueClient.gone(queue.name());
        }
        // Before the queue has opened, it would not receive what is appended.
        if (queue instanceof QueueRef.Replicated replicated
                && !context.queues().serves(replicated.placed().queue())) {
            throw notLeader();
        }
    }

    BrokerException notLeader() {
        return new BrokerException(
                ErrorCode.NOT_LEADER, "Broker " + context.self() + " does not lead queue '" + queue.name() + "'.");
    }

    private void subscribe(Key key, AmqpRequest.Subscribe subscribe) {
        checkOpen(key.link());
        if (!consumers.isEmpty() && (subscribe.getExclusive() || first().exclusive)) {
            throw new BrokerException(ErrorCode.CONFLICT, "Queue '" + queue.name() + "' is in exclusive use.");
        }
        HostedConsumer consumer = new HostedConsumer(key, subscribe.getExclusive());
        consumer.feed = store.feed(key.link(), subscribe, consumer);
        consumers.put(key, consumer);
        consumer.send(List.of());
    }

    private HostedConsumer first() {
        return consumers.values().iterator().next();
    }

    void linkClosed(HostLink link) {
        strand.execute(() -> {
            consumers.values().stream()
                    .filter(consumer -> consumer.key.link().equals(link))
                    .toList()
                    .forEach(HostedConsumer::finish);
            store.closed(link);
            tick();
        });
    }

    void tickIfDue(long nowNs) {
        if (nowNs - dueNs >= 0) {
            dueNs = nowNs + DELETION_RETRY_NS;
            strand.execute(this::tick);
        }
    }

    private void tick() {
        if (closed != null) {
            return;
        }
        long nowNs = context.nowNs();
        long waitNs = Math.min(TICK_MAX_NS, store.tick());
        OptionalLong expiresMs = queue.rules().expiresMs();
        if (expiresMs.isPresent() && consumers.isEmpty()) {
            store.sinceLastWorker()
                    .map(idle -> nowNs - idle.toNanos())
                    .filter(workedNs -> workedNs - usedNs > 0)
                    .ifPresent(workedNs -> usedNs = workedNs);
            long leftNs = usedNs + TimeUnit.MILLISECONDS.toNanos(expiresMs.getAsLong()) - nowNs;
            abandoned |= leftNs <= 0;
            waitNs = Math.min(waitNs, leftNs);
        }
        if (abandoned) {
            var unused = abandon();
        }
        dueNs = nowNs + (abandoned ? DELETION_RETRY_NS : waitNs);
    }

    /** Deletes the queue, and keeps trying if that fails. The result is that of the first attempt. */
    CompletableFuture<?> delete() {
        return completedFuture(null).thenComposeAsync(started -> abandon(), strand);
    }

    private CompletableFuture<?> abandon() {
        if (deletion == null || deletion.isCompletedExceptionally()) {
            deletion = completedFuture(delete).thenCompose(Supplier::get);
        }
        abandoned = true;
        dueNs = context.nowNs() + DELETION_RETRY_NS;
        return deletion;
    }

    /** Ends the consumers with the cause. */
    void close(BrokerException cause) {
        strand.execute(() -> {
            closed = cause;
            List.copyOf(consumers.values()).forEach(HostedConsumer::finish);
            store.close();
        });
    }

    private final class HostedConsumer implements QueueStore.Sink {
        final Key key;
        final boolean exclusive;
        QueueStore.@Nullable Feed feed;
        AmqpRequest.Credit credit = AmqpRequest.Credit.getDefaultInstance();

        HostedConsumer(Key key, boolean exclusive) {
            this.key = key;
            this.exclusive = exclusive;
        }

        void credit(AmqpRequest.Credit totals) {
            credit = totals;
            if (!queue.rules().singleActiveConsumer() || equals(first())) {
                Objects.requireNonNull(feed).credit(totals);
            }
        }

        void finish() {
            Objects.requireNonNull(feed).finish();
        }

        @Override
        public void send(List<AmqpMessage> messages) {
            key.link()
                    .send(AmqpResponse.newBuilder()
                            .setId(key.id())
                            .setContinues(true)
                            .addAllDeliveries(messages)
                            .build());
        }

        @Override
        public void ended(@Nullable BrokerException cause) {
            consumers.remove(key);
            usedNs = context.nowNs();
            BrokerException reason = closed != null ? closed : cause;
            CompletableFuture<?> done = completedFuture(null);
            if (closed == null && !consumers.isEmpty()) {
                first().credit(first().credit);
            } else if (closed == null && deletesItself()) {
                done = abandon();
            }
            key.link().respond(key.id(), done.handle((deleted, failure) -> {
                if (reason != null) {
                    throw reason;
                }
                return AmqpResponse.newBuilder();
            }));
        }

        private boolean deletesItself() {
            return queue instanceof QueueRef.Replies
                    || (queue instanceof QueueRef.InMemory memory
                            && memory.stored().getAutoDelete());
        }
    }
}
