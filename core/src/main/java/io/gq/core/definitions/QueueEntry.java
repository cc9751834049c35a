package io.gq.core.definitions;

import io.gq.core.amqp.QueueRules;
import io.gq.core.queue.QueuePolicy;
import org.jspecify.annotations.Nullable;

/**
 * A queue in a document or in a cluster.
 *
 * @param policy always names the dead-letter topic, and is never paused
 * @param fromBeginning applies only when the queue is created
 * @param paused null to leave it as it is
 */
public record QueueEntry(
        String name,
        String topic,
        QueuePolicy policy,
        boolean fromBeginning,
        @Nullable Boolean paused) {

    public QueueEntry {
        policy = policy.withPaused(false)
                .withDeadLetterTopic(policy.deadLetterTopic().isEmpty() ? name + "-dead" : policy.deadLetterTopic());
    }

    /** Describes a queue that exists. */
    public static QueueEntry existing(String name, String topic, QueuePolicy policy) {
        return new QueueEntry(name, topic, policy, false, policy.paused());
    }

    /** Returns the queue that a name alone defines. */
    static QueueEntry defaults(String name, boolean jobs) {
        return new QueueEntry(name, name, QueuePolicy.DEFAULT.withJobs(jobs).withOrder(false, jobs), false, null);
    }

    /** The broker creates and deletes these queues for Kafka's share groups. */
    boolean belongsToShareGroup() {
        return name.startsWith("share.") && !policy.jobs() && !new QueueRules(policy.config()).isDeclared();
    }
}
