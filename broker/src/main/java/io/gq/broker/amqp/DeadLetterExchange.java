package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.amqp.model.DeathHistory;
import io.gq.amqp.model.Message;
import io.gq.amqp.service.QueueFullException;
import io.gq.broker.letters.LetterSink;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.QueueRules;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Record;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMessageOrBuilder;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Publishes the messages that a queue has given up on to its dead-letter exchange, if it has one. Thread-safe. */
final class DeadLetterExchange implements LetterSink {

    /** The causes with which this package dead-letters the records of a replicated queue. */
    static final String REJECTED = "a consumer rejected it";

    static final String OVERFLOWED = "the queue exceeded its x-max-length";

    private final AmqpContext context;
    private final Publisher publisher;

    DeadLetterExchange(AmqpContext context, Publisher publisher) {
        this.context = context;
        this.publisher = publisher;
    }

    @Override
    public CompletableFuture<Void> accept(String queue, QueuePolicy policy, Record record, DeadLetter dead) {
        QueueRules rules = new QueueRules(policy.config());
        return rules.deadLetterExchange() == null
                ? completedFuture(null)
                : publish(queue, rules, MessageRecords.read(record, rules.name(queue)), reason(policy, dead));
    }

    private static DeathHistory.Reason reason(QueuePolicy policy, DeadLetter dead) {
        if (dead.outlivedTimeToLive()) {
            return DeathHistory.Reason.EXPIRED;
        }
        if (dead.cause().equals(OVERFLOWED)) {
            return DeathHistory.Reason.MAXLEN;
        }
        boolean exhausted =
                !QueueConfig.hasUnlimitedAttempts(policy.config()) && dead.attempts() >= policy.attemptsMax();
        return exhausted && !dead.cause().equals(REJECTED)
                ? DeathHistory.Reason.DELIVERY_LIMIT
                : DeathHistory.Reason.REJECTED;
    }

    /** As in RabbitMQ, the message is dropped if the exchange does not exist, or a target is at its length limit. */
    CompletableFuture<Void> publish(
            String queue, QueueRules rules, AmqpMessageOrBuilder dead, DeathHistory.Reason reason) {
        String name = rules.deadLetterExchange();
        if (name == null) {
            return completedFuture(null);
        }
        AmqpNames names = AmqpNames.of(rules.virtualHost());
        AmqpExchange exchange = context.topology().exchange(names.qualify(name)).orElse(null);
        if (exchange == null && !name.isEmpty()) {
            return completedFuture(null);
        }
        Message letter = DeathHistory.deadLetter(
                MessageRecords.message(dead),
                rules.name(queue),
                reason,
                context.clock().instant(),
                name,
                rules.deadLetterKey());
        long delayMs = Publisher.delayMs(exchange, letter);
        CompletableFuture<?>[] copies = publisher.route(names, exchange, letter).stream()
                .filter(target -> !DeathHistory.isCycle(letter, target.rules().name(target.name())))
                .map(target -> publisher
                        .store(List.of(target), letter, delayMs, (cause, until) -> {})
                        .exceptionallyCompose(failure -> isDropped(target, ErrorMapping.toBrokerException(failure))
                                ? completedFuture(null)
                                : failedFuture(failure)))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(copies);
    }

    /** An in-memory queue promises nothing, so it must not hold up the source, or make it repeat the other copies. */
    private static boolean isDropped(QueueRef target, BrokerException failure) {
        return failure instanceof QueueFullException || !(target instanceof QueueRef.Replicated);
    }
}
