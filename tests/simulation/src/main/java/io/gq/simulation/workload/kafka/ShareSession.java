package io.gq.simulation.workload.kafka;

import io.gq.simulation.workload.client.Topic;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.ApiMessage;

/** A share consumer's session with the leader of a topic's only partition. A failure or another leader starts a new one. */
final class ShareSession {

    private static final int VERSION = 2;
    private static final int CLOSE_EPOCH = -1;
    private static final int NO_BROKER = 0;
    private static final int RECORDS_MAX = 10;
    private static final int WAIT_MS = 2_000;

    private final KafkaCalls calls;
    private final Topic topic;
    private final String group;
    private final String member;
    private int broker = NO_BROKER;
    private int epoch;

    ShareSession(KafkaCalls calls, Topic topic, String group, String member) {
        this.calls = calls;
        this.topic = topic;
        this.group = group;
        this.member = member;
    }

    List<AcquiredRecords> acquire() {
        var response = (ShareFetchResponseData) atLeader(next -> fetch(next, RECORDS_MAX));
        return response.responses().stream()
                .flatMap(fetched -> fetched.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .toList();
    }

    void acknowledge(AcquiredRecords range, AcknowledgeType type) {
        AcknowledgeTopic acknowledged = new AcknowledgeTopic().setTopicId(KafkaCalls.id(topic));
        acknowledged
                .partitions()
                .add(new AcknowledgePartition()
                        .setAcknowledgementBatches(List.of(new AcknowledgementBatch()
                                .setFirstOffset(range.firstOffset())
                                .setLastOffset(range.lastOffset())
                                .setAcknowledgeTypes(List.of(type.id)))));
        ShareAcknowledgeRequestData request = acknowledgement().setIsRenewAck(type == AcknowledgeType.RENEW);
        request.topics().add(acknowledged);
        atLeader(request::setShareSessionEpoch);
    }

    /** Gives up the records that are not acknowledged. */
    void close() {
        atLeader(next -> acknowledgement().setShareSessionEpoch(CLOSE_EPOCH));
        broker = NO_BROKER;
    }

    /** @param request receives the session's next epoch */
    private ApiMessage atLeader(IntFunction<ApiMessage> request) {
        return calls.router().onceAtLeader(topic.partition(0), node -> {
            boolean open = node == broker;
            broker = NO_BROKER;
            if (!open) {
                epoch = 0;
                calls.at(node, fetch(epoch, 0), VERSION);
            }
            ApiMessage response = calls.at(node, request.apply(++epoch), VERSION);
            broker = node;
            return response;
        });
    }

    private ShareFetchRequestData fetch(int sessionEpoch, int recordsMax) {
        FetchTopic fetched = new FetchTopic().setTopicId(KafkaCalls.id(topic));
        fetched.partitions().add(new FetchPartition());
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(sessionEpoch)
                .setMaxRecords(recordsMax)
                .setMaxWaitMs(WAIT_MS);
        request.topics().add(fetched);
        return request;
    }

    private ShareAcknowledgeRequestData acknowledgement() {
        return new ShareAcknowledgeRequestData().setGroupId(group).setMemberId(member);
    }
}
