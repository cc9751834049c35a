package io.gq.broker.amqp;

import io.gq.amqp.model.Message;
import io.gq.amqp.service.Delivery;
import io.gq.amqp.service.Strand;
import io.gq.core.amqp.QueueRules;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpSettlement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The messages that one connection holds of one queue. It renews their leases, and sends their settlements. Used in its strand. */
final class HeldMessages {

    /** The most that a leader accepts for a requeue. */
    private static final int RANGE_MAX = 500;

    private static final int RENEWALS_PER_LEASE = 4;

    private final AmqpContext context;
    private final QueueClient client;
    private final Strand strand;
    private final QueueRef queue;
    private final Runnable sendSoon;
    private final Set<Held> held = new LinkedHashSet<>();
    private final List<AmqpSettlement.Builder> unsent = new ArrayList<>();
    private CompletableFuture<Void> sent = new CompletableFuture<>();
    private boolean urgent;
    private int deferredRequests;

    HeldMessages(AmqpContext context, QueueClient client, Strand strand, QueueRef queue) {
        this.context = context;
        this.client = client;
        this.strand = strand;
        this.queue = queue;
        this.sendSoon = strand.coalescing(this::send);
    }

    Delivery hold(AmqpMessage message) {
        Held delivery = new Held(message, context.nowNs());
        held.add(delivery);
        return delivery;
    }

    boolean isEmpty() {
        return held.isEmpty() && unsent.isEmpty() && deferredRequests == 0;
    }

    /** An in-memory queue needs no renewals, because it takes its messages back when the link ends. */
    void renew(long nowNs) {
        if (queue instanceof QueueRef.Replicated replicated) {
            long intervalNs = Math.min(
                            QueueRules.LEASE.toNanos(),
                            replicated.placed().queue().policy().lease().toNanos())
                    / RENEWALS_PER_LEASE;
            for (Held delivery : held) {
                if (nowNs - delivery.renewedNs >= intervalNs) {
                    delivery.renewedNs = nowNs;
                    add(AmqpSettlement.Kind.KIND_RENEW, delivery);
                }
            }
        }
    }

    void expedite() {
        if (!unsent.isEmpty() || deferredRequests > 0) {
            urgent = true;
            sendSoon.run();
        }
    }

    private void add(AmqpSettlement.Kind kind, Held delivery) {
        AmqpSettlement.Builder last = unsent.isEmpty() ? null : unsent.get(unsent.size() - 1);
        if (last != null
                && last.getKind() == kind
                && last.getToken() == delivery.token
                && last.getToOffset() == delivery.offset
                && last.getToOffset() - last.getFromOffset() < RANGE_MAX) {
            last.setToOffset(delivery.offset + 1);
        } else {
            unsent.add(AmqpSettlement.newBuilder()
                    .setKind(kind)
                    .setFromOffset(delivery.offset)
                    .setToOffset(delivery.offset + 1)
                    .setToken(delivery.token));
        }
        urgent |= kind != AmqpSettlement.Kind.KIND_ACKNOWLEDGE;
        sendSoon.run();
    }

    /** Nobody waits for an acknowledgement, so it may share the entry of the next publish. */
    private void send() {
        AmqpRequest.Settle.Builder settle = AmqpRequest.Settle.newBuilder().setDeferrable(!urgent);
        unsent.forEach(settle::addSettlements);
        CompletableFuture<Void> done = sent;
        int deferred = urgent ? 0 : 1;
        unsent.clear();
        sent = new CompletableFuture<>();
        urgent = false;
        deferredRequests += deferred;
        strand.whenDone(client.call(queue, QueueClient.request(queue).setSettle(settle)), (response, failure) -> {
            deferredRequests -= deferred;
            done.complete(null);
        });
    }

    private final class Held implements Delivery {
        private final long offset;
        private final long token;
        private final boolean redelivered;
        private @Nullable AmqpMessage message;
        private long renewedNs;

        Held(AmqpMessage message, long nowNs) {
            this.offset = message.getOffset();
            this.token = message.getToken();
            this.redelivered = message.getRedelivered();
            this.message = message;
            this.renewedNs = nowNs;
        }

        @Override
        public Message takeMessage() {
            Message taken = MessageRecords.message(Objects.requireNonNull(message));
            message = null;
            return taken;
        }

        @Override
        public boolean redelivered() {
            return redelivered;
        }

        @Override
        public CompletableFuture<Void> settle(Delivery.Outcome outcome) {
            held.remove(this);
            add(
                    switch (outcome) {
                        case ACKNOWLEDGE -> AmqpSettlement.Kind.KIND_ACKNOWLEDGE;
                        case REQUEUE -> AmqpSettlement.Kind.KIND_REQUEUE;
                        case REJECT -> AmqpSettlement.Kind.KIND_REJECT;
                        case RELEASE -> AmqpSettlement.Kind.KIND_RELEASE;
                    },
                    this);
            return sent;
        }
    }
}
