package io.gq.gateway.queues;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Creates a queue and, if it is missing, its topic. A backfill queue needs a topic that exists.
 *
 * @param partitions 0 for any number
 * @param settings applies what the caller has asked for, and keeps everything else
 */
public record QueueCreation(
        Cluster cluster,
        Principal principal,
        String name,
        String topic,
        int partitions,
        boolean fromBeginning,
        UnaryOperator<QueuePolicy> settings) {

    /** Returns false if the queue already exists as requested. */
    public CompletableFuture<Boolean> run() {
        return Async.attempt(this::create).thenApply(created -> true).exceptionallyCompose(failure -> {
            Failures.tolerate(failure, ErrorCode.QUEUE_EXISTS);
            return cluster.awaitMetadata(() -> cluster.queue(principal, name)).thenApply(queue -> {
                if (!queue.topic().equals(topic)
                        || !hasPartitions(queue.partitions())
                        || !settings.apply(queue.policy()).equals(queue.policy())) {
                    throw new BrokerException(ErrorCode.QUEUE_EXISTS, "Queue " + name + " exists with other settings.");
                }
                return false;
            });
        });
    }

    private boolean hasPartitions(int count) {
        return partitions == 0 || partitions == count;
    }

    private CompletableFuture<QueueService.Queue> create() {
        QueueService queues = cluster.local().queues();
        QueuePolicy policy = settings.apply(QueuePolicy.DEFAULT);
        if (policy.jobs()) {
            JobTopics.checkName(name, topic, Failures::invalid);
        }
        queues.validate(principal, new QueueService.NewQueue(name, topic, fromBeginning, policy), partitions);
        // On a new topic, the queue must not skip what a concurrent client writes before the queue has opened.
        boolean missing =
                !policy.range().any() && cluster.findTopic(principal, topic).isEmpty();
        return (missing ? createTopic(policy) : completedFuture(cluster.topic(principal, topic)))
                .thenCompose(described -> {
                    check(described, policy);
                    return queues.create(
                            principal, new QueueService.NewQueue(name, topic, missing || fromBeginning, policy));
                });
    }

    private CompletableFuture<TopicDescription> createTopic(QueuePolicy policy) {
        var wanted =
                new TopicService.NewTopic(topic, partitions, 0, policy.jobs() ? JobTopics.config(Map.of()) : Map.of());
        return cluster.onWorker(
                        Async.attempt(() -> cluster.local().topics().create(principal, wanted, Cluster.COMMIT_TIMEOUT)))
                .exceptionallyCompose(failure -> {
                    Failures.tolerate(failure, ErrorCode.TOPIC_EXISTS);
                    return cluster.awaitMetadata(() -> cluster.topic(principal, topic));
                });
    }

    private void check(TopicDescription topic, QueuePolicy policy) {
        if (!hasPartitions(topic.partitions().size())) {
            throw new BrokerException(
                    ErrorCode.TOPIC_EXISTS,
                    "Topic " + topic.name() + " exists with a partition count of "
                            + topic.partitions().size() + ".");
        }
        if (policy.jobs() && !JobTopics.deduplicates(topic.config())) {
            throw new BrokerException(ErrorCode.TOPIC_EXISTS, JobTopics.withoutDeduplication(topic.name()));
        }
    }
}
