package io.gq.broker.routes;

import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.RoutePeerClient;
import io.gq.broker.service.Router;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.record.BatchLimit;
import io.gq.core.time.Scheduler;
import io.gq.partition.state.route.RouteVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What routing needs of its broker and of the cluster.
 *
 * @param alive whether a broker was heard from recently
 * @param timeout for a call to another broker
 */
record RouteCluster(
        NodeId self,
        ImageHolder images,
        LeaderTable leaders,
        HostedPartitions hosted,
        Router router,
        Supplier<CompletableFuture<ClusterImage>> latestImage,
        Predicate<NodeId> alive,
        Function<TopicImage, TopicConfig> configs,
        RoutePeerClient peers,
        Scheduler scheduler,
        Duration timeout) {

    RouteVersion.Destination destination(TopicImage topic) {
        TopicConfig config = configs.apply(topic);
        return new RouteVersion.Destination(
                topic.partitions().size(),
                Math.min(config.maxMessageSize(), BatchLimit.of(images).producedBytesMax()),
                config.cleanup().compacts());
    }

    /** @throws BrokerException LEADER_NOT_AVAILABLE */
    NodeId leader(TopicImage topic, int partition) {
        return leaders.leaderOf(Router.partition(topic, partition).group())
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "Partition " + partition + " of topic '" + topic.name() + "' has no leader."))
                .node();
    }
}
