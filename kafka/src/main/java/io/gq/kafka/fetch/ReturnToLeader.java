package io.gq.kafka.fetch;

import io.gq.core.NodeId;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.ClusterService;
import io.gq.core.service.TopicDescription;
import io.gq.kafka.api.RequestContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the leader that a follower names as the preferred replica when it rejects a fetch. franz-go otherwise stays with the follower until
 * the leader epoch changes, which neither a lagging nor a removed replica causes. It serves one request, and is not thread-safe.
 */
final class ReturnToLeader {
    private final ClusterService cluster;
    private final RequestContext context;
    private final Map<String, List<TopicDescription.Partition>> topics = new HashMap<>();

    ReturnToLeader(ClusterService cluster, RequestContext context) {
        this.cluster = cluster;
        this.context = context;
    }

    /**
     * Returns nothing if this broker is the leader, or if the consumer knows another epoch. Such a consumer must refresh its metadata, which
     * librdkafka and franz-go omit after a redirect.
     */
    Optional<NodeId> leader(String topic, int partition, int clientEpoch) {
        List<TopicDescription.Partition> partitions = topics.computeIfAbsent(topic, this::lastKnown);
        if (partition < 0 || partition >= partitions.size()) {
            return Optional.empty();
        }
        return Optional.of(partitions.get(partition))
                .filter(known -> clientEpoch == RecordBatch.NO_LEADER_EPOCH || clientEpoch == known.leaderTerm())
                .map(TopicDescription.Partition::leader)
                .filter(leader ->
                        !leader.equals(cluster.node(context.principal()).node()));
    }

    /** The consumer may reach a leader from which this broker is cut off. */
    private List<TopicDescription.Partition> lastKnown(String topic) {
        return cluster.lastKnownMetadata(context.principal(), context.listener(), List.of(topic)).topics().stream()
                .map(ClusterService.TopicMetadata::topic)
                .filter(Objects::nonNull)
                .findFirst()
                .map(TopicDescription::partitions)
                .orElse(List.of());
    }
}
