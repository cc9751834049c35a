package io.gq.amqp.net;

import com.rabbitmq.client.impl.AMQImpl;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.MessageProperties;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.QueueFullException;
import io.gq.amqp.service.VirtualHost;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Publishes a channel's messages, and confirms or returns them. Used in the connection's strand. */
final class Publishing {

    /** A message that has passed the channel's checks. */
    record Prepared(Message message, boolean mandatory, long heapBytes) {}

    private final ChannelContext context;
    private final int channel;
    private final Unfinished unfinished;
    private final Supplier<Optional<String>> replyAddress;
    private final Consumer<AmqpException> failChannel;
    private final Runnable confirmSoon;
    private final NavigableSet<Long> unconfirmed = new TreeSet<>();
    private final List<Long> stored = new ArrayList<>();
    private boolean confirms;
    private boolean transactional;
    private long lastNumber;

    Publishing(
            ChannelContext context,
            int channel,
            Unfinished unfinished,
            Supplier<Optional<String>> replyAddress,
            Consumer<AmqpException> failChannel) {
        this.context = context;
        this.channel = channel;
        this.unfinished = unfinished;
        this.replyAddress = replyAddress;
        this.failChannel = failChannel;
        this.confirmSoon = context.strand().coalescing(this::confirm);
    }

    boolean confirms() {
        return confirms;
    }

    void startConfirms() {
        confirms = true;
    }

    void startTransactions() {
        transactional = true;
    }

    Prepared prepare(AMQImpl.Basic.Publish publish, Command.Content content, long heapBytes) {
        if (publish.getImmediate()) {
            throw ReplyCode.NOT_IMPLEMENTED.because("immediate=true");
        }
        MessageProperties properties = content.properties();
        String userId = properties.userId();
        if (userId != null && !context.isUser().test(userId)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "user_id property set to '" + userId + "' but another user is authenticated");
        }
        if (VirtualHost.REPLY_TO.equals(properties.replyTo())) {
            properties = properties.withReplyTo(replyAddress
                    .get()
                    .orElseThrow(() -> ReplyCode.PRECONDITION_FAILED.because("fast reply consumer does not exist")));
        }
        return new Prepared(
                Message.published(publish.getExchange(), publish.getRoutingKey(), properties, content.body()),
                publish.getMandatory(),
                heapBytes);
    }

    void publish(Prepared prepared) {
        Message message = prepared.message();
        CompletableFuture<Void> committed = context.host().publish(message);
        long number = confirms ? ++lastNumber : 0;
        if (committed == null) {
            context.env().metrics().published(AmqpMetrics.Publish.UNROUTABLE);
            if (prepared.mandatory()) {
                var unused = context.writer()
                        .send(
                                channel,
                                new AMQImpl.Basic.Return(
                                        ReplyCode.NO_ROUTE.number(),
                                        ReplyCode.NO_ROUTE.name(),
                                        message.exchange(),
                                        message.routingKey()),
                                message);
            }
            succeeded(number);
            return;
        }
        if (number > 0) {
            unconfirmed.add(number);
        }
        long bytes = prepared.heapBytes();
        context.intake().charge(bytes);
        unfinished.begin();
        context.strand().whenDone(committed, (done, failure) -> {
            context.intake().release(bytes);
            unconfirmed.remove(number);
            context.env()
                    .metrics()
                    .published(failure == null ? AmqpMetrics.Publish.STORED : AmqpMetrics.Publish.FAILED);
            if (failure == null) {
                succeeded(number);
            } else {
                failed(number, AmqpException.of(failure));
            }
            unfinished.end();
        });
    }

    private void succeeded(long number) {
        if (number > 0) {
            if (stored.isEmpty()) {
                unfinished.begin(); // so that no response overtakes the confirm
            }
            stored.add(number);
            confirmSoon.run();
        }
    }

    /** Without confirms, closing the channel is the only way to tell. A queue at its length limit drops silently, as in RabbitMQ. */
    private void failed(long number, AmqpException cause) {
        if (number > 0) {
            context.writer().send(channel, new AMQImpl.Basic.Nack(number, false, false));
        } else if (!(cause.getCause() instanceof QueueFullException) || transactional) {
            failChannel.accept(cause);
        }
    }

    /** One frame confirms everything before the oldest message that is still on its way. */
    private void confirm() {
        long oldest = unconfirmed.isEmpty() ? Long.MAX_VALUE : unconfirmed.first();
        long upTo = 0;
        int covered = 0;
        for (long number : stored) {
            if (number < oldest) {
                upTo = Math.max(upTo, number);
                covered++;
            } else {
                context.writer().send(channel, new AMQImpl.Basic.Ack(number, false));
            }
        }
        if (covered > 0) {
            context.writer().send(channel, new AMQImpl.Basic.Ack(upTo, covered > 1));
        }
        stored.clear();
        unfinished.end();
    }
}
