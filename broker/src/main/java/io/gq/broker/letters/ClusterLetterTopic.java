package io.gq.broker.letters;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.broker.service.MetadataChanges;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicService;
import io.gq.core.time.Waits;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.LetterBatch;
import io.gq.proto.v1.ReadLettersResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches a dead-letter topic through peer calls. Thread-safe. */
public final class ClusterLetterTopic implements LetterTopic {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLetterTopic.class);

    /** At feature level 2, each letter needs a call of its own. */
    private static final int LEVEL2_CALLS_MAX = 200;

    /** @param topics without authorization: the queue's creator was allowed to write to the topic */
    public record Cluster(
            ImageHolder images,
            LeaderTable leaders,
            QueuePeerClient peers,
            ControllerProposals proposals,
            MetadataChanges changes,
            TopicService topics,
            Duration timeout,
            Waits waits) {}

    private final Cluster cluster;
    private final QueueImage queue;
    private final Blocking blocking;

    public ClusterLetterTopic(Cluster cluster, QueueImage queue) {
        this.cluster = cluster;
        this.queue = queue;
        this.blocking = new Blocking(cluster.waits());
    }

    /** The settings with which a missing dead-letter topic is created. */
    public static TopicService.NewTopic newTopic(String name) {
        return new TopicService.NewTopic(name, 1, 0, Map.of());
    }

    @Override
    public Optional<Info> find() {
        return cluster.images()
                .current()
                .topic(name())
                .map(topic -> new Info(
                        topic.id(), topic.partitions().size(), !topic.source().isEmpty() && !topic.loading()));
    }

    @Override
    public Info findOrCreate() {
        if (find().isEmpty()) {
            TopicName.checkAutoCreation(name());
            blocking.await(cluster.topics().create(Principal.ANONYMOUS, newTopic(name()), cluster.timeout()));
            LOG.warn("created a missing dead-letter topic queue={} topic={}", queue.name(), name());
        }
        return find().orElseThrow(() -> unavailable(name()));
    }

    @Override
    public boolean deleted(TopicId topic) {
        ClusterImage image = cluster.images().current();
        if (image.topic(topic).isPresent()) {
            return false;
        }
        // The topic may be newer than this image.
        return blocking.await(cluster.changes().latest()).topic(topic).isEmpty();
    }

    @Override
    public List<AppendBatchResponse> append(TopicId topic, int partition, List<LetterBatch> letters) {
        GroupId group = group(topic, partition);
        NodeId leader = leader(group, name());
        if (cluster.images().has(Feature.STORED_TABLES)) {
            return blocking.await(cluster.peers().appendLetters(leader, group, letters))
                    .getResultsList();
        }
        List<CompletableFuture<AppendBatchResponse>> calls = letters.stream()
                .limit(LEVEL2_CALLS_MAX)
                .map(letter -> appendAtLevel2(leader, group, letter))
                .toList();
        return calls.stream().map(blocking::await).toList();
    }

    private CompletableFuture<AppendBatchResponse> appendAtLevel2(NodeId leader, GroupId group, LetterBatch letter) {
        ByteBuffer batch = LetterLog.withProducerId(letter);
        return cluster.peers()
                .appendBatch(leader, group, UnsafeByteOperations.unsafeWrap(batch))
                .exceptionally(LetterLog::failed);
    }

    @Override
    public ReadLettersResponse read(TopicId topic, int partition, List<Long> offsets) {
        GroupId group = group(topic, partition);
        return blocking.await(cluster.peers().readLetters(leader(group, name()), group, offsets));
    }

    @Override
    public List<GroupOffset> redriveNotes() {
        List<PartitionImage> shards = cluster.images()
                .current()
                .topic(CoordinatorTopic.NAME)
                .map(TopicImage::partitions)
                .orElse(List.of());
        if (shards.isEmpty()) {
            return List.of();
        }
        int shard = CoordinatorTopic.shardOf(CoordinatorTopic.REDRIVE_PREFIX + queue.name(), shards.size());
        NodeId coordinator = leader(shards.get(shard).group(), CoordinatorTopic.NAME);
        try {
            return blocking.await(cluster.peers().readRedriveNotes(coordinator, queue.name()))
                    .getOffsetsList();
        } catch (BrokerException e) {
            if (e.code() == ErrorCode.UNKNOWN_GROUP) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public String name() {
        return queue.policy().deadLetterTopic();
    }

    private GroupId group(TopicId topic, int partition) {
        return cluster.images()
                .image()
                .topic(topic)
                .flatMap(found -> found.partition(partition))
                .orElseThrow(() -> unavailable(name()))
                .group();
    }

    private NodeId leader(GroupId group, String topic) {
        return cluster.leaders()
                .leaderOf(group)
                .orElseThrow(() -> unavailable(topic))
                .node();
    }

    private BrokerException unavailable(String topic) {
        return new BrokerException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "The dead letters of queue '" + queue.name() + "' are unavailable because topic '" + topic
                        + "' has no leader.");
    }
}
