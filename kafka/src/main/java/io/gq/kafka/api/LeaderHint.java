package io.gq.kafka.api;

import io.gq.core.service.Address;
import io.gq.core.service.ClusterService;
import io.gq.core.service.TopicSpec;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A partition's leader, sent with a rejection so that the client can retry there without a Metadata request or backoff (KIP-951).
 *
 * @param rack as in Metadata, because franz-go takes a different rack for a different broker and drops its connections
 */
public record LeaderHint(
        int node, int epoch, Address address, @Nullable String rack) {

    /**
     * Returns the leader if it is known and has the client's listener.
     *
     * @param topicId zero if the request names the topic
     */
    public static Optional<LeaderHint> find(
            ClusterService cluster, RequestContext context, String topic, Uuid topicId, int partition) {
        TopicSpec spec = new TopicSpec(
                Optional.of(topicId).filter(id -> !id.equals(Uuid.ZERO_UUID)).map(TopicLookup::id), topic);
        return cluster.leader(context.principal(), context.listener(), spec, partition)
                .flatMap(leader -> Optional.ofNullable(leader.address())
                        .map(address -> new LeaderHint(
                                leader.node().value(),
                                (int) leader.term(),
                                address,
                                leader.rack().isEmpty() ? null : leader.rack())));
    }
}
