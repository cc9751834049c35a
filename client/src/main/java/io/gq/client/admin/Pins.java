package io.gq.client.admin;

import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.NamedObject;
import io.gq.core.TopicPartition;
import io.gq.core.security.QuotaEntity;
import java.time.Duration;

/**
 * Ties names to the objects that have them now, for a tool that shows an object before it changes it. Once a name is pinned, this client's
 * calls that delete, purge, abort or alter the object fail with CONFLICT if another object has taken the name.
 *
 * <pre>{@code
 * client.pins().topic("logs");
 * if (operatorConfirms(client.admin().topic("logs"))) {
 *     client.admin().deleteTopic("logs");
 * }
 * }</pre>
 *
 * <p>A pin applies to all threads, until the name is pinned again or {@link #clear} is called. Unless noted, an object that does not
 * exist, or that the login may not describe, is not pinned. Brokers before 0.5.0 ignore pins. Calls block, for up to 10 s by default, and are safe to retry.
 * This class is thread-safe.
 */
public final class Pins {

    private final ClientRuntime runtime;
    private final Duration timeout;

    /** For internal use; call {@link io.gq.client.GqClient#pins()} instead. */
    public Pins(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(10));
    }

    private Pins(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Returns a view of the same pins that applies the given timeout to each call. */
    public Pins within(Duration limit) {
        return new Pins(runtime, limit);
    }

    /** Also guards the topic's delayed records and half messages. */
    public void topic(String name) {
        pin(NamedObject.topic(name));
    }

    /** Also guards the queue's dead letters, and its jobs that are not delayed. Pin its topic for the others. */
    public void queue(String name) {
        pin(NamedObject.queue(name));
    }

    public void route(String name) {
        pin(NamedObject.route(name));
    }

    /** A group counts as another once its committed offsets have changed. */
    public void group(String name) {
        pin(NamedObject.group(name));
    }

    /** A schedule that is saved again under its name remains the same one. */
    public void schedule(String topic, String name) {
        topic(topic);
        pin(NamedObject.schedule(topic, name));
    }

    /** Pins the open transaction of an id, or the fact that it has none. */
    public void transaction(String transactionalId) {
        pin(NamedObject.transaction(transactionalId));
    }

    /** Pins the transaction that a producer has open in a partition, or the fact that it has none. */
    public void transaction(TopicPartition partition, long producerId) {
        topic(partition.topic());
        pin(NamedObject.transaction(partition, producerId));
    }

    /** Users, tenants and issuers are told apart from feature level 5 on. */
    public void user(String name) {
        pin(NamedObject.user(name));
    }

    public void tenant(String name) {
        pin(NamedObject.tenant(name));
    }

    /** Pins an issuer, or the fact that there is none with this alias. */
    public void issuer(String alias) {
        pin(NamedObject.issuer(alias));
    }

    /** A quota counts as another once its limits have changed. */
    public void quota(QuotaEntity entity) {
        pin(NamedObject.quota(entity));
    }

    /** An exchange counts as another once its bindings have changed, apart from those of exclusive and auto-delete queues. */
    public void exchange(String name) {
        pin(Exchanges.named(name));
    }

    /** Pins an exclusive or auto-delete queue of an AMQP client. */
    public void temporaryQueue(String name) {
        pin(Exchanges.temporaryQueue(name));
    }

    /** Removes all pins of this client. */
    public void clear() {
        runtime.identities().unpinAll();
    }

    private void pin(NamedObject subject) {
        runtime.identities().pin(subject, timeout);
    }
}
