package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.admin;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/** Samples of the admin APIs for the cluster as a whole. */
final class ClusterSamples {
    private final String topic = KafkaTestBroker.topic(1);

    private ClusterSamples() {}

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        ClusterSamples cluster = new ClusterSamples();
        samples.put(ApiKeys.ELECT_LEADERS, cluster::electLeaders);
        samples.put(ApiKeys.LIST_CONFIG_RESOURCES, cluster::listConfigResources);
        samples.put(ApiKeys.DESCRIBE_QUORUM, ClusterSamples::describeQuorum);
        samples.put(ApiKeys.UPDATE_FEATURES, ClusterSamples::updateFeatures);
    }

    private void electLeaders(RawKafkaClient client, int version) {
        var request = new ElectLeadersRequestData();
        request.topicPartitions().add(new TopicPartitions().setTopic(topic).setPartitions(List.of(0, 1)));
        assertThat(client.call(request, version, ElectLeadersResponseData.class)
                        .replicaElectionResults()
                        .get(0)
                        .partitionResult())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.ELECTION_NOT_NEEDED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private void listConfigResources(RawKafkaClient client, int version) {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic);
        var change =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        get(admin().incrementalAlterConfigs(Map.of(group, List.of(change))).all());

        List<ConfigResource> listed = client
                .call(new ListConfigResourcesRequestData(), version, ListConfigResourcesResponseData.class)
                .configResources()
                .stream()
                .map(found -> new ConfigResource(ConfigResource.Type.forId(found.resourceType()), found.resourceName()))
                .toList();

        if (version == 0) {
            assertThat(listed).as("client metrics").isEmpty();
        } else {
            assertThat(listed)
                    .contains(
                            group,
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            new ConfigResource(ConfigResource.Type.BROKER, "1"));
        }
    }

    private static void describeQuorum(RawKafkaClient client, int version) {
        var request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
        var quorum = client.call(request, version, DescribeQuorumResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0);
        assertThat(quorum.leaderId()).isEqualTo(1);
        assertThat(quorum.highWatermark()).isPositive();
        assertThat(quorum.currentVoters()).singleElement().matches(voter -> voter.logEndOffset() > 0);
    }

    private static void updateFeatures(RawKafkaClient client, int version) {
        Map.of(2, Errors.NONE, 1, Errors.INVALID_UPDATE_VERSION).forEach((level, expected) -> {
            var request = new UpdateFeaturesRequestData();
            request.featureUpdates()
                    .add(new FeatureUpdateKey()
                            .setFeature("transaction.version")
                            .setMaxVersionLevel(level.shortValue()));
            assertThat(client.call(request, version, UpdateFeaturesResponseData.class)
                            .errorCode())
                    .isEqualTo(expected.code());
        });
    }
}
