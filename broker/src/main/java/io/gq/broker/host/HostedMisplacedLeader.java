package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.ReplicaClient;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A partition led here, as {@link PreferredLeaderMover} sees it. */
public record HostedMisplacedLeader(
        HostedPartition partition, NodeId preferred, ImageHolder images, ReplicaClient replicas)
        implements PreferredLeaderMover.MisplacedLeader {

    /** Empty while the partition's replicas are changing. */
    static Optional<NodeId> preferred(ClusterImage image, HostedPartition partition) {
        return image.group(partition.id())
                .filter(found -> found.partition().assignment().step().isEmpty())
                .map(found -> found.partition().preferredLeader());
    }

    @Override
    public TopicPartition name() {
        return partition.name();
    }

    @Override
    public GroupId group() {
        return partition.id();
    }

    @Override
    public long term() {
        return partition.leaderTerm();
    }

    @Override
    public long lag() {
        if (preferred(images.image(), partition).filter(preferred::equals).isEmpty()) {
            return Long.MAX_VALUE; // reassigned while it waited for its turn
        }
        return partition.group().status().lags().entrySet().stream()
                .filter(lag -> lag.getKey().node().equals(preferred))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public CompletableFuture<Void> handOver(Duration timeout) {
        return replicas.describe(preferred, partition.id(), false).thenCompose(status -> {
            if (status.getDamaged()) { // it would hand it back
                throw new BrokerException(
                        ErrorCode.REPLICA_DAMAGED, "the replica on node " + preferred + " is damaged");
            }
            return partition.group().transferLeadership(preferred, timeout);
        });
    }
}
