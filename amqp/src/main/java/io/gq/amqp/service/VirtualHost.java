package io.gq.amqp.service;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One connection's view of a virtual host. Methods are called in the connection's strand, and do not block. Futures may complete on any
 * thread, and listeners are called in the strand. A failure is thrown or is the result, and {@link AmqpException#of} translates it.
 */
public interface VirtualHost {

    /** The pseudo-queue of direct reply-to. */
    String REPLY_TO = "amq.rabbitmq.reply-to";

    /** Events that concern the whole connection. */
    interface Listener {
        /** @param reason why publishes are held up; null once they continue */
        void blocked(@Nullable String reason);

        /** The connection must close. */
        void failed(AmqpException cause);
    }

    record Exchange(
            String name,
            String type,
            boolean durable,
            boolean autoDelete,
            boolean internal,
            Map<String, Object> arguments) {}

    /** @param name empty for one that the broker generates */
    record Queue(String name, boolean durable, boolean exclusive, boolean autoDelete, Map<String, Object> arguments) {}

    /** @param messages those that wait for a consumer */
    record QueueStatus(String name, long messages, int consumers) {}

    /** @param toQueue whether the destination is a queue, or an exchange */
    record Binding(
            String source, String destination, boolean toQueue, String routingKey, Map<String, Object> arguments) {}

    /** @param remaining the messages that the queue still has */
    record Got(Delivery delivery, long remaining) {}

    CompletableFuture<Void> declareExchange(Exchange exchange);

    /** Throws unless it exists. */
    void requireExchange(String name);

    CompletableFuture<Void> deleteExchange(String name, boolean ifUnused);

    CompletableFuture<Void> bind(Binding binding);

    CompletableFuture<Void> unbind(Binding binding);

    CompletableFuture<QueueStatus> declareQueue(Queue queue);

    CompletableFuture<QueueStatus> inspectQueue(String name);

    /** Returns the number of messages that it had. */
    CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty);

    CompletableFuture<Long> purge(String name);

    /** Throws what {@link #publish} would, and stores nothing. */
    void checkPublish(Message message);

    /** Returns null if no queue receives the message. Otherwise, the result completes once every queue has committed its copy. */
    @Nullable
    CompletableFuture<Void> publish(Message message);

    /** For {@link #REPLY_TO}, it creates a {@linkplain Subscription#address private address}. */
    CompletableFuture<Subscription> consume(String queue, boolean exclusive, Subscription.Receiver receiver);

    CompletableFuture<Optional<Got>> get(String queue);

    /** Commits the acknowledgements that would otherwise wait for other traffic. */
    void expedite();

    /** Deletes the connection's exclusive queues. Its subscriptions must have ended, and its deliveries must be settled. */
    CompletableFuture<Void> close();
}
