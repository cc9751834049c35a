package io.gq.broker.queues;

import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.QueueControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueRange;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.QueueService.NewQueue;
import io.gq.core.service.QueueService.Queue;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, alters, deletes and lists queues, as specified by {@link QueueService}. Thread-safe. */
final class QueueAdmin {

    /** An attempt fails only if a concurrent alter succeeded. */
    private static final int ALTER_ATTEMPTS = 100;

    private final ImageHolder images;
    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final TopicService topics;
    private final QueueSync sync;
    private final InstantSource clock;
    private final Duration timeout;

    /** @param topics checks that the caller may create the dead-letter topic */
    QueueAdmin(
            ImageHolder images,
            ControllerProposals proposals,
            MetadataChanges changes,
            TopicService topics,
            QueueSync sync,
            InstantSource clock,
            Duration timeout) {
        this.images = images;
        this.proposals = proposals;
        this.changes = changes;
        this.topics = topics;
        this.sync = sync;
        this.clock = clock;
        this.timeout = timeout;
    }

    void validate(NewQueue queue, int partitionsIfMissing) {
        QueueChecks.feature(images, Feature.QUEUES, "queues");
        Optional<String> nameError = QueueControl.nameError(queue.name());
        if (nameError.isPresent()) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, nameError.get());
        }
        if (TopicName.check(queue.topic()).equals(TopicName.check(queue.deadLetterTopic()))) {
            throw QueueChecks.invalid("dead_letter_topic", queue.topic(), "a topic other than the queue's");
        }
        ClusterImage image = images.ready();
        Stream.of(queue.topic(), queue.deadLetterTopic())
                .filter(topic -> image.topic(topic).isEmpty())
                .forEach(TopicName::checkAutoCreation);
        int partitions = image.topic(queue.topic())
                .map(topic -> topic.partitions().size())
                .orElse(partitionsIfMissing);
        check(queue.policy(), queue.topic(), partitions);
        check(queue.policy().range());
        Optional<PlacedQueue> present = image.queue(queue.name());
        if (present.isPresent()) {
            throw new BrokerException(ErrorCode.QUEUE_EXISTS, QueueControl.existsMessage(present.get()));
        }
        if (queue.policy().jobs()
                && image.topic(queue.topic())
                        .filter(topic -> !"true".equals(topic.config().get("deduplication_enabled")))
                        .isPresent()) {
            throw QueueChecks.invalid("topic", queue.topic(), "one with deduplication_enabled=true, which jobs need");
        }
    }

    private void check(QueuePolicy policy, String topic, int partitions) {
        int running = policy.validated().limits().running();
        if (!policy.config().isEmpty()) {
            QueueChecks.feature(images, Feature.QUEUE_CONFIG, "a queue with a config");
        }
        if (running > 0 && running < partitions && !images.has(Feature.STORED_TABLES)) {
            throw QueueChecks.invalid(
                    "running_max",
                    Integer.toString(running),
                    "at least " + partitions + ", one for each partition of topic " + topic);
        }
    }

    /** A time becomes an offset when the queue opens, and one that has not come has no offset yet. */
    private void check(QueueRange range) {
        if (range.any()) {
            QueueChecks.feature(images, Feature.QUEUE_RANGES, "a queue with a time range");
        }
        range.from().ifPresent(time -> checkPast("from_time", time));
        range.to().ifPresent(time -> checkPast("to_time", time));
    }

    private void checkPast(String name, Instant time) {
        Instant now = Instant.ofEpochMilli(clock.millis());
        if (time.isAfter(now)) {
            throw QueueChecks.invalid(
                    name, time.toString(), "a time that is not in the future; it is " + now + " on the broker");
        }
    }

    CompletableFuture<Queue> create(Principal principal, NewQueue queue) {
        validate(queue, 0);
        Proposal proposal = proposals.createQueue(
                images.ready(),
                TopicSpec.named(queue.topic()),
                queue.name(),
                queue.fromStart(),
                queue.policy().withDeadLetterTopic(queue.deadLetterTopic()));
        CompletableFuture<?> letterTopic =
                QueueConfig.discardsDeadLetters(queue.policy().config())
                        ? CompletableFuture.completedFuture(null)
                        : createIfMissing(principal, queue.deadLetterTopic());
        return letterTopic
                .thenCompose(created -> changes.propose(proposal))
                .thenCompose(image -> opened(image, find(image, queue.name())));
    }

    /** @param replaced the share group's current queue on the topic, or null if it has none */
    CompletableFuture<Queue> putShareQueue(TopicId topic, QueueImage queue, @Nullable QueueImage replaced) {
        Proposal proposal = proposals.putShareQueue(images.ready(), topic, queue, replaced);
        // The dead-letter topic is created with the first dead letter, so most groups add no topic.
        return changes.propose(proposal).thenCompose(image -> opened(image, find(image, queue.name())));
    }

    private CompletableFuture<?> createIfMissing(Principal principal, String topic) {
        if (images.ready().topic(topic).isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        // Composed, because a concurrent creation is either thrown or reported in the result.
        return CompletableFuture.completedFuture(ClusterLetterTopic.newTopic(topic))
                .thenCompose(wanted -> topics.create(principal, wanted, timeout))
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.TOPIC_EXISTS
                                ? CompletableFuture.completedFuture(null)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Queue> opened(ClusterImage image, PlacedQueue placed) {
        return sync.opened(image, placed).thenApply(opened -> {
            if (!opened && placed.queue().policy().range().any()) {
                throw new BrokerException(
                        ErrorCode.TIMEOUT,
                        "Queue '" + placed.queue().name()
                                + "' was created, but not every partition has resolved its time range yet. "
                                + "They keep trying; check the partitions' leaders and the object store.");
            }
            // A queue that reads from the start misses nothing, however late it opens.
            if (!opened && !placed.queue().fromStart()) {
                throw new BrokerException(
                        ErrorCode.TIMEOUT,
                        "Queue '" + placed.queue().name() + "' was created, but not every partition has opened it yet. "
                                + "Wait until gq-admin describe-queue succeeds before you produce.");
            }
            return describe(placed);
        });
    }

    CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change) {
        QueueChecks.feature(images, Feature.STORED_TABLES, "altering a queue");
        ClusterImage image = images.current();
        PlacedQueue placed = find(image, name);
        principal.requireExpected(placed.queue().identity());
        return alter(image, placed, change, ALTER_ATTEMPTS);
    }

    private CompletableFuture<Queue> alter(
            ClusterImage image, PlacedQueue before, UnaryOperator<QueuePolicy> change, int attemptsLeft) {
        QueueImage queue = before.queue();
        QueuePolicy policy = change.apply(queue.policy());
        if (!QueueConfig.ofAmqp(policy.config())
                .equals(QueueConfig.ofAmqp(queue.policy().config()))) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "The settings that start with " + QueueConfig.AMQP_PREFIX
                            + " cannot be changed, because clients compare them with their declarations.");
        }
        check(policy, before.topic().name(), before.topic().partitions().size());
        return changes.propose(proposals.alterQueue(image, queue, policy)).thenCompose(newer -> {
            PlacedQueue after = find(newer, queue.name());
            if (!after.queue().id().equals(queue.id())) {
                throw QueueChecks.unknown(queue.name());
            }
            if (change.apply(after.queue().policy()).equals(after.queue().policy())) {
                return applied(newer, after);
            }
            if (attemptsLeft == 1) {
                throw new BrokerException(
                        ErrorCode.THROTTLED, "Other clients keep altering queue '" + queue.name() + "'; try again.");
            }
            return alter(newer, after, change, attemptsLeft - 1);
        });
    }

    private CompletableFuture<Queue> applied(ClusterImage image, PlacedQueue placed) {
        return sync.applied(image, placed).thenApply(applied -> {
            if (!applied) {
                throw new BrokerException(
                        ErrorCode.TIMEOUT,
                        "Queue '" + placed.queue().name()
                                + "' was altered, but not every leader has confirmed the change yet.");
            }
            return describe(placed);
        });
    }

    CompletableFuture<Void> delete(Principal principal, String name) {
        ClusterImage image = images.ready();
        PlacedQueue placed = find(image, name);
        principal.requireExpected(placed.queue().identity());
        // Brokers below level 3 may lack the call that confirms it.
        return changes.propose(proposals.deleteQueue(image, name))
                .thenCompose(newer -> images.has(Feature.STORED_TABLES)
                        ? sync.applied(newer, placed)
                        : CompletableFuture.completedFuture(true))
                .thenAccept(applied -> {});
    }

    List<Queue> list() {
        return images.current().topics().stream()
                .flatMap(topic -> topic.queues().stream().map(queue -> describe(new PlacedQueue(topic, queue))))
                .sorted(Comparator.comparing(Queue::name))
                .toList();
    }

    Optional<Queue> describe(String name) {
        return images.current().queue(name).map(QueueAdmin::describe);
    }

    private static PlacedQueue find(ClusterImage image, String name) {
        return image.queue(name).orElseThrow(() -> QueueChecks.unknown(name));
    }

    private static Queue describe(PlacedQueue placed) {
        QueueImage queue = placed.queue();
        TopicImage topic = placed.topic();
        return new Queue(
                queue.name(),
                queue.id(),
                topic.id(),
                topic.name(),
                topic.partitions().size(),
                queue.policy());
    }
}
