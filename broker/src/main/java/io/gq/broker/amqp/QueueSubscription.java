package io.gq.broker.amqp;

import io.gq.amqp.service.Delivery;
import io.gq.amqp.service.Strand;
import io.gq.amqp.service.Subscription;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import io.gq.proto.v1.AmqpSettlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A consumer on its connection's broker. If the queue's leader changes or the link breaks, it releases what it may not have received, and
 * subscribes again. The client notices nothing, and its delivery tags stay valid. Used in the connection's strand.
 */
final class QueueSubscription implements Subscription {

    /** How many bytes may be on their way to it. */
    private static final int WINDOW_BYTES = 256 << 10;

    private final AmqpContext context;
    private final QueueClient client;
    private final Strand strand;
    private final QueueRef queue;
    private final AmqpRequest.Subscribe template;
    private final Subscription.Receiver receiver;
    private final Function<AmqpMessage, Delivery> hold;
    private final CompletableFuture<Subscription> confirmed = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final List<CompletableFuture<Void>> releases = new ArrayList<>();

    private @Nullable Attachment attachment;
    private long detachedNs;
    private int requested;
    private boolean cancelling;

    /** The subscription at one host, over one link. */
    private final class Attachment {
        final Link link;
        final long call = context.newId();
        long id;
        long lastToken;
        long messages;
        long bytes;
        AmqpRequest.Credit credit = AmqpRequest.Credit.getDefaultInstance();

        Attachment(Link link) {
            this.link = link;
        }
    }

    QueueSubscription(
            AmqpContext context,
            QueueClient client,
            Strand strand,
            QueueRef queue,
            AmqpRequest.Subscribe template,
            Subscription.Receiver receiver,
            Function<AmqpMessage, Delivery> hold) {
        this.context = context;
        this.client = client;
        this.strand = strand;
        this.queue = queue;
        this.template = template;
        this.receiver = receiver;
        this.hold = hold;
    }

    /** Fails with CONFLICT if the queue is in exclusive use. */
    CompletableFuture<Subscription> start() {
        detachedNs = context.nowNs();
        attach();
        return confirmed;
    }

    QueueRef queue() {
        return queue;
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    private void attach() {
        if (cancelling) {
            end();
            return;
        }
        try {
            Attachment next = new Attachment(client.linkTo(queue));
            attachment = next;
            next.id = next.link.open(
                    QueueClient.request(queue).setSubscribe(template.toBuilder().setCall(next.call)),
                    response -> strand.execute(() -> received(next, response)));
            sendCredit();
        } catch (BrokerException e) {
            failed(e);
        }
    }

    private void received(Attachment from, AmqpResponse response) {
        if (!from.equals(attachment)) {
            return; // it was overtaken by the failure of its link, and has been disclaimed
        }
        if (!response.getContinues()) {
            detached(from, response);
            return;
        }
        detachedNs = context.nowNs();
        confirmed.complete(this);
        List<Delivery> deliveries = new ArrayList<>(response.getDeliveriesCount());
        for (AmqpMessage message : response.getDeliveriesList()) {
            from.lastToken = Math.max(from.lastToken, message.getToken());
            from.bytes += message.getSerializedSize();
            deliveries.add(hold.apply(message));
        }
        from.messages += deliveries.size();
        requested = Math.max(0, requested - deliveries.size());
        if (cancelling) {
            deliveries.forEach(delivery -> releases.add(delivery.settle(Delivery.Outcome.RELEASE)));
        } else {
            receiver.deliver(deliveries);
        }
    }

    private void detached(Attachment from, AmqpResponse last) {
        attachment = null;
        if (!last.hasError()) {
            end();
            return;
        }
        BrokerException cause = ErrorMapping.fromProto(last.getError());
        if (!(queue instanceof QueueRef.Replicated)
                || from.credit.equals(AmqpRequest.Credit.getDefaultInstance())
                || cause.code() == ErrorCode.CONFLICT) {
            failed(cause);
            return;
        }
        detachedNs = context.nowNs();
        AmqpSettlement.Builder unreceived = AmqpSettlement.newBuilder()
                .setKind(AmqpSettlement.Kind.KIND_UNRECEIVED)
                .setToken(from.call)
                .setFromOffset(from.lastToken)
                .setToOffset(from.lastToken + 1);
        // Before it subscribes again, so that those messages keep their place. If it fails, their leases expire.
        strand.whenDone(
                client.call(
                        queue,
                        QueueClient.request(queue)
                                .setSettle(AmqpRequest.Settle.newBuilder().addSettlements(unreceived))),
                (done, failure) -> failed(cause));
    }

    /** A consumer outlasts any outage. A conflict may be with its own earlier subscription, which the host has yet to end. */
    private void failed(BrokerException cause) {
        boolean repeats = confirmed.isDone()
                ? client.isTransient(queue, cause)
                        || (cause.code() == ErrorCode.CONFLICT && !client.isOverdue(detachedNs))
                : client.isTransient(queue, cause) && !client.isOverdue(detachedNs);
        if (repeats && !cancelling) {
            client.afterPause(detachedNs, () -> strand.execute(this::attach));
            return;
        }
        if (!confirmed.completeExceptionally(cause) && !cancelling) {
            receiver.cancelled();
        }
        end();
    }

    private void end() {
        strand.whenDone(
                CompletableFuture.allOf(releases.toArray(CompletableFuture[]::new)),
                (done, failure) -> ended.complete(null));
    }

    @Override
    public String address() {
        return queue.name();
    }

    @Override
    public void request(int messages) {
        requested = messages;
        sendCredit();
    }

    private void sendCredit() {
        Attachment to = attachment;
        if (to == null || cancelling || (requested == 0 && to.credit.getMessages() <= to.messages)) {
            return;
        }
        if (to.credit.getMessages() != to.messages + requested || to.credit.getBytes() - to.bytes < WINDOW_BYTES / 2) {
            to.credit = AmqpRequest.Credit.newBuilder()
                    .setMessages(to.messages + requested)
                    .setBytes(to.bytes + WINDOW_BYTES)
                    .build();
            to.link.send(QueueClient.request(queue).setId(to.id).setCredit(to.credit));
        }
    }

    @Override
    public CompletableFuture<Void> cancel() {
        if (!cancelling && attachment != null) {
            attachment.link.send(QueueClient.request(queue).setId(attachment.id).setUnsubscribe(true));
        }
        cancelling = true;
        return ended;
    }

    /** Cancels it on the broker's initiative. */
    void revoke() {
        if (!cancelling) {
            var unused = cancel();
            receiver.cancelled();
        }
    }
}
