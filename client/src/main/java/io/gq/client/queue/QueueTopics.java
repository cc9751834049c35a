package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.QueueCalls;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Creates and configures the topics that queues read. */
final class QueueTopics {

    private final QueueCalls calls;
    private final Admin admin;
    private final Duration timeout;

    QueueTopics(ClientRuntime runtime, Duration timeout) {
        this.calls = new QueueCalls(runtime);
        this.admin = new Admin(runtime).within(timeout);
        this.timeout = timeout;
    }

    /**
     * Creates the queue's topic if it is missing, but only after the queue has passed validation.
     *
     * @return whether this call created the topic
     */
    boolean ensure(NewQueue queue, int partitions) {
        NewTopic topic =
                new NewTopic(queue.topic(), partitions, 0, queue.jobs() ? JobTopics.config(Map.of()) : Map.of());
        try {
            validate(queue, admin.validateTopic(topic).partitions().size());
            var unused = admin.createTopic(topic);
            return true;
        } catch (GqException e) {
            if (e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
            if (queue.jobs() && !JobTopics.deduplicates(config(queue.topic()))) {
                throw new GqException(ErrorCode.TOPIC_EXISTS, JobTopics.withoutDeduplication(queue.topic()));
            }
            return false;
        }
    }

    private void validate(NewQueue queue, int partitions) {
        try {
            var unused = calls.create(
                    QueueMessages.request(queue)
                            .setValidateOnly(true)
                            .setPartitions(partitions)
                            .build(),
                    timeout);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            validateLocally(queue, partitions);
        }
    }

    /** Applies the rules of a 0.2.0 broker, which cannot validate a queue without its topic. */
    private static void validateLocally(NewQueue queue, int partitions) {
        int running = queue.limits().running();
        if (running > 0 && running < partitions) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "running_max: " + running + " (expected: >= " + partitions
                            + ", the partition count, below feature level 3)");
        }
        QueuePolicy defaults = QueuePolicy.DEFAULT;
        try {
            var unused = defaults.withAttempts(
                            queue.lease().isZero() ? defaults.lease() : queue.lease(),
                            queue.attemptsMax() == 0 ? defaults.attemptsMax() : queue.attemptsMax())
                    .withBackoff(
                            queue.retryFirst().isZero() ? Duration.ofMillis(1) : queue.retryFirst(),
                            queue.retryMax().isZero() ? QueuePolicy.DELAY_MAX : queue.retryMax(),
                            queue.retries())
                    .withOrder(queue.byKey(), queue.priorities())
                    .withHold(queue.hold())
                    .withLimits(queue.limits())
                    .validated();
        } catch (BrokerException e) {
            throw Errors.fromCall("create queue", e);
        }
    }

    /** Enables deduplication with a window of at least a day. */
    void enableJobs(String topic) {
        var unused = admin.alterTopic(topic, JobTopics.config(config(topic)), List.of());
    }

    private Map<String, String> config(String topic) {
        return admin.topic(topic).config();
    }
}
