package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.broker.service.MetadataChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.amqp.QueueRules;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicService;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import io.gq.proto.v1.ChangeAmqp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Changes exchanges, bindings and queues. A change completes only when every broker has applied it or is marked as failed. A lagging one
 * would otherwise drop and confirm the next message for a new binding. Thread-safe.
 */
final class TopologyChanges {

    private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(30);

    private final AmqpContext context;
    private final QueueClient client;
    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final AtomicLong appliedEverywhere = new AtomicLong();

    TopologyChanges(AmqpContext context, QueueClient client, ControllerProposals proposals, MetadataChanges changes) {
        this.context = context;
        this.client = client;
        this.proposals = proposals;
        this.changes = changes;
    }

    /** Clients repeat their declarations constantly, so one that changes nothing is not proposed. */
    CompletableFuture<Void> apply(ChangeAmqp.Builder change) {
        return onWorker(() -> {
                    ClusterImage image = context.images().current();
                    Proposal proposal = proposals.changeAmqp(image, change.build());
                    return proposal.preview().version() == image.version()
                            ? completedFuture(image)
                            : changes.propose(proposal);
                })
                .thenCompose(image -> awaitEverywhere());
    }

    /** Succeeds too if a queue of that name was created meanwhile. */
    CompletableFuture<Void> createQueue(Principal principal, String name, QueueRules rules) {
        return createTopic(principal, name)
                .thenCompose(created -> changes.latest()
                        .thenCompose(image -> tolerating(ErrorCode.QUEUE_EXISTS, () -> {
                            checkUsable(image.topic(name).orElseThrow(() -> QueueClient.gone(name)));
                            return context.queues()
                                    .service()
                                    .create(
                                            principal,
                                            new QueueService.NewQueue(name, name, false, rules.policy(created)));
                        }))
                        .thenCompose(done -> changes.latest())
                        .thenCompose(
                                image -> created ? onWorker(() -> claimTopic(image, name)) : completedFuture(image)))
                .thenCompose(image -> awaitEverywhere());
    }

    /** Returns whether this call has created it. */
    private CompletableFuture<Boolean> createTopic(Principal principal, String name) {
        if (context.images().image().topic(name).isPresent()) {
            return completedFuture(false);
        }
        return onWorker(() -> context.topics()
                        .create(
                                principal,
                                new TopicService.NewTopic(name, 1, 0, QueueRules.TOPIC_CONFIG),
                                CREATION_TIMEOUT))
                .thenApply(topic -> true)
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.TOPIC_EXISTS
                                ? completedFuture(false)
                                : failedFuture(failure));
    }

    private static void checkUsable(TopicImage topic) {
        if (topic.partitions().size() > 1) {
            throw new BrokerException(
                    ErrorCode.CONFLICT,
                    "Topic '" + topic.name() + "' exists with several partitions, and an AMQP queue needs one.");
        }
        if (topic.config().getOrDefault("cleanup_policy", "").contains("compact")) {
            throw new BrokerException(
                    ErrorCode.CONFLICT, "Topic '" + topic.name() + "' is compacted, and AMQP's messages have no keys.");
        }
    }

    /** Another client may have found the new topic and declared the queue first. Only the topic's creator knows that it is the queue's own. */
    private CompletableFuture<ClusterImage> claimTopic(ClusterImage image, String name) {
        return image.topic(name).stream()
                .flatMap(topic -> topic.queues().stream())
                .filter(queue -> queue.name().equals(name)
                        && new QueueRules(queue.policy().config()).borrowsTopic())
                .findAny()
                .map(queue ->
                        changes.propose(proposals.alterQueue(image, queue, QueueRules.owningTopic(queue.policy()))))
                .orElseGet(() -> completedFuture(image));
    }

    /** Deletes its topic too, if that was created for it, and no other queue or route uses it. */
    CompletableFuture<Void> deleteQueue(QueueRef queue) {
        if (!(queue instanceof QueueRef.Replicated replicated)) {
            return apply(ChangeAmqp.newBuilder()
                    .setDeleteQueue(ChangeAmqp.DeleteQueue.newBuilder()
                            .setName(queue.name())
                            .setId(queue.id())));
        }
        TopicImage topic = context.images()
                .image()
                .topic(replicated.placed().topic().id())
                .orElse(replicated.placed().topic());
        Principal principal = AmqpContext.BROKER.expecting(
                List.of(topic.identity(), replicated.placed().queue().identity()));
        CompletableFuture<Void> deleted = endsWith(topic, replicated)
                ? tolerating(
                        ErrorCode.UNKNOWN_TOPIC, () -> context.topics().delete(principal, topic.name(), Duration.ZERO))
                : tolerating(
                        ErrorCode.UNKNOWN_QUEUE,
                        () -> context.queues().service().delete(principal, queue.name()));
        return deleted.thenCompose(done -> changes.latest()).thenCompose(image -> awaitEverywhere());
    }

    private boolean endsWith(TopicImage topic, QueueRef.Replicated queue) {
        return topic.queues().size() == 1
                && topic.queues().get(0).id().equals(queue.placed().queue().id())
                && new QueueRules(topic.queues().get(0).policy().config()).ownsTopic()
                && context.images().image().routes().stream()
                        .noneMatch(route -> route.source().equals(topic.name())
                                || route.definition().destinations().contains(topic.name()));
    }

    /** Completes once every broker has this one's metadata, or is marked as failed. */
    CompletableFuture<Void> awaitEverywhere() {
        ClusterImage image = context.images().image();
        if (image.version() <= appliedEverywhere.get()) {
            return completedFuture(null);
        }
        CompletableFuture<?>[] others = image.brokers().stream()
                .map(BrokerImage::node)
                .filter(node -> !node.equals(context.self()))
                .map(node -> awaitBroker(node, image.version()))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(others)
                .thenRun(() -> appliedEverywhere.accumulateAndGet(image.version(), Math::max));
    }

    /** Completes once the broker has responded with that version of the metadata, or is marked as failed. */
    CompletableFuture<?> awaitBroker(NodeId node, long version) {
        return client.retrying(
                () -> context.images().image().isAlive(node)
                        ? client.linkTo(node).call(AmqpRequest.newBuilder().setAwaitVersion(version))
                        : completedFuture(AmqpResponse.getDefaultInstance()),
                failure -> true);
    }

    private <T> CompletableFuture<Void> tolerating(ErrorCode code, Supplier<CompletableFuture<T>> change) {
        return onWorker(change)
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == code
                                ? completedFuture(null)
                                : failedFuture(failure));
    }

    /** Deciding a change can visit every topic, which is too long for an event loop. */
    private <T> CompletableFuture<T> onWorker(Supplier<CompletableFuture<T>> change) {
        return completedFuture(change).thenComposeAsync(Supplier::get, context.workers());
    }
}
