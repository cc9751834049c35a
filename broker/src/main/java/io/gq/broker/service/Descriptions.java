package io.gq.broker.service;

import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.metadata.BrokerVersions.Known;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.metadata.Quorum;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ListenerAddress;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig;
import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.service.Address;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.TopicDescription;
import io.gq.proto.v1.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Topics and brokers as callers are told of them: the image and the soft state beside it in one. Safe for use by many threads. */
public final class Descriptions {

    private final LeaderTable leaders;
    private final BrokerShares shares;
    private final Function<GroupId, Optional<LeaderTable.Leader>> leaderOf;
    private final Predicate<GroupId> isNew;
    private final PeerTable peers;
    private final Predicate<NodeId> heard;
    private final Predicate<NodeId> diskFull;
    private final ToIntFunction<NodeId> corruptReplicas;
    private final BrokerVersions versions;
    private final Function<TopicImage, TopicConfig> configInForce;

    /**
     * @param isNew whether a partition was created a moment ago
     * @param heard whether a node was heard of lately; this node always was
     */
    public Descriptions(
            LeaderTable leaders,
            Predicate<GroupId> isNew,
            PeerTable peers,
            Predicate<NodeId> heard,
            Predicate<NodeId> diskFull,
            ToIntFunction<NodeId> corruptReplicas,
            BrokerVersions versions,
            Function<TopicImage, TopicConfig> configInForce) {
        this.leaders = leaders;
        this.shares = new BrokerShares(leaders);
        this.leaderOf = leaders::leaderOf;
        this.isNew = isNew;
        this.peers = peers;
        this.heard = heard;
        this.diskFull = diskFull;
        this.corruptReplicas = corruptReplicas;
        this.versions = versions;
        this.configInForce = configInForce;
    }

    private Descriptions(Descriptions current, Function<GroupId, Optional<LeaderTable.Leader>> leaderOf) {
        this.leaders = current.leaders;
        this.shares = current.shares;
        this.leaderOf = leaderOf;
        this.isNew = current.isNew;
        this.peers = current.peers;
        this.heard = node -> true;
        this.diskFull = current.diskFull;
        this.corruptReplicas = current.corruptReplicas;
        this.versions = current.versions;
        this.configInForce = current.configInForce;
    }

    /** Descriptions in which only the controller's record, and not this node's own view, makes another broker count as failed. */
    Descriptions lastKnown(ClusterImage image, NodeId self) {
        return new Descriptions(
                this,
                group -> leaders.leaderOf(group)
                        .or(() -> leaders.lastLeaderOf(group)
                                .filter(last -> !last.node().equals(self) && image.isAlive(last.node()))));
    }

    TopicDescription topic(TopicImage topic) {
        return new TopicDescription(
                topic.id(),
                topic.name(),
                configInForce.apply(topic).values(),
                topic.config(),
                topic.partitions().stream().map(p -> partition(topic.name(), p)).toList(),
                topic.loading(),
                topic.source(),
                topic.annotations());
    }

    private TopicDescription.Partition partition(String topic, PartitionImage partition) {
        // Read first, or a partition that is elected in between would look as if it had lost its leader.
        boolean starting = isStarting(partition.group());
        LeaderTable.Leader leader = leaderOf.apply(partition.group()).orElse(null);
        BrokerException error = leader != null
                ? null
                : Quorum.missing(new TopicPartition(topic, partition.partition()), partition, heard)
                        .orElse(null);
        return new TopicDescription.Partition(
                partition.partition(),
                partition.group(),
                leader == null ? null : leader.node(),
                leader == null ? 0 : leader.term(),
                partition.replicas(),
                error,
                leader == null && starting);
    }

    boolean hearsMajority(List<NodeId> nodes) {
        return 2 * nodes.stream().filter(heard).count() > nodes.size();
    }

    /** Whether a partition without a leader is only waiting for its first election. */
    boolean isStarting(GroupId group) {
        return leaders.endOf(group).isEmpty() && isNew.test(group);
    }

    /** @param listener of the caller: the broker is told by its address of the same name */
    BrokerDescription broker(ClusterImage image, BrokerImage broker, String listener) {
        NodeId node = broker.node();
        BrokerShares.Counts counts = shares.in(image);
        Map<String, Address> listeners = new HashMap<>();
        broker.listeners().forEach((name, address) -> listeners.put(name, address(address)));
        Optional<Known> version = versions.of(node);
        boolean alive = broker.alive() && heard.test(node);
        return new BrokerDescription(
                node,
                broker.incarnation(),
                address(broker, listener),
                listeners,
                broker.rack(),
                alive,
                counts.replicas(node),
                counts.leaders(node),
                version.map(Known::version).orElse(""),
                version.map(Known::featureLevel).orElse(0),
                alive && diskFull.test(node),
                alive ? corruptReplicas.applyAsInt(node) : 0);
    }

    /** Where clients of that listener reach the node; null if that is not known. */
    @Nullable
    Address address(ClusterImage image, NodeId node, String listener) {
        return peers.endpoint(node, listener)
                .map(Descriptions::address)
                .or(() -> image.broker(node).map(broker -> address(broker, listener)))
                .orElse(null);
    }

    private @Nullable Address address(BrokerImage broker, String listener) {
        return peers.endpoint(broker.node(), listener)
                .map(Descriptions::address)
                .or(() -> Optional.ofNullable(broker.listeners().get(listener)).map(Descriptions::address))
                .orElse(null);
    }

    private static Address address(Endpoint endpoint) {
        return new Address(endpoint.getHost(), endpoint.getPort());
    }

    private static Address address(ListenerAddress address) {
        return new Address(address.host(), address.port());
    }
}
