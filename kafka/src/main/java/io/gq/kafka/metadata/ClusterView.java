package io.gq.kafka.metadata;

import io.gq.core.NodeId;
import io.gq.core.TopicName;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.Address;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.TopicDescription;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.RequestContext;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** One snapshot of the cluster's metadata, as the clients of one listener can use it. */
final class ClusterView {
    private final CutOffMetadata cutOff;
    private final ClusterService.Metadata metadata;
    private final Map<NodeId, Broker> reachable = new TreeMap<>();
    private final Set<NodeId> alive = new HashSet<>();

    /** A broker that has the client's listener. */
    record Broker(int id, Address address, @Nullable String rack, boolean alive) {}

    /** @param inSync the replicas on live brokers; Raft has no in-sync set */
    record Partition(
            Errors error,
            int leader,
            int leaderEpoch,
            List<Integer> replicas,
            List<Integer> inSync,
            List<Integer> offline) {}

    private ClusterView(CutOffMetadata cutOff) {
        this.cutOff = cutOff;
        this.metadata = cutOff.metadata();
        // A restarted broker can win an election before the controller has recorded that it is alive.
        for (ClusterService.TopicMetadata topic : metadata.topics()) {
            if (topic.topic() != null) {
                topic.topic().partitions().stream()
                        .map(TopicDescription.Partition::leader)
                        .filter(Objects::nonNull)
                        .forEach(alive::add);
            }
        }
        for (BrokerDescription broker : metadata.brokers()) {
            if (broker.alive()) {
                alive.add(broker.node());
            }
            if (broker.address() != null) {
                String rack = broker.rack().isEmpty() ? null : broker.rack();
                reachable.put(
                        broker.node(),
                        new Broker(broker.node().value(), broker.address(), rack, alive.contains(broker.node())));
            }
        }
    }

    static ClusterView ofAllTopics(ClusterService cluster, RequestContext context) {
        return load(cluster, context, List.of());
    }

    static ClusterView of(ClusterService cluster, RequestContext context, Collection<String> topics) {
        return load(cluster, context, topics.isEmpty() ? ClusterService.NO_TOPICS : List.copyOf(topics));
    }

    /** Clients would take an empty response for an empty cluster, whereas a closed connection sends them to another broker. */
    private static ClusterView load(ClusterService cluster, RequestContext context, List<String> topics) {
        ClusterView view = new ClusterView(CutOffMetadata.of(cluster, context, topics));
        if (view.brokers().noneMatch(Broker::alive)) {
            throw new CloseConnectionException("no broker with this listener is known to be alive");
        }
        return view;
    }

    CutOffMetadata cutOff() {
        return cutOff;
    }

    String clusterId() {
        return metadata.clusterId();
    }

    /** Admin clients send their changes here. Any broker forwards them, so another one stands in for an unreachable controller. */
    int controllerId() {
        Broker controller = metadata.controller() == null ? null : reachable.get(metadata.controller());
        return controller != null && controller.alive()
                ? controller.id()
                : brokers().filter(Broker::alive).findFirst().orElseThrow().id();
    }

    Stream<Broker> brokers() {
        return reachable.values().stream();
    }

    /** Returns the topics by name, without internal ones. */
    Map<String, ClusterService.TopicMetadata> topics() {
        Map<String, ClusterService.TopicMetadata> topics = new TreeMap<>();
        metadata.topics().stream()
                .filter(topic -> !TopicName.isInternal(topic.name()))
                .forEach(topic -> topics.put(topic.name(), topic));
        return topics;
    }

    /** The topics with partitions that are electing their first leader. */
    List<String> startingTopics() {
        return metadata.topics().stream()
                .filter(topic -> !TopicName.isInternal(topic.name())
                        && topic.topic() != null
                        && topic.topic().partitions().stream().anyMatch(TopicDescription.Partition::starting))
                .map(ClusterService.TopicMetadata::name)
                .toList();
    }

    Partition partition(TopicDescription.Partition partition) {
        List<Integer> replicas = ids(partition, node -> true);
        List<Integer> inSync = ids(partition, alive::contains);
        List<Integer> offline = ids(partition, node -> !alive.contains(node));
        NodeId leader = partition.leader();
        return leader == null || !reachable.containsKey(leader)
                ? new Partition(Errors.LEADER_NOT_AVAILABLE, -1, RecordBatch.NO_LEADER_EPOCH, replicas, inSync, offline)
                : new Partition(Errors.NONE, leader.value(), (int) partition.leaderTerm(), replicas, inSync, offline);
    }

    private static List<Integer> ids(TopicDescription.Partition partition, Predicate<NodeId> filter) {
        return partition.replicas().stream().filter(filter).map(NodeId::value).toList();
    }
}
