package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Samples of the admin APIs for topics, settings and storage. */
final class AdminSamples {
    private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

    private final String topic = KafkaTestBroker.topic(2);
    private int partitions = 2;

    private AdminSamples() {
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            assertThat(RecordRequests.of(topic)
                            .append(client, 0, RecordRequests.batch(1, 2, 3, 4).build())
                            .errorCode())
                    .isZero();
        }
    }

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        AdminSamples admin = new AdminSamples();
        samples.put(ApiKeys.CREATE_TOPICS, admin::createTopics);
        samples.put(ApiKeys.DELETE_TOPICS, admin::deleteTopics);
        samples.put(ApiKeys.CREATE_PARTITIONS, admin::createPartitions);
        samples.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, admin::describePartitions);
        samples.put(ApiKeys.DESCRIBE_CLUSTER, AdminSamples::describeCluster);
        samples.put(
                ApiKeys.DESCRIBE_CONFIGS,
                (client, version) -> assertThat(admin.setting(client, version, "cleanup.policy"))
                        .isEqualTo("delete"));
        samples.put(ApiKeys.ALTER_CONFIGS, admin::alterConfigs);
        samples.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, admin::alterIncrementally);
        samples.put(ApiKeys.DELETE_RECORDS, admin::deleteRecords);
        samples.put(ApiKeys.DESCRIBE_LOG_DIRS, admin::describeLogDirs);
        samples.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, admin::alterLogDirs);
        samples.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, admin::reassign);
        samples.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, AdminSamples::listReassignments);
    }

    private String createTopics(RawKafkaClient client, int version) {
        String created = KafkaTestBroker.unusedName();
        var request = new CreateTopicsRequestData().setTimeoutMs(0);
        Stream.of(created, topic)
                .forEach(name -> request.topics()
                        .add(new CreatableTopic()
                                .setName(name)
                                .setNumPartitions(-1)
                                .setReplicationFactor((short) -1)));
        assertThat(client.call(request, version, CreateTopicsResponseData.class).topics().stream()
                        .map(result -> Errors.forCode(result.errorCode())))
                .containsExactly(Errors.NONE, Errors.TOPIC_ALREADY_EXISTS);
        return created;
    }

    private void deleteTopics(RawKafkaClient client, int version) {
        String name = createTopics(client, 7);
        var request = version >= 6
                ? new DeleteTopicsRequestData()
                        .setTopics(List.of(new DeleteTopicState().setTopicId(KafkaTestBroker.topicId(name))))
                : new DeleteTopicsRequestData().setTopicNames(List.of(name));
        assertThat(client.call(request, version, DeleteTopicsResponseData.class)
                        .responses()
                        .find(name)
                        .errorCode())
                .isZero();
        assertThat(client.call(request, version, DeleteTopicsResponseData.class).responses().stream()
                        .map(result -> Errors.forCode(result.errorCode())))
                .containsExactly(version >= 6 ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private void createPartitions(RawKafkaClient client, int version) {
        var request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(++partitions)
                        .setAssignments(null));
        assertThat(Stream.of(true, false, false)
                        .map(validateOnly -> client.call(
                                request.setValidateOnly(validateOnly), version, CreatePartitionsResponseData.class))
                        .map(response ->
                                Errors.forCode(response.results().get(0).errorCode())))
                .containsExactly(Errors.NONE, Errors.NONE, Errors.INVALID_PARTITIONS);
    }

    private void describePartitions(RawKafkaClient client, int version) {
        var request = new DescribeTopicPartitionsRequestData()
                .setTopics(List.of(new TopicRequest().setName(topic)))
                .setResponsePartitionLimit(1);
        for (int i = 0; i < partitions; i++) {
            var page = client.call(request, version, DescribeTopicPartitionsResponseData.class);
            assertThat(page.topics().find(topic).partitions())
                    .extracting(partition -> partition.partitionIndex())
                    .containsExactly(i);
            assertThat(page.nextCursor())
                    .isEqualTo(
                            i + 1 == partitions
                                    ? null
                                    : new DescribeTopicPartitionsResponseData.Cursor()
                                            .setTopicName(topic)
                                            .setPartitionIndex(i + 1));
            request.setCursor(new DescribeTopicPartitionsRequestData.Cursor()
                    .setTopicName(topic)
                    .setPartitionIndex(i + 1));
        }
    }

    private static void describeCluster(RawKafkaClient client, int version) {
        var response = client.call(new DescribeClusterRequestData(), version, DescribeClusterResponseData.class);
        assertThat(response.clusterId()).isNotEmpty();
        assertThat(KafkaTestBroker.address())
                .endsWith(":" + response.brokers().find(response.controllerId()).port());
    }

    private String setting(RawKafkaClient client, int version, String name) {
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(topic)
                        .setConfigurationKeys(List.of(name))));
        return client.call(request, version, DescribeConfigsResponseData.class)
                .results()
                .get(0)
                .configs()
                .get(0)
                .value();
    }

    private void alterConfigs(RawKafkaClient client, int version) {
        alterIncrementally(client, 1);
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(topic);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig()
                        .setName("retention.ms")
                        .setValue("9000000" + version));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        assertThat(client.call(request, version, AlterConfigsResponseData.class)
                        .responses()
                        .get(0)
                        .errorCode())
                .isZero();
        assertThat(setting(client, 4, "retention.ms")).isEqualTo("9000000" + version);
        assertThat(setting(client, 4, "segment.ms")).as("an omitted setting").isEqualTo("604800000");
    }

    private void alterIncrementally(RawKafkaClient client, int version) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(topic);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName("segment.ms")
                        .setValue("8000000" + version));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        assertThat(client.call(request, version, IncrementalAlterConfigsResponseData.class)
                        .responses()
                        .get(0)
                        .errorCode())
                .isZero();
        assertThat(setting(client, 4, "segment.ms")).isEqualTo("8000000" + version);
    }

    private void deleteRecords(RawKafkaClient client, int version) {
        var request = new DeleteRecordsRequestData()
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(List.of(
                                new DeleteRecordsPartition().setOffset(version + 1L),
                                new DeleteRecordsPartition()
                                        .setPartitionIndex(1)
                                        .setOffset(1)))));
        var results = client.call(request, version, DeleteRecordsResponseData.class)
                .topics()
                .find(topic)
                .partitions();
        assertThat(results.find(0).lowWatermark()).isEqualTo(version + 1L);
        assertThat(results.find(1).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    private void reassign(RawKafkaClient client, int version) {
        var request = new AlterPartitionReassignmentsRequestData()
                .setTopics(List.of(new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(List.of(
                                new ReassignablePartition().setReplicas(List.of(1)),
                                new ReassignablePartition().setPartitionIndex(1).setReplicas(List.of(9)),
                                new ReassignablePartition().setPartitionIndex(1),
                                new ReassignablePartition().setPartitionIndex(99)))));
        assertThat(client.call(request, version, AlterPartitionReassignmentsResponseData.class)
                        .responses()
                        .get(0)
                        .partitions())
                .extracting(partition -> Errors.forCode(partition.errorCode()))
                .containsExactly(
                        Errors.NONE,
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        Errors.NO_REASSIGNMENT_IN_PROGRESS,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private static void listReassignments(RawKafkaClient client, int version) {
        assertThat(client.call(
                        new ListPartitionReassignmentsRequestData(),
                        version,
                        ListPartitionReassignmentsResponseData.class))
                .isEqualTo(new ListPartitionReassignmentsResponseData().setErrorMessage(null));
    }

    private void alterLogDirs(RawKafkaClient client, int version) {
        var request = new AlterReplicaLogDirsRequestData();
        for (String path : List.of(describeLogDirs(client, 1), "/elsewhere")) {
            var target = new AlterReplicaLogDir().setPath(path);
            target.topics().add(new AlterReplicaLogDirTopic().setName(topic).setPartitions(List.of(0)));
            request.dirs().add(target);
        }
        assertThat(client.call(request, version, AlterReplicaLogDirsResponseData.class)
                        .results())
                .extracting(result -> Errors.forCode(result.partitions().get(0).errorCode()))
                .containsExactly(Errors.NONE, Errors.LOG_DIR_NOT_FOUND);
    }

    private String describeLogDirs(RawKafkaClient client, int version) {
        var request = new DescribeLogDirsRequestData();
        request.topics().add(new DescribableLogDirTopic().setTopic(topic).setPartitions(List.of(0)));
        var directory = client.call(request, version, DescribeLogDirsResponseData.class)
                .results()
                .get(0);
        assertThat(Path.of(directory.logDir())).isDirectory();
        assertThat(directory.topics()).hasSize(1);
        assertThat(directory.topics().get(0).partitions())
                .singleElement()
                .matches(partition -> partition.partitionSize() > 0);
        return directory.logDir();
    }
}
