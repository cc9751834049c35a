package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** A successful request at each version of the share group APIs. */
final class ShareSamples {

    private static final String MEMBER = new Uuid(7, 7).toString();

    private final String topic = KafkaTestBroker.topic(1);
    private final Uuid topicId = KafkaTestBroker.topicId(topic);

    private ShareSamples() {}

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        ShareSamples shares = new ShareSamples();
        samples.put(ApiKeys.SHARE_GROUP_HEARTBEAT, shares::join);
        samples.put(ApiKeys.SHARE_GROUP_DESCRIBE, shares::describe);
        samples.put(ApiKeys.SHARE_FETCH, shares::fetch);
        samples.put(ApiKeys.SHARE_ACKNOWLEDGE, shares::acknowledge);
        samples.put(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, shares::describeOffsets);
        samples.put(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, shares::alterOffsets);
        samples.put(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, shares::deleteOffsets);
    }

    private String join(RawKafkaClient client, int version) {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(GroupSamples.newGroup(client))
                .setMemberId(MEMBER)
                .setSubscribedTopicNames(List.of(topic));
        assertThat(client.call(request, version, ShareGroupHeartbeatResponseData.class)
                        .assignment()
                        .topicPartitions()
                        .get(0)
                        .topicId())
                .isEqualTo(topicId);
        return request.groupId();
    }

    private void describe(RawKafkaClient client, int version) {
        var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(join(client, 1)));
        assertThat(client.call(request, version, ShareGroupDescribeResponseData.class)
                        .groups()
                        .get(0)
                        .members()
                        .get(0)
                        .memberId())
                .isEqualTo(MEMBER);
    }

    /** Acquires the record at offset 0. */
    private String fetch(RawKafkaClient client, int version) throws Exception {
        try (GroupClients clients = new GroupClients(KafkaTestBroker.address(), topic, 1)) {
            clients.produce(1);
        }
        var request = new ShareFetchRequestData()
                .setGroupId(alterOffsets(client, 0))
                .setMemberId(MEMBER)
                .setMaxRecords(1)
                .setMaxWaitMs(30_000);
        request.topics().add(new ShareFetchRequestData.FetchTopic().setTopicId(topicId));
        request.topics().find(topicId).partitions().add(new ShareFetchRequestData.FetchPartition());
        assertThat(client.call(request, version, ShareFetchResponseData.class)
                        .responses()
                        .find(topicId)
                        .partitions()
                        .get(0)
                        .acquiredRecords())
                .containsExactly(new AcquiredRecords().setDeliveryCount((short) 1));
        assertThat(client.call(request.setShareSessionEpoch(9), version, ShareFetchResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH.code());
        return request.groupId();
    }

    private void acknowledge(RawKafkaClient client, int version) throws Exception {
        var request =
                new ShareAcknowledgeRequestData().setGroupId(fetch(client, 1)).setMemberId(MEMBER);
        request.topics().add(new AcknowledgeTopic().setTopicId(topicId));
        request.topics()
                .find(topicId)
                .partitions()
                .add(new AcknowledgePartition()
                        .setAcknowledgementBatches(List.of(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                .setAcknowledgeTypes(List.of(AcknowledgeType.ACCEPT.id)))));
        for (Errors expected : List.of(Errors.NONE, Errors.NONE)) { // the second is a repetition
            request.setShareSessionEpoch(request.shareSessionEpoch() + 1);
            assertThat(client.call(request, version, ShareAcknowledgeResponseData.class)
                            .responses()
                            .find(topicId)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(expected.code());
        }
    }

    private String alterOffsets(RawKafkaClient client, int version) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(GroupSamples.newGroup(client));
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition())));
        assertThat(client.call(request, version, AlterShareGroupOffsetsResponseData.class)
                        .responses()
                        .find(topic)
                        .partitions()
                        .get(0)
                        .errorCode())
                .isZero();
        return request.groupId();
    }

    private void describeOffsets(RawKafkaClient client, int version) {
        assertThat(startOffset(client, version, alterOffsets(client, 0))).isZero();
    }

    private void deleteOffsets(RawKafkaClient client, int version) {
        var request = new DeleteShareGroupOffsetsRequestData()
                .setGroupId(alterOffsets(client, 0))
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
        assertThat(client.call(request, version, DeleteShareGroupOffsetsResponseData.class)
                        .responses()
                        .get(0)
                        .errorCode())
                .isZero();
        assertThat(startOffset(client, 1, request.groupId())).isEqualTo(-1);
    }

    private long startOffset(RawKafkaClient client, int version, String group) {
        var request = new DescribeShareGroupOffsetsRequestData();
        request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(List.of(0)))));
        return client.call(request, version, DescribeShareGroupOffsetsResponseData.class)
                .groups()
                .get(0)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .startOffset();
    }
}
