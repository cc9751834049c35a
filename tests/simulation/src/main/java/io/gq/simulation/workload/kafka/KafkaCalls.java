package io.gq.simulation.workload.kafka;

import io.gq.controller.image.Wire;
import io.gq.core.TopicId;
import io.gq.core.TopicPartition;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;

/** One actor's connections to the Kafka listeners. Each call is one attempt, and any error in its response is a {@link CallFailure}. */
final class KafkaCalls {

    private final Router router;
    private final Map<Integer, BrokerConnection> connections = new HashMap<>();

    KafkaCalls(Router router) {
        this.router = router;
    }

    static Uuid id(Topic topic) {
        TopicId id = Wire.topicId(topic.id());
        return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
    }

    Router router() {
        return router;
    }

    /** Draws a version of an API, because clients of every age connect. */
    int version(int min, int max) {
        return Draw.between(router.stage().random(), min, max);
    }

    BrokerConnection connection(int node) {
        BrokerConnection connection = connections.get(node);
        if (connection == null || !connection.isOpen()) {
            connection = BrokerConnection.open(router.client(), node);
            connections.put(node, connection);
        }
        return connection;
    }

    /** Leaves the errors in the response to the caller. */
    AbstractResponse exchange(int node, ApiMessage request, int version, Duration timeout) {
        BrokerConnection connection = connection(node);
        return connection.receive(connection.send(request, version), timeout);
    }

    ApiMessage at(int node, ApiMessage request, int version) {
        return KafkaFailures.check(exchange(node, request, version, Router.ATTEMPT))
                .data();
    }

    ApiMessage atLeader(TopicPartition partition, ApiMessage request, int version) {
        return router.onceAtLeader(partition, node -> at(node, request, version));
    }

    /** @param key a group or a transactional id */
    ApiMessage atCoordinator(String key, ApiMessage request, int version) {
        return router.onceAtCoordinator(key, node -> at(node, request, version));
    }

    /** @param request names the group and its member; the group has a topic of the same name */
    void commit(OffsetCommitRequestData request, int partition, long offset) {
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic()
                .setName(request.groupId())
                .setPartitions(List.of(new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset)));
        atCoordinator(request.groupId(), request.setTopics(List.of(topic)), 9);
    }

    /** Retries until no transaction is about to change the offsets. */
    List<Long> committed(String group) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setRequireStable(true)
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
        var response = (OffsetFetchResponseData) router.retry(() -> atCoordinator(group, request, 9));
        return response.groups().get(0).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(OffsetFetchResponsePartitions::committedOffset)
                .toList();
    }

    /** Retries. */
    void configure(String group, Map<String, String> settings) {
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(group);
        new TreeMap<>(settings)
                .forEach((name, value) -> resource.configs()
                        .add(new AlterableConfig().setName(name).setValue(value)));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        router.retry(() -> at(router.anyBroker(), request, 1));
    }
}
