package io.gq.broker.grpc;

import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.NodeId;
import io.gq.core.service.Address;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.ClusterService.Leader;
import io.gq.core.service.ClusterService.Metadata;
import io.gq.core.service.ClusterService.TopicMetadata;
import io.gq.core.service.TopicDescription;
import io.gq.proto.v1.BrokerInfo;
import io.gq.proto.v1.DescribeClusterResponse;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.LeaderHint;
import io.gq.proto.v1.MeshPeer;
import io.gq.proto.v1.MetadataResponse;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.TopicInfo;
import org.jspecify.annotations.Nullable;

/** What the services answer, as messages. */
public final class Responses {

    private Responses() {}

    static MetadataResponse metadata(Metadata metadata) {
        MetadataResponse.Builder response = MetadataResponse.newBuilder()
                .setClusterId(metadata.clusterId())
                .setControllerId(idOrZero(metadata.controller()))
                .setImageVersion(metadata.imageVersion());
        metadata.brokers().forEach(broker -> response.addBrokers(broker(broker)));
        metadata.topics().forEach(topic -> response.addTopics(topic(topic)));
        return response.build();
    }

    private static TopicInfo topic(TopicMetadata found) {
        if (found.topic() != null) {
            return topic(found.topic());
        }
        TopicInfo.Builder info = TopicInfo.newBuilder().setName(found.name());
        if (found.error() != null) {
            info.setError(ErrorMapping.toProto(found.error()));
        }
        return info.build();
    }

    public static TopicInfo topic(TopicDescription topic) {
        TopicInfo.Builder info = TopicInfo.newBuilder()
                .setName(topic.name())
                .setId(Wire.topicId(topic.id()))
                .setLoading(topic.loading())
                .setSource(topic.source())
                .putAllAnnotations(topic.annotations())
                .putAllConfig(topic.config());
        topic.partitions().forEach(partition -> info.addPartitions(partition(partition)));
        return info.build();
    }

    private static PartitionInfo partition(TopicDescription.Partition partition) {
        PartitionInfo.Builder info = PartitionInfo.newBuilder()
                .setPartition(partition.partition())
                .setGroupId(partition.group().toString())
                .setLeader(idOrZero(partition.leader()))
                .setLeaderTerm(partition.leaderTerm())
                .setStarting(partition.starting());
        if (partition.error() != null) {
            info.setError(ErrorMapping.toProto(partition.error()));
        }
        partition.replicas().forEach(node -> info.addReplicas(node.value()));
        return info.build();
    }

    private static BrokerInfo broker(BrokerDescription broker) {
        BrokerInfo.Builder info = BrokerInfo.newBuilder()
                .setNodeId(broker.node().value())
                .setEndpoint(broker.address() == null ? Endpoint.getDefaultInstance() : endpoint(broker.address()))
                .setRack(broker.rack())
                .setAlive(broker.alive())
                .setIncarnation(broker.incarnation())
                .setReplicas(broker.replicas())
                .setLeaders(broker.leaders())
                .setVersion(broker.version())
                .setFeatureLevel(broker.featureLevel())
                .setDiskFull(broker.diskFull())
                .setCorruptReplicas(broker.corruptReplicas());
        broker.listeners().forEach((name, address) -> info.putListeners(name, endpoint(address)));
        return info.build();
    }

    public static DescribeClusterResponse cluster(ClusterDescription cluster) {
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder()
                .setClusterId(cluster.clusterId())
                .setControllerId(idOrZero(cluster.controller()))
                .setImageVersion(cluster.imageVersion())
                .setFeatureLevel(cluster.featureLevel())
                .setTopics(cluster.topics())
                .setPartitions(cluster.partitions())
                .setLeaderlessPartitions(cluster.leaderlessPartitions())
                .setStartingPartitions(cluster.startingPartitions())
                .setAnsweredBy(cluster.answeredBy().value());
        cluster.controllerVoters().forEach(node -> response.addControllerVoters(node.value()));
        cluster.brokers().forEach(broker -> response.addBrokers(broker(broker)));
        cluster.mesh()
                .forEach(peer -> response.addMesh(MeshPeer.newBuilder()
                        .setNodeId(peer.node().value())
                        .setState(peer.state())
                        .setSilentMs(peer.silentMs())
                        .setLimitMs(peer.limitMs())
                        .setGapMaxMs(peer.gapMaxMs())
                        .setDeaths(peer.deaths())));
        return response.build();
    }

    static LeaderHint leader(Leader leader) {
        LeaderHint.Builder hint =
                LeaderHint.newBuilder().setNodeId(leader.node().value()).setTerm(leader.term());
        if (leader.address() != null) {
            hint.setEndpoint(endpoint(leader.address()));
        }
        return hint.build();
    }

    private static Endpoint endpoint(Address address) {
        return Endpoint.newBuilder()
                .setHost(address.host())
                .setPort(address.port())
                .build();
    }

    private static int idOrZero(@Nullable NodeId node) {
        return node == null ? 0 : node.value();
    }
}
