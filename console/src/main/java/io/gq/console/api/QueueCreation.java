package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.cluster.Async;
import io.gq.console.cluster.Cluster;
import io.gq.console.http.Failures;
import io.gq.console.http.Inputs;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueRange;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Creates a queue and, if it is missing, its topic. A backfill queue needs a topic that exists. */
record QueueCreation(Cluster cluster, Principal principal, String name, NewQueue body) {

    record NewQueue(
            boolean jobs,
            @Nullable String topic,
            int partitions,
            boolean fromBeginning,
            @Nullable Long fromTimeMs,
            @Nullable Long toTimeMs,
            @Nullable Boolean byKey,
            @Nullable Boolean priorities,
            @Nullable String deadLetterTopic,
            @Nullable QueueSettings settings) {

        QueuePolicy applyTo(QueuePolicy base) {
            QueuePolicy policy = base.withJobs(jobs || base.jobs())
                    .withOrder(
                            requireNonNullElse(byKey, base.byKey()),
                            requireNonNullElse(priorities, jobs || base.priorities()))
                    .withDeadLetterTopic(requireNonNullElse(deadLetterTopic, base.deadLetterTopic()))
                    .withRange(Inputs.parsed(() -> QueueRange.ofMillis(fromTimeMs, toTimeMs)));
            return settings == null ? policy : settings.applyTo(policy);
        }
    }

    /** Returns false if the queue already exists as requested. */
    CompletableFuture<Boolean> run() {
        return Async.attempt(this::create).thenApply(created -> true).exceptionallyCompose(failure -> {
            Failures.tolerate(failure, ErrorCode.QUEUE_EXISTS);
            return cluster.awaitMetadata(() -> cluster.queue(principal, name)).thenApply(queue -> {
                if (!queue.topic().equals(topic())
                        || !hasPartitions(queue.partitions())
                        || !body.applyTo(queue.policy()).equals(queue.policy())) {
                    throw new BrokerException(ErrorCode.QUEUE_EXISTS, "Queue " + name + " exists with other settings.");
                }
                return false;
            });
        });
    }

    private String topic() {
        return requireNonNullElse(body.topic(), name);
    }

    private boolean hasPartitions(int count) {
        return body.partitions() == 0 || body.partitions() == count;
    }

    private CompletableFuture<QueueService.Queue> create() {
        QueueService queues = cluster.local().queues();
        QueuePolicy policy = body.applyTo(QueuePolicy.DEFAULT);
        if (body.jobs()) {
            JobTopics.checkName(name, topic(), Failures::invalid);
        }
        Inputs.check(!policy.paused(), "A queue cannot be created paused. Pause it with a PATCH request.");
        queues.validate(
                principal, new QueueService.NewQueue(name, topic(), body.fromBeginning(), policy), body.partitions());
        // On a new topic, the queue must not skip what a concurrent client writes before the queue has opened.
        boolean missing =
                !policy.range().any() && cluster.findTopic(principal, topic()).isEmpty();
        return (missing ? createTopic() : completedFuture(cluster.topic(principal, topic()))).thenCompose(topic -> {
            check(topic);
            return queues.create(
                    principal, new QueueService.NewQueue(name, topic(), missing || body.fromBeginning(), policy));
        });
    }

    private CompletableFuture<TopicDescription> createTopic() {
        var topic = new TopicService.NewTopic(
                topic(), body.partitions(), 0, body.jobs() ? JobTopics.config(Map.of()) : Map.of());
        return cluster.onWorker(
                        Async.attempt(() -> cluster.local().topics().create(principal, topic, Cluster.COMMIT_TIMEOUT)))
                .exceptionallyCompose(failure -> {
                    Failures.tolerate(failure, ErrorCode.TOPIC_EXISTS);
                    return cluster.awaitMetadata(() -> cluster.topic(principal, topic()));
                });
    }

    private void check(TopicDescription topic) {
        if (!hasPartitions(topic.partitions().size())) {
            throw new BrokerException(
                    ErrorCode.TOPIC_EXISTS,
                    "Topic " + topic.name() + " exists with a partition count of "
                            + topic.partitions().size() + ".");
        }
        if (body.jobs() && !JobTopics.deduplicates(topic.config())) {
            throw new BrokerException(ErrorCode.TOPIC_EXISTS, JobTopics.withoutDeduplication(topic.name()));
        }
    }
}
