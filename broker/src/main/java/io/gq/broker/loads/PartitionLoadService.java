package io.gq.broker.loads;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.ControllerTopicService;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.controller.topic.LoadControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService.NewTopic;
import io.gq.core.service.TopicSpec;
import io.gq.partition.leader.append.LoadChecks;
import io.gq.partition.leader.load.LoadProposer.Progress;
import io.gq.partition.leader.load.LoadProposer.Records;
import io.gq.partition.state.load.RowTranslation;
import io.gq.partition.state.load.RowTranslation.SourceRows;
import io.gq.proto.v1.OpenTopicRequest.Queue;
import io.gq.proto.v1.QueueRecord;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Loads the partitions that this broker leads, and proposes the creation and opening of their topics to the controller. */
final class PartitionLoadService implements LoadService {

    /**
     * @param roomBytes how much each broker can still store
     * @param timeout of a read barrier, and of the wait for a new topic's leaders
     */
    public record Environment(
            Router router,
            ImageHolder images,
            ControllerProposals proposals,
            MetadataChanges changes,
            ControllerTopicService topics,
            DiskRoom room,
            TenantStorage tenants,
            Supplier<Map<NodeId, Long>> roomBytes,
            Duration timeout) {}

    /** Each topic is tried on the whole image, so this bounds the work of a request. */
    private static final int VALIDATED_TOPICS_MAX = 1000;

    private final Environment env;

    PartitionLoadService(Environment env) {
        this.env = env;
    }

    @Override
    public CompletableFuture<TopicDescription> create(Principal principal, NewTopic topic, String source) {
        ClusterImage image = image();
        if (image.topic(TopicName.check(topic.name())).isEmpty()) {
            return env.topics().createLoading(topic, LoadControl.checkSource(source), env.timeout());
        }
        // An empty change acts as a read barrier: the topic may have just been deleted or opened through another
        // broker.
        return env.topics().alter(principal, topic.name(), Map.of(), List.of()).handle((present, failure) -> {
            if (failure != null) {
                BrokerException cause = ErrorMapping.toBrokerException(failure);
                throw cause.code().kind() == ErrorCode.Kind.NOT_FOUND
                        ? new BrokerException(ErrorCode.NOT_READY, "The topic is being deleted; try again.", cause)
                        : cause;
            }
            if (!present.source().equals(LoadControl.checkSource(source))) {
                throw new BrokerException(
                        ErrorCode.TOPIC_EXISTS,
                        "Topic '" + topic.name() + "' already exists, and was not loaded from this source.");
            }
            return present;
        });
    }

    @Override
    public ValidateLoadResponse validate(Principal principal, ValidateLoadRequest request) {
        if (request.getTopicsCount() > VALIDATED_TOPICS_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "topics: " + request.getTopicsCount() + " (expected: <= " + VALIDATED_TOPICS_MAX + ")");
        }
        return new LoadValidation(env, image()).run(request);
    }

    @Override
    public CompletableFuture<TopicDescription> update(
            Principal principal,
            TopicSpec topic,
            Map<String, String> set,
            List<String> unset,
            Map<String, String> annotations) {
        ClusterImage image = image();
        Proposal alteration = env.proposals().alterTopic(image, topic, set, unset);
        return env.changes()
                .propose(env.proposals().annotating(image, alteration, annotations))
                .thenApply(updated -> env.topics().describe(principal, topic));
    }

    @Override
    public CompletableFuture<Progress> progress(Principal principal, TopicSpec topic, int partition) {
        HostedPartition replica = leader(topic, partition);
        return replica.group()
                .readBarrier(env.timeout())
                .thenApply(done -> replica.loads().progress());
    }

    @Override
    public CompletableFuture<Void> append(Principal principal, TopicSpec topic, int partition, Records records) {
        HostedPartition replica = leader(topic, partition);
        checkRoom(topic, partition);
        int bytes = records.batches().remaining();
        return replica.loads().append(records).thenRun(() -> replica.traffic().produced(bytes));
    }

    @Override
    public CompletableFuture<Progress> advanceStart(
            Principal principal, TopicSpec topic, int partition, long startOffset) {
        HostedPartition replica = leader(topic, partition);
        return progress(principal, topic, partition).thenCompose(progress -> {
            if (startOffset <= progress.startOffset()) {
                return CompletableFuture.completedFuture(progress);
            }
            LoadChecks.checkTakesRecords(replica.loads().machine());
            if (startOffset > progress.endOffset()) {
                throw new BrokerException(
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        "start_offset: " + startOffset + " (expected: <= " + progress.endOffset() + ")");
            }
            return replica.deleteRecords(startOffset).thenApply(outcome -> {
                if (outcome.error() != null) {
                    throw new BrokerException(outcome.error(), outcome.message());
                }
                return replica.loads().progress();
            });
        });
    }

    @Override
    public CompletableFuture<Progress> putRows(Principal principal, TopicSpec topic, int partition, SourceRows rows) {
        HostedPartition replica = leader(topic, partition);
        if (rows.rows().hasRemaining()) {
            checkRoom(topic, partition);
        }
        return replica.loads()
                .putRows(rows, env.router().topic(topic).id())
                .thenApply(done -> replica.loads().progress());
    }

    @Override
    public CompletableFuture<Void> putGroupSettings(Principal principal, String group, Map<String, String> settings) {
        return env.changes()
                .propose(env.proposals().alterGroupSettings(image(), group, settings, List.of()))
                .thenAccept(image -> {});
    }

    @Override
    public CompletableFuture<TopicDescription> open(Principal principal, TopicSpec spec, List<Queue> queues) {
        ClusterImage image = image();
        TopicId id = env.router().topic(spec).id();
        List<QueueImage> restored =
                queues.stream().map(queue -> restored(image, queue, id)).toList();
        return env.changes()
                .propose(env.proposals().openTopic(image, id, restored))
                .thenApply(opened -> env.topics().describe(principal, spec));
    }

    @Override
    public CompletableFuture<Void> discard(Principal principal, TopicSpec topic) {
        return env.topics().delete(env.proposals().discardTopic(image(), topic), env.timeout());
    }

    static QueueImage restored(ClusterImage image, Queue queue, TopicId topic) {
        QueueImage original;
        try {
            original = Wire.queue(QueueRecord.parseFrom(queue.getDefinition()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "A queue definition is invalid: " + e.getMessage(), e);
        }
        if (original.policy().range().any() && image.featureLevel() < Feature.QUEUE_RANGES.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Queue '" + original.name()
                            + "' has a time range, which needs feature level 4; run gq-admin finalize-upgrade.");
        }
        String letters =
                queue.getDeadLetterTopic().isEmpty() ? original.policy().deadLetterTopic() : queue.getDeadLetterTopic();
        return new QueueImage(
                RowTranslation.queueId(original.id(), topic),
                queue.getName().isEmpty() ? original.name() : queue.getName(),
                original.firstPartitions(),
                original.fromStart(),
                original.policy().withDeadLetterTopic(TopicName.check(letters)).validated(),
                original.shareGroup(),
                original.startOffsets(),
                image.featureLevel() >= Feature.FORMER_QUEUE_NAMES.level() ? original.namesSoFar() : List.of());
    }

    private void checkRoom(TopicSpec spec, int partition) {
        TopicImage topic = env.router().topic(spec);
        env.tenants().checkRoom(topic.name());
        env.room().check(topic, partition);
    }

    private HostedPartition leader(TopicSpec topic, int partition) {
        var unused = image();
        return env.router().leader(topic, partition);
    }

    private ClusterImage image() {
        ClusterImage image = env.images().current();
        if (!env.images().has(Feature.LOADING)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Restoring and importing need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        return image;
    }
}
