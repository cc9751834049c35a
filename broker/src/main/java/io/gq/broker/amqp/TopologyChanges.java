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
        return tolerating(
                        ErrorCode.TOPIC_EXISTS,
                        () -> context.images().current().topic(name).isPresent()
                                ? completedFuture(null)
                                : context.topics()
                                        .create(
                                                principal,
                                                new TopicService.NewTopic(name, 1, 0, QueueRules.TOPIC_CONFIG),
                                                CREATION_TIMEOUT))
                .thenCompose(created -> changes.latest())
                .thenCompose(image -> tolerating(ErrorCode.QUEUE_EXISTS, () -> {
                    TopicImage topic = image.topic(name).orElseThrow(() -> QueueClient.gone(name));
                    if (topic.partitions().size() > 1) {
                        throw new BrokerException(
                                ErrorCode.CONFLICT,
                                "Topic '" + name + "' exists with several partitions, and an AMQP queue needs one.");
                    }
                    return context.queues()
                            .service()
                            .create(
                                    principal,
                                    new QueueService.NewQueue(
                                            name, name, false, rules.policy(wasCreatedForQueue(topic))));
                }))
                .thenCompose(created -> changes.latest())
                .thenCompose(image -> awaitEverywhere());
    }

    /** The declaration that created the topic may be another client's, which is about to lose the race for the queue. */
    private boolean wasCreatedForQueue(TopicImage topic) {
        return topic.config().entrySet().containsAll(QueueRules.TOPIC_CONFIG.entrySet())
                && context.clock().millis() - topic.createdMs() < CREATION_TIMEOUT.toMillis();
    }

    /** Deletes its topic too, if that was created for it and has no other queue. */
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
        CompletableFuture<Void> deleted = queue.rules().ownsTopic()
                        && topic.queues().equals(List.of(replicated.placed().queue()))
                ? tolerating(
                        ErrorCode.UNKNOWN_TOPIC, () -> context.topics().delete(principal, topic.name(), Duration.ZERO))
                : tolerating(
                        ErrorCode.UNKNOWN_QUEUE,
                        () -> context.queues().service().delete(principal, queue.name()));
        return deleted.thenCompose(done -> changes.latest()).thenCompose(image -> awaitEverywhere());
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
