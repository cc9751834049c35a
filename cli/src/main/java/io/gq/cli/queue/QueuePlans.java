package io.gq.cli.queue;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Topics;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The dry runs of create-queue and alter-queue, which apply the broker's rules for a policy. */
public final class QueuePlans {

    private static final int NAME_LENGTH_MAX = 200;

    private QueuePlans() {}

    /** @param partitions of the topic that is created if it is missing (0 for the default), or null if it must exist */
    public static Change creation(GqClient client, Duration limit, NewQueue queue, @Nullable Integer partitions) {
        if (!queue.name().matches("[a-zA-Z0-9._-]{1," + NAME_LENGTH_MAX + "}")) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "queue: '" + queue.name() + "' (expected: 1 to " + NAME_LENGTH_MAX
                            + " characters of [a-zA-Z0-9._-])");
        }
        QueuePolicy policy = policy(queue).validated();
        if (policy.deadLetterTopic().equals(queue.topic())) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "dead_letter_topic: " + queue.topic() + " (expected: a topic other than the queue's)");
        }
        if (client.queues().within(limit).find(queue.name()).isPresent()) {
            throw new GqException(ErrorCode.QUEUE_EXISTS, "Queue '" + queue.name() + "' already exists.");
        }
        Admin admin = client.admin().within(limit);
        Change change = new Change("create " + (queue.jobs() ? "job queue " : "queue ") + queue.name() + " over topic "
                + queue.topic() + QueueText.of(queue.range()));
        if (partitions != null && Topics.find(admin, queue.topic()).isEmpty()) {
            TopicName.checkAutoCreation(queue.topic());
            int count = admin.validateTopic(new NewTopic(queue.topic(), partitions, 0, Map.of()))
                    .partitions()
                    .size();
            change.with("new topic " + queue.topic() + " with " + Amounts.count(count, "partition"));
        } else if (!JobTopics.deduplicates(
                        Topics.requireOpen(admin, queue.topic()).config())
                && queue.jobs()) {
            throw new GqException(ErrorCode.TOPIC_EXISTS, JobTopics.withoutDeduplication(queue.topic()));
        }
        checkDeadLetterTopic(admin, policy.deadLetterTopic(), change);
        return change;
    }

    private static void checkDeadLetterTopic(Admin admin, String name, Change change) {
        Optional<TopicDescription> topic = Topics.find(admin, name);
        if (topic.isEmpty()) {
            TopicName.checkAutoCreation(name);
            change.with("new dead-letter topic "
                    + admin.validateTopic(new NewTopic(name, 1, 0, Map.of())).name());
        } else if (topic.get().config().getOrDefault("cleanup_policy", "").contains("compact")) {
            throw new GqException(
                    ErrorCode.INVALID_CONFIG,
                    "Topic '" + name + "' is compacted and would lose dead letters. Choose another dead-letter topic.");
        }
    }

    /** Lists the settings that differ, by their names in JSON output. */
    static Change alteration(QueueDescription queue, UnaryOperator<QueuePolicy> alter) {
        QueuePolicy policy = alter.apply(queue.policy()).validated();
        if (policy.jobs()) {
            JobTopics.checkName(
                    queue.name(), queue.topic(), message -> new GqException(ErrorCode.INVALID_REQUEST, message));
        }
        JsonObject before = QueueText.json(queue);
        JsonObject after = QueueText.json(new QueueDescription(
                queue.name(),
                queue.topic(),
                queue.partitions(),
                policy.lease(),
                policy.attemptsMax(),
                policy.retryFirst(),
                policy.retryMax(),
                policy.deadLetterTopic(),
                policy.byKey(),
                policy.priorities(),
                policy.retries(),
                policy.hold(),
                policy.jobs(),
                policy.limits(),
                policy.paused(),
                policy.range(),
                policy.config()));
        Change change = new Change("alter queue " + queue.name());
        after.forEach((setting, value) -> {
            if (!Objects.equals(value, before.get(setting))) {
                change.with(setting + ": " + before.get(setting) + " -> " + value);
            }
        });
        return change;
    }

    /** Zero selects a default. */
    private static QueuePolicy policy(NewQueue queue) {
        QueuePolicy defaults = QueuePolicy.DEFAULT;
        return defaults.withAttempts(
                        or(queue.lease(), defaults.lease()),
                        queue.attemptsMax() == 0 ? defaults.attemptsMax() : queue.attemptsMax())
                .withBackoff(
                        or(queue.retryFirst(), defaults.retryFirst()),
                        or(queue.retryMax(), defaults.retryMax()),
                        queue.retries())
                .withOrder(queue.byKey(), queue.priorities())
                .withHold(queue.hold())
                .withLimits(queue.limits())
                .withRange(queue.range())
                .withConfig(queue.config())
                .withDeadLetterTopic(
                        queue.deadLetterTopic().isEmpty() ? queue.name() + "-dead" : queue.deadLetterTopic());
    }

    private static Duration or(Duration value, Duration fallback) {
        return value.isZero() ? fallback : value;
    }
}
