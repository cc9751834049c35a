package io.gq.broker.service;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.ControllerProposals;
import io.gq.controller.ManualPlacement;
import io.gq.controller.NewTopic;
import io.gq.controller.Proposal;
import io.gq.controller.ReplicaCapacity;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.controller.placement.BrokerLoad;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.TopicPartition;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.ValidateLoadRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Topics, kept in the controller's log: choices are made from this node's image and proposed to the controller's leader. */
public final class ControllerTopicService implements TopicService {

    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final ImageHolder images;
    private final Router router;
    private final LeaderTable leaders;
    private final Descriptions descriptions;
    private final Supplier<Map<NodeId, BrokerLoad>> loads;
    private final Supplier<Map<NodeId, Integer>> capacities;
    private final PendingPlacements pending;

    /**
     * @param loads how much each broker has to do: new partitions go where there is least
     * @param capacities how many replicas each broker can hold
     */
    public ControllerTopicService(
            ControllerProposals proposals,
            MetadataChanges changes,
            ImageHolder images,
            Router router,
            LeaderTable leaders,
            Descriptions descriptions,
            Supplier<Map<NodeId, BrokerLoad>> loads,
            Supplier<Map<NodeId, Integer>> capacities) {
        this.proposals = proposals;
        this.changes = changes;
        this.images = images;
        this.router = router;
        this.leaders = leaders;
        this.descriptions = descriptions;
        this.loads = loads;
        this.capacities = capacities;
        this.pending = new PendingPlacements(images::ready);
    }

    @Override
    public CompletableFuture<TopicDescription> create(Principal principal, NewTopic topic, Duration waitMax) {
        TopicName.check(topic.name());
        Proposal proposal = pending.reserve(loads.get(), (image, load) -> creation(image, load, topic));
        TopicId id = Wire.topicId(proposal.command().getCreateTopic().getTopicId());
        return changes.propose(
                        proposal,
                        ErrorCode.TOPIC_EXISTS,
                        image -> image.topic(id).isPresent())
                .whenComplete((image, failure) -> pending.release(proposal))
                .thenCompose(image -> writable(id, waitMax));
    }

    @Override
    public TopicDescription preview(Principal principal, NewTopic topic) {
        return previewOf(creation(topic), topic.name());
    }

    /** Like {@link #create}, for a topic in state {@code loading}. Also succeeds if another call has just created it with this source. */
    public CompletableFuture<TopicDescription> createLoading(NewTopic topic, String source, Duration waitMax) {
        return changes.propose(
                        proposals.loading(images.ready(), creation(topic), source),
                        ErrorCode.TOPIC_EXISTS,
                        image -> image.topic(topic.name())
                                .filter(found -> found.source().equals(source))
                                .isPresent())
                .thenCompose(image ->
                        writable(router.topic(TopicSpec.named(topic.name())).id(), waitMax));
    }

    /** Returns the image that would result if the topic were created or changed in this one. */
    public ClusterImage previewLoad(ClusterImage image, ValidateLoadRequest.Topic planned) {
        NewTopic topic =
                new NewTopic(planned.getName(), planned.getPartitions(), planned.getReplicas(), planned.getConfigMap());
        if (!planned.getExists()) {
            return creation(image, loads.get(), topic).preview();
        }
        TopicSpec spec = TopicSpec.named(TopicName.check(topic.name()));
        ClusterImage altered = proposals
                .alterTopic(image, spec, topic.config(), planned.getUnsetList())
                .preview();
        if (altered.topic(topic.name()).orElseThrow().partitions().size() >= topic.partitions()) {
            return altered;
        }
        return placed(altered, proposals.addPartitions(altered, loads.get(), spec, topic.partitions()), List.of())
                .preview();
    }

    public TopicDescription describe(TopicImage topic) {
        return descriptions.topic(topic);
    }

    private Proposal creation(NewTopic topic) {
        TopicName.check(topic.name());
        return creation(images.ready(), loads.get(), topic);
    }

    private Proposal creation(ClusterImage image, Map<NodeId, BrokerLoad> load, NewTopic topic) {
        TopicName.check(topic.name());
        Proposal proposal = proposals.createTopic(
                image,
                load,
                new io.gq.controller.NewTopic(topic.name(), topic.partitions(), topic.replicas(), topic.config()));
        return placed(image, proposal, topic.placement());
    }

    private Proposal placed(ClusterImage image, Proposal proposal, List<List<NodeId>> placement) {
        return ReplicaCapacity.limit(image, ManualPlacement.apply(image, proposal, placement), capacities.get());
    }

    private Proposal addition(
            ClusterImage image,
            Map<NodeId, BrokerLoad> load,
            String topic,
            int partitions,
            List<List<NodeId>> placement) {
        TopicSpec spec = TopicSpec.named(TopicName.check(topic));
        return placed(image, proposals.addPartitions(image, load, spec, partitions), placement);
    }

    private Proposal alteration(Principal principal, String topic, Map<String, String> set, List<String> unset) {
        TopicSpec spec = TopicSpec.named(TopicName.check(topic));
        return proposals.alterTopic(expected(principal, images.current(), topic), spec, set, unset);
    }

    /** Returns the image, unless its topic is not the one that the caller means. A proposal names the id that it finds there. */
    private static ClusterImage expected(Principal principal, ClusterImage image, String topic) {
        image.topic(topic).ifPresent(found -> principal.requireExpected(found.identity()));
        return image;
    }

    private TopicDescription previewOf(Proposal proposal, String topic) {
        return descriptions.topic(proposal.preview().topic(topic).orElseThrow());
    }

    @Override
    public CompletableFuture<TopicDescription> addPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement, Duration waitMax) {
        Proposal proposal = pending.reserve(
                loads.get(),
                (image, load) -> addition(expected(principal, image, topic), load, topic, partitions, placement));
        TopicId id = Wire.topicId(proposal.command().getAddPartitions().getTopicId());
        return changes.propose(
                        proposal,
                        ErrorCode.INVALID_PARTITIONS,
                        image -> image.topic(id)
                                .filter(t -> t.partitions().size() == partitions)
                                .isPresent())
                .whenComplete((image, failure) -> pending.release(proposal))
                .thenCompose(image -> writable(id, waitMax));
    }

    @Override
    public CompletableFuture<TopicDescription> alter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        Proposal proposal = alteration(principal, topic, set, unset);
        TopicId id = Wire.topicId(proposal.command().getAlterTopic().getTopicId());
        return changes.propose(proposal).thenApply(image -> descriptions.topic(topic(image, id)));
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String topic, Duration waitMax) {
        TopicName.check(topic);
        return delete(
                proposals.deleteTopic(expected(principal, images.current(), topic), TopicSpec.named(topic)), waitMax);
    }

    public CompletableFuture<Void> delete(Proposal proposal, Duration waitMax) {
        TopicId id = Wire.topicId(proposal.command().getDeleteTopic().getTopicId());
        return changes.propose(
                        proposal,
                        ErrorCode.UNKNOWN_TOPIC,
                        image -> image.topic(id).isEmpty())
                .thenCompose(image -> filesGone(id, waitMax));
    }

    @Override
    public TopicDescription previewAddPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement) {
        return previewOf(addition(images.current(), loads.get(), topic, partitions, placement), topic);
    }

    @Override
    public TopicDescription previewAlter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        return previewOf(alteration(principal, topic, set, unset), topic);
    }

    @Override
    public Optional<String> nameOf(Principal principal, TopicId id) {
        return images.ready().topic(id).or(() -> images.current().topic(id)).map(TopicImage::name);
    }

    @Override
    public List<TopicDescription> list(Principal principal) {
        return images.ready().topics().stream()
                .filter(topic -> !TopicName.isInternal(topic.name()))
                .map(descriptions::topic)
                .toList();
    }

    @Override
    public TopicDescription describe(Principal principal, TopicSpec topic) {
        return descriptions.topic(router.topic(topic));
    }

    private CompletableFuture<TopicDescription> writable(TopicId id, Duration waitMax) {
        TopicImage topic = topic(images.ready(), id);
        if (waitMax.isZero()) {
            return CompletableFuture.completedFuture(descriptions.topic(topic));
        }
        return changes.leadersShow(() -> leaderless(topic) == null, waitMax).thenApply(inTime -> {
            PartitionImage without = leaderless(topic);
            if (without != null) {
                throw new BrokerException(
                        ErrorCode.TIMEOUT, // whoever asks again is told that the topic exists
                        "topic '" + topic.name() + "' was created, but "
                                + new TopicPartition(topic.name(), without.partition()) + " has no leader after "
                                + waitMax.toMillis() + " ms");
            }
            return descriptions.topic(topic(images.ready(), id));
        });
    }

    private @Nullable PartitionImage leaderless(TopicImage topic) {
        for (PartitionImage partition : topic.partitions()) {
            if (leaders.leaderOf(partition.group()).isEmpty()) {
                return partition;
            }
        }
        return null;
    }

    private CompletableFuture<Void> filesGone(TopicId id, Duration waitMax) {
        return waitMax.isZero()
                ? CompletableFuture.completedFuture(null)
                : changes.shows(image -> filesGone(image, id), waitMax).thenApply(inTime -> null);
    }

    /** From the disks of live brokers: a dead one deletes them when it is back. */
    private static boolean filesGone(ClusterImage image, TopicId id) {
        return image.deletedTopic(id)
                .map(topic -> topic.pending().stream()
                        .noneMatch(node ->
                                image.broker(node).map(BrokerImage::alive).orElse(false)))
                .orElse(true);
    }

    private static TopicImage topic(ClusterImage image, TopicId id) {
        return image.topic(id)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_TOPIC, "the topic with id " + id + " was deleted during the request"));
    }
}
