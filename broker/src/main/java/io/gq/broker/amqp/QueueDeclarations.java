package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.model.Tables;
import io.gq.amqp.service.Strand;
import io.gq.amqp.service.VirtualHost;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.QueueRules;
import io.gq.core.security.Operation;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.AmqpResponse;
import io.gq.proto.v1.ChangeAmqp;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One connection's operations on whole queues. Used in its strand. */
final class QueueDeclarations {

    private static final String GENERATED = "amq.gen-";

    /** A declaration is repeated if its queue is deleted under it, which an auto-delete queue can be at any time. */
    private static final int ATTEMPTS = 5;

    private final AmqpContext context;
    private final TopologyChanges changes;
    private final QueueClient client;
    private final Strand strand;
    private final AmqpNames names;
    private final Access access;
    private final long connection;

    /** @param connection identifies the owner of exclusive queues */
    QueueDeclarations(
            AmqpContext context,
            TopologyChanges changes,
            QueueClient client,
            Strand strand,
            AmqpNames names,
            Access access,
            long connection) {
        this.context = context;
        this.changes = changes;
        this.client = client;
        this.strand = strand;
        this.names = names;
        this.access = access;
        this.connection = connection;
    }

    /** Returns a queue that exists, and that this connection may use. */
    QueueRef require(String name, Operation operation) {
        return find(name, operation).orElseThrow(() -> missing(name));
    }

    /** Checks the permission for a missing queue too, so that a denied caller does not learn which queues exist. */
    Optional<QueueRef> find(String name, Operation operation) {
        Optional<QueueRef> found = context.queue(names.qualify(name));
        if (found.isPresent()) {
            access.check(operation, found.get());
            checkUsable(name, found.get());
        } else {
            checkMissing(name, operation);
        }
        return found;
    }

    /** A name that the broker has chosen cannot be guessed, and its former owner may have no ACL for it. */
    void checkMissing(String name, Operation operation) {
        if (!name.startsWith(GENERATED) && !name.startsWith(VirtualHost.REPLY_TO)) {
            access.check(operation, names.qualify(name));
        }
    }

    AmqpException missing(String name) {
        return ReplyCode.NOT_FOUND.because("no " + names.describe("queue", name));
    }

    private void checkUsable(String name, QueueRef queue) {
        if (isAnothers(queue)) {
            throw locked(name);
        }
        String host = queue.rules().virtualHost();
        // From /, every queue can be reached by its name in gq.
        if (!host.equals(names.virtualHost())
                && !host.equals(AmqpNames.ROOT)
                && !names.virtualHost().equals(AmqpNames.ROOT)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    names.describe("queue", name) + " has the same name in gq as a queue of vhost '" + host + "'");
        }
        checkServed(queue);
    }

    static void checkServed(QueueRef queue) {
        if (queue instanceof QueueRef.Replicated replicated && !replicated.isUsable()) {
            throw ReplyCode.PRECONDITION_FAILED.because("queue '" + queue.name()
                    + "' has several partitions, holds jobs or belongs to a share group, so AMQP cannot use it");
        }
    }

    private boolean isAnothers(QueueRef queue) {
        return isExclusive(queue) && ((QueueRef.InMemory) queue).stored().getConnection() != connection;
    }

    private static boolean isExclusive(QueueRef queue) {
        return queue instanceof QueueRef.InMemory memory && memory.stored().getConnection() != 0;
    }

    private AmqpException locked(String name) {
        return ReplyCode.RESOURCE_LOCKED.because(
                "cannot obtain exclusive access to locked " + names.describe("queue", name)
                        + ". It could be originally declared on another connection or the exclusive property value does not match that of the original declaration.");
    }

    CompletableFuture<VirtualHost.QueueStatus> declare(VirtualHost.Queue queue) {
        if (queue.name().startsWith(Exchanges.RESERVED)) {
            if (queue.name().startsWith(VirtualHost.REPLY_TO)) {
                return inspect(queue.name());
            }
            if (context.queue(names.qualify(queue.name())).isEmpty()) {
                throw ReplyCode.ACCESS_REFUSED.because(
                        "queue name '" + queue.name() + "' contains reserved prefix 'amq.*'");
            }
        }
        String name = queue.name().isEmpty()
                ? GENERATED
                        + HexFormat.of().toHexDigits(context.newId())
                        + HexFormat.of().toHexDigits(context.newId())
                : queue.name();
        return declare(name, queue, rules(name, queue), ATTEMPTS);
    }

    private QueueRules rules(String name, VirtualHost.Queue queue) {
        Map<String, @Nullable Object> arguments = new HashMap<>(queue.arguments());
        arguments.replaceAll((argument, value) -> Tables.text(value) != null ? Tables.text(value) : value);
        try {
            return QueueRules.declared(names, name, queue.durable(), arguments);
        } catch (IllegalArgumentException e) {
            throw ReplyCode.PRECONDITION_FAILED.because(String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<VirtualHost.QueueStatus> declare(
            String name, VirtualHost.Queue declared, QueueRules rules, int attemptsLeft) {
        QueueRef present = context.queue(names.qualify(name)).orElse(null);
        if (present != null) {
            access.conceal(Operation.CREATE, present);
        }
        CompletableFuture<?> settled;
        if (present == null) {
            settled = create(name, declared, rules);
        } else if (present instanceof QueueRef.InMemory) {
            // A client that reconnects after a crash declares the queue that its dead broker still has. That is no
            // conflict.
            settled = changes.awaitBroker(context.hostOf(present).orElseThrow(), 0)
                    .thenCompose(responded -> changes.awaitEverywhere());
        } else {
            settled = changes.awaitEverywhere();
        }
        return settled.thenComposeAsync(
                        done -> {
                            QueueRef queue =
                                    context.queue(names.qualify(name)).orElseThrow(() -> QueueClient.gone(name));
                            access.check(Operation.DESCRIBE, queue);
                            checkEquivalent(name, declared, rules, queue);
                            return status(name, queue);
                        },
                        strand)
                .exceptionallyComposeAsync(
                        failure -> isGone(failure) && attemptsLeft > 1
                                ? declare(name, declared, rules, attemptsLeft - 1)
                                : failedFuture(failure),
                        strand);
    }

    static boolean isGone(Throwable failure) {
        return AmqpException.of(failure).getCause() instanceof BrokerException cause
                && cause.code() == ErrorCode.UNKNOWN_QUEUE;
    }

    private CompletableFuture<Void> create(String name, VirtualHost.Queue declared, QueueRules rules) {
        String qualified = names.qualify(name);
        boolean inMemory = declared.exclusive() || declared.autoDelete();
        boolean exempt = inMemory && declared.name().isEmpty();
        if (!exempt || context.images().image().security().tenantOf(qualified).isPresent()) {
            access.checkCreate(
                    qualified,
                    !inMemory && context.images().image().topic(qualified).isPresent());
        }
        checkDeadLettering(rules);
        if (!inMemory) {
            return changes.createQueue(access.principal(), qualified, rules);
        }
        return changes.apply(ChangeAmqp.newBuilder()
                .setDeclareQueue(AmqpMemoryQueue.newBuilder()
                        .setName(qualified)
                        .setId(context.newId())
                        .setNodeId(context.self().value())
                        .setProcessEpoch(context.images()
                                .image()
                                .broker(context.self())
                                .orElseThrow()
                                .processEpoch())
                        .setConnection(declared.exclusive() ? connection : 0)
                        .setAutoDelete(declared.autoDelete())
                        .setUser(exempt ? access.principal().toString() : "")
                        .setOwner(access.owner())
                        .putAllConfig(rules.config())));
    }

    /** The broker later publishes on this client's behalf. Through the default exchange, only a fixed key limits where. */
    private void checkDeadLettering(QueueRules rules) {
        String exchange = rules.deadLetterExchange();
        String key = rules.deadLetterKey();
        if (exchange != null && exchange.isEmpty() && key != null) {
            String target = names.qualify(key);
            String topic = context.queue(target).map(QueueRef::topic).orElse(target);
            access.conceal(Operation.WRITE, topic, target);
            access.check(Operation.WRITE, topic);
        } else if (exchange != null) {
            access.check(Operation.WRITE, names.qualify(exchange.isEmpty() ? "amq.default" : exchange));
        }
    }

    private void checkEquivalent(String name, VirtualHost.Queue declared, QueueRules rules, QueueRef queue) {
        checkUsable(name, queue);
        if (declared.exclusive() != isExclusive(queue)) {
            throw locked(name);
        }
        String description = names.describe("queue", name);
        Equivalence.check(
                "auto_delete",
                description,
                declared.autoDelete(),
                queue instanceof QueueRef.InMemory memory && memory.stored().getAutoDelete());
        if (!declared.exclusive() && queue.rules().durable() != null) {
            Equivalence.check(
                    "durable", description, rules.durable(), queue.rules().durable());
        }
        Map<String, @Nullable String> received = rules.arguments();
        queue.rules()
                .arguments()
                .forEach((argument, current) ->
                        Equivalence.check(argument, description, received.get(argument), current));
    }

    CompletableFuture<VirtualHost.QueueStatus> inspect(String name) {
        if (name.equals(VirtualHost.REPLY_TO)) {
            return completedFuture(new VirtualHost.QueueStatus(name, 0, 1));
        }
        return status(name, QueueRef.Replies.parse(name).orElseGet(() -> require(name, Operation.DESCRIBE)));
    }

    private CompletableFuture<VirtualHost.QueueStatus> status(String name, QueueRef queue) {
        return client.call(queue, QueueClient.request(queue).setCount(true))
                .thenApply(counts -> new VirtualHost.QueueStatus(name, counts.getMessages(), counts.getConsumers()));
    }

    CompletableFuture<Long> delete(String name, boolean ifUnused, boolean ifEmpty) {
        QueueRef queue = find(name, Operation.DELETE).orElse(null);
        if (queue == null) {
            return completedFuture(0L);
        }
        return client.call(queue, QueueClient.request(queue).setCount(false))
                .thenCompose(counts -> {
                    if ((ifUnused && counts.getConsumers() > 0)
                            || (ifEmpty && counts.getMessages() + counts.getDelayed() > 0)) {
                        throw ReplyCode.PRECONDITION_FAILED.because(names.describe("queue", name)
                                + (ifUnused && counts.getConsumers() > 0 ? " in use" : " not empty"));
                    }
                    return changes.deleteQueue(queue).thenApply(deleted -> counts.getMessages());
                })
                .exceptionallyCompose(failure -> isGone(failure) ? completedFuture(0L) : failedFuture(failure));
    }

    /** As in RabbitMQ, whoever may consume all messages may also purge them. */
    CompletableFuture<Long> purge(String name) {
        QueueRef queue = require(name, Operation.READ);
        access.record("purge-queue", queue.topic(), "queue " + queue.name());
        return client.call(queue, QueueClient.request(queue).setPurge(true)).thenApply(AmqpResponse::getMessages);
    }
}
