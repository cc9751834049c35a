package io.gq.it.kafka;

import static io.gq.it.kafka.GroupClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * A share group member that reads partition 0 and fetches only when told to. Kafka's Java consumer sometimes keeps fetching in the
 * background after a poll has returned, so it may hold records that a test expects another member to receive.
 */
final class RawShareMember implements AutoCloseable {

    private final RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address());
    private final String id = Uuid.randomUuid().toString();
    private final String group;
    private final Uuid topicId;
    private int sessionEpoch = ShareRequestMetadata.INITIAL_EPOCH;

    RawShareMember(String group, String topic) {
        this.group = group;
        this.topicId = KafkaTestBroker.topicId(topic);
        var join = new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setSubscribedTopicNames(List.of(topic));
        until(() -> client.call(join, 1, ShareGroupHeartbeatResponseData.class).errorCode() == 0);
    }

    /** Waits for the next records, and returns how many it acquired. */
    long acquire(int recordsMax) {
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMaxRecords(recordsMax)
                .setMaxWaitMs(1_000);
        request.topics().add(new ShareFetchRequestData.FetchTopic().setTopicId(topicId));
        request.topics().find(topicId).partitions().add(new ShareFetchRequestData.FetchPartition());
        List<AcquiredRecords> acquired = new ArrayList<>();
        until(() -> {
            client.call(request.setShareSessionEpoch(sessionEpoch++), 2, ShareFetchResponseData.class)
                    .responses()
                    .forEach(topic ->
                            topic.partitions().forEach(partition -> acquired.addAll(partition.acquiredRecords())));
            return !acquired.isEmpty();
        });
        return acquired.stream()
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }

    Errors acknowledge(long offset, AcknowledgeType type) {
        var request = acknowledgeRequest(sessionEpoch++).setIsRenewAck(type == AcknowledgeType.RENEW);
        var batch = new AcknowledgementBatch()
                .setFirstOffset(offset)
                .setLastOffset(offset)
                .setAcknowledgeTypes(List.of(type.id));
        request.topics().add(new AcknowledgeTopic().setTopicId(topicId));
        request.topics()
                .find(topicId)
                .partitions()
                .add(new AcknowledgePartition().setAcknowledgementBatches(List.of(batch)));
        return Errors.forCode(client.call(request, 2, ShareAcknowledgeResponseData.class)
                .responses()
                .find(topicId)
                .partitions()
                .get(0)
                .errorCode());
    }

    /** Gives up the unacknowledged records, as a consumer does when it closes. */
    void closeSession() {
        var request = acknowledgeRequest(ShareRequestMetadata.FINAL_EPOCH);
        assertThat(client.call(request, 2, ShareAcknowledgeResponseData.class).errorCode())
                .isZero();
    }

    private ShareAcknowledgeRequestData acknowledgeRequest(int epoch) {
        return new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setShareSessionEpoch(epoch);
    }

    @Override
    public void close() {
        client.close();
    }
}
