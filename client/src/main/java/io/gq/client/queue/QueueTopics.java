package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.QueueCalls;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Creates and configures the topics that queues read. */
final class QueueTopics {

    private static final String DEDUPLICATION = "deduplication_enabled";
    private static final String WINDOW = "deduplication_window_ms";

    private final QueueCalls calls;
    private final Admin admin;
    private final Duration timeout;

    QueueTopics(ClientRuntime runtime, Duration timeout) {
        this.calls = new QueueCalls(runtime);
        this.admin = new Admin(runtime).within(timeout);
        this.timeout = timeout;
    }

    /** Creates the queue's topic if it is missing, but only after the queue has passed validation. */
    void ensure(NewQueue queue, int partitions) {
        NewTopic topic = new NewTopic(
                queue.topic(), partitions, 0, queue.jobs() ? JobEncoding.topicConfig(JobEncoding.WINDOW_MS) : Map.of());
        try {
            validate(queue, admin.validateTopic(topic).partitions().size());
            var unused = admin.createTopic(topic);
        } catch (GqException e) {
            if (e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
            if (queue.jobs() && !"true".equals(config(queue.topic()).get(DEDUPLICATION))) {
                throw new GqException(
                        ErrorCode.TOPIC_EXISTS,
                        "Topic " + queue.topic()
                                + " exists without deduplication, which jobs need. Enable it with: gq-admin alter-topic "
                                + queue.topic() + " --config " + DEDUPLICATION + "=true --config " + WINDOW + "="
                                + JobEncoding.WINDOW_MS);
            }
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
        long windowMs = Long.parseLong(config(topic).getOrDefault(WINDOW, "0"));
        var unused =
                admin.alterTopic(topic, JobEncoding.topicConfig(Math.max(windowMs, JobEncoding.WINDOW_MS)), List.of());
    }

    private Map<String, String> config(String topic) {
        return admin.describeTopic(topic).topic().config();
    }
}
