package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.Delivery;
import io.gq.amqp.service.Subscription;
import io.gq.amqp.service.VirtualHost;
import io.gq.core.amqp.Arguments;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.RateLimiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A channel's consumers and its unacknowledged messages. Used in the connection's strand. */
final class Consuming {

    private static final int CONSUMERS_MAX = 2_000;

    /** What a consumer without a prefetch count requests at a time. */
    private static final int REQUEST_MAX = 1_000;

    private static final Duration ACKNOWLEDGEMENT_TIMEOUT = Duration.ofMinutes(30);

    /** A message that cannot be sent for this long returns to its queue, for other consumers. */
    private static final Duration BUFFER_TIMEOUT = Duration.ofMillis(500);

    /** @param consumer null for a message that was fetched */
    record Unacknowledged(
            long tag, Delivery delivery, @Nullable ChannelConsumer consumer, long sentNs) {}

    private final ChannelContext context;
    private final int channel;
    private final Unfinished unfinished;
    private final Runnable deliverSoon;
    private final Map<String, ChannelConsumer> consumers = new LinkedHashMap<>();
    private final NavigableMap<Long, Unacknowledged> unacknowledged = new TreeMap<>();
    private long lastTag;
    private int generatedTags;
    private int prefetch;
    private int channelPrefetch;

    /** The unacknowledged messages that count towards {@link #channelPrefetch}. */
    private int outstanding;

    private int turn;
    private boolean throttled;
    private boolean stopped;

    Consuming(ChannelContext context, int channel, Unfinished unfinished) {
        this.context = context;
        this.channel = channel;
        this.unfinished = unfinished;
        this.deliverSoon = context.strand().coalescing(this::deliver);
    }

    /** Unlike RabbitMQ, this also changes the existing consumers. Celery expects that of every other broker, and would stall. */
    Method qos(AMQImpl.Basic.Qos qos) {
        if (qos.getPrefetchSize() != 0) {
            throw ReplyCode.NOT_IMPLEMENTED.because("prefetch_size!=0 (" + qos.getPrefetchSize() + ")");
        }
        if (qos.getGlobal()) {
            channelPrefetch = qos.getPrefetchCount();
        } else {
            prefetch = qos.getPrefetchCount();
        }
        deliverSoon.run();
        return new AMQImpl.Basic.QosOk();
    }

    CompletableFuture<@Nullable Method> consume(AMQImpl.Basic.Consume consume, String queue) {
        String tag = consume.getConsumerTag().isEmpty()
                ? "amq.ctag-" + channel + "-" + ++generatedTags
                : consume.getConsumerTag();
        boolean replies = queue.equals(VirtualHost.REPLY_TO);
        check(consume, tag, replies);
        ChannelConsumer consumer = new ChannelConsumer(tag, consume.getNoAck(), replies);
        return context.host()
                .consume(queue, consume.getExclusive(), consumer)
                .thenApplyAsync(
                        subscription -> {
                            consumer.subscription = subscription;
                            consumers.put(tag, consumer);
                            if (!consume.getNowait()) {
                                context.writer().send(channel, new AMQImpl.Basic.ConsumeOk(tag));
                            }
                            if (consumer.cancelled) {
                                consumer.cancelled();
                            }
                            deliverSoon.run();
                            return null;
                        },
                        context.strand());
    }

    private void check(AMQImpl.Basic.Consume consume, String tag, boolean replies) {
        if (consumers.containsKey(tag)) {
            throw ReplyCode.NOT_ALLOWED.because("attempt to reuse consumer tag '" + tag + "'");
        }
        if (consumers.size() == CONSUMERS_MAX) {
            throw ReplyCode.NOT_ALLOWED.because("reached maximum (" + CONSUMERS_MAX + ") of consumers per channel");
        }
        if (replies && !consume.getNoAck()) {
            throw ReplyCode.PRECONDITION_FAILED.because("reply consumer cannot acknowledge");
        }
        if (replies && replyAddress().isPresent()) {
            throw ReplyCode.PRECONDITION_FAILED.because("reply consumer already set");
        }
        Map<String, Object> arguments = Objects.requireNonNullElse(consume.getArguments(), Map.of());
        if (arguments.containsKey("x-stream-offset")
                || (arguments.containsKey("x-priority")
                        && !Objects.equals(Arguments.integer(arguments.get("x-priority")), 0L))) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "invalid arg: gq supports neither x-priority nor x-stream-offset for consumers");
        }
    }

    Optional<String> replyAddress() {
        return consumers.values().stream()
                .filter(consumer -> consumer.replies)
                .map(consumer -> consumer.subscription().address())
                .findAny();
    }

    CompletableFuture<@Nullable Method> cancel(AMQImpl.Basic.Cancel cancel) {
        ChannelConsumer consumer = consumers.remove(cancel.getConsumerTag());
        CompletableFuture<Void> ended = consumer == null ? completedFuture(null) : consumer.end();
        return ended.thenComposeAsync(done -> unfinished.none(), context.strand())
                .thenApply(done -> cancel.getNowait() ? null : new AMQImpl.Basic.CancelOk(cancel.getConsumerTag()));
    }

    CompletableFuture<@Nullable Method> get(String queue, boolean noAck) {
        RateLimiter bytes = context.limiter(QuotaKey.CONSUMER_BYTE_RATE);
        CompletableFuture<Void> admitted =
                bytes.debtNanos() == 0 ? completedFuture(null) : context.after(bytes.reserve(0));
        return admitted.thenCompose(done -> context.host().get(queue))
                .thenApplyAsync(
                        found -> {
                            if (found.isEmpty()) {
                                return new AMQImpl.Basic.GetEmpty("");
                            }
                            Delivery delivery = found.get().delivery();
                            Message message = delivery.takeMessage();
                            int remaining = (int)
                                    Math.min(Integer.MAX_VALUE, found.get().remaining());
                            send(
                                    new AMQImpl.Basic.GetOk(
                                            ++lastTag,
                                            delivery.redelivered(),
                                            message.exchange(),
                                            message.routingKey(),
                                            remaining),
                                    message,
                                    delivery,
                                    noAck,
                                    null);
                            return null;
                        },
                        context.strand());
    }

    private void send(
            Method method, Message message, Delivery delivery, boolean noAck, @Nullable ChannelConsumer consumer) {
        CompletableFuture<Boolean> written = context.writer().send(channel, method, message);
        context.limiter(QuotaKey.CONSUMER_BYTE_RATE).charge(message.bytes());
        context.env().metrics().delivered();
        if (noAck) {
            var unused = written.thenAccept(taken ->
                    unfinished.add(delivery.settle(taken ? Delivery.Outcome.ACKNOWLEDGE : Delivery.Outcome.REQUEUE)));
            unfinished.add(written);
            return;
        }
        unacknowledged.put(
                lastTag,
                new Unacknowledged(
                        lastTag, delivery, consumer, context.env().nanoTime().getAsLong()));
        if (consumer != null) {
            consumer.outstanding++;
            outstanding++;
        }
    }

    /** Removes the messages that a client's tag refers to. With {@code multiple}, tag 0 stands for all. */
    List<Unacknowledged> take(long tag, boolean multiple) {
        if (!(multiple && tag == 0) && !unacknowledged.containsKey(tag)) {
            throw ReplyCode.PRECONDITION_FAILED.because("unknown delivery tag " + tag);
        }
        if (!multiple) {
            return List.of(unacknowledged.remove(tag));
        }
        Map<Long, Unacknowledged> covered = tag == 0 ? unacknowledged : unacknowledged.headMap(tag, true);
        List<Unacknowledged> taken = List.copyOf(covered.values());
        covered.clear();
        return taken;
    }

    /** Undoes {@link #take}. */
    void restore(List<Unacknowledged> messages) {
        messages.forEach(message -> unacknowledged.put(message.tag(), message));
    }

    void settle(List<Unacknowledged> messages, Delivery.Outcome outcome) {
        for (Unacknowledged message : messages) {
            unfinished.add(message.delivery().settle(outcome));
            if (message.consumer() != null) {
                message.consumer().outstanding--;
                outstanding--;
            }
        }
        deliverSoon.run();
    }

    void recover(boolean requeue) {
        if (!requeue) {
            throw ReplyCode.NOT_IMPLEMENTED.because("requeue=false");
        }
        settle(take(0, true), Delivery.Outcome.REQUEUE);
    }

    void resume() {
        deliverSoon.run();
    }

    /** @throws AmqpException if the client has held a message for too long */
    void tick(long nowNs) {
        for (ChannelConsumer consumer : consumers.values()) {
            if (!throttled
                    && !consumer.buffer.isEmpty()
                    && nowNs - consumer.progressNs > BUFFER_TIMEOUT.toNanos()
                    && !consumer.replies) {
                consumer.releaseBuffer();
            }
        }
        if (!unacknowledged.isEmpty()
                && nowNs - unacknowledged.firstEntry().getValue().sentNs() > ACKNOWLEDGEMENT_TIMEOUT.toNanos()) {
            throw ReplyCode.PRECONDITION_FAILED.because("delivery acknowledgement on channel " + channel
                    + " timed out. Timeout value used: " + ACKNOWLEDGEMENT_TIMEOUT.toMillis() + " ms");
        }
    }

    /** Sends no further message to a consumer. */
    void stop() {
        stopped = true;
    }

    /** The consumers end first, or they would receive the requeued messages. */
    CompletableFuture<Void> close() {
        CompletableFuture<?>[] ends =
                consumers.values().stream().map(ChannelConsumer::end).toArray(CompletableFuture[]::new);
        consumers.clear();
        return CompletableFuture.allOf(ends)
                .thenRunAsync(() -> settle(take(0, true), Delivery.Outcome.REQUEUE), context.strand());
    }

    /** Sends one message per consumer in turn, so that they share the channel's prefetch count and the socket. */
    private void deliver() {
        List<ChannelConsumer> all = List.copyOf(consumers.values());
        for (int idle = 0; idle < all.size() && maySend(); ) {
            turn = (turn + 1) % all.size();
            idle = all.get(turn).sendNext() ? 0 : idle + 1;
        }
        for (ChannelConsumer consumer : all) {
            consumer.subscription().request(maySend() && consumer.buffer.isEmpty() ? consumer.window() : 0);
        }
    }

    private boolean maySend() {
        RateLimiter bytes = context.limiter(QuotaKey.CONSUMER_BYTE_RATE);
        if (!throttled && bytes.debtNanos() > 0) {
            throttled = true;
            var unused = context.after(bytes.reserve(0)).thenRun(() -> {
                throttled = false;
                deliverSoon.run();
            });
        }
        return !stopped && !throttled && context.writer().acceptsDeliveries();
    }

    /** One consumer, with the messages that it has leased and that the client cannot take yet. */
    final class ChannelConsumer implements Subscription.Receiver {
        private final String tag;
        private final boolean noAck;
        private final boolean replies;
        private final Deque<Delivery> buffer = new ArrayDeque<>();
        private @Nullable Subscription subscription;
        private int outstanding;
        private long progressNs;
        private boolean cancelled;

        private ChannelConsumer(String tag, boolean noAck, boolean replies) {
            this.tag = tag;
            this.noAck = noAck;
            this.replies = replies;
        }

        private Subscription subscription() {
            return Objects.requireNonNull(subscription);
        }

        private int window() {
            int own = noAck || prefetch == 0 ? REQUEST_MAX : prefetch - outstanding;
            int shared = noAck || channelPrefetch == 0 ? REQUEST_MAX : channelPrefetch - Consuming.this.outstanding;
            return Math.max(0, Math.min(REQUEST_MAX, Math.min(own, shared)));
        }

        private boolean sendNext() {
            if (buffer.isEmpty() || window() == 0) {
                return false;
            }
            Delivery delivery = buffer.remove();
            Message message = delivery.takeMessage();
            send(
                    new AMQImpl.Basic.Deliver(
                            tag, ++lastTag, delivery.redelivered(), message.exchange(), message.routingKey()),
                    message,
                    delivery,
                    noAck,
                    this);
            progressNs = context.env().nanoTime().getAsLong();
            return true;
        }

        @Override
        public void deliver(List<Delivery> deliveries) {
            progressNs = context.env().nanoTime().getAsLong();
            buffer.addAll(deliveries);
            deliverSoon.run();
        }

        @Override
        public void cancelled() {
            cancelled = true;
            releaseBuffer();
            if (consumers.remove(tag, this) && context.notifiesCancel() && !stopped) {
                context.writer().send(channel, new AMQImpl.Basic.Cancel(tag, true));
            }
        }

        private CompletableFuture<Void> end() {
            CompletableFuture<Void> ended = subscription().cancel();
            releaseBuffer();
            return ended;
        }

        private void releaseBuffer() {
            buffer.forEach(delivery -> unfinished.add(delivery.settle(Delivery.Outcome.RELEASE)));
            buffer.clear();
        }
    }
}
