package io.gq.it.kafka;

import static io.gq.it.kafka.GroupClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** A successful request at each version of the consumer group APIs. */
final class GroupSamples {

    private static final byte[] METADATA = {1, 2, 3};
    private static final byte[] ASSIGNMENT = {4, 5};
    private static final AtomicInteger GROUPS = new AtomicInteger();

    private final String topic = KafkaTestBroker.topic(1);
    private final Uuid topicId = KafkaTestBroker.topicId(topic);
    /** Its one member stays, because the first join of a classic group waits for other members. */
    private final String classic = topic + "-classic";

    private String classicMember = "";

    private GroupSamples() {}

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        GroupSamples groups = new GroupSamples();
        samples.put(ApiKeys.FIND_COORDINATOR, groups::findCoordinator);
        samples.put(ApiKeys.JOIN_GROUP, groups::join);
        samples.put(ApiKeys.SYNC_GROUP, groups::sync);
        samples.put(ApiKeys.HEARTBEAT, groups::heartbeat);
        samples.put(ApiKeys.LEAVE_GROUP, groups::leave);
        samples.put(ApiKeys.DESCRIBE_GROUPS, groups::describe);
        samples.put(ApiKeys.LIST_GROUPS, groups::list);
        samples.put(ApiKeys.DELETE_GROUPS, groups::delete);
        samples.put(ApiKeys.OFFSET_COMMIT, groups::commit);
        samples.put(ApiKeys.OFFSET_FETCH, groups::fetch);
        samples.put(ApiKeys.OFFSET_DELETE, groups::deleteOffset);
        samples.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, groups::joinConsumer);
        samples.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, groups::describeConsumer);
    }

    /** Returns an unused group id whose coordinator is ready. */
    static String newGroup(RawKafkaClient client) {
        return awaitCoordinator(client, "sample-" + GROUPS.incrementAndGet());
    }

    private static String awaitCoordinator(RawKafkaClient client, String group) {
        until(() -> client.call(new OffsetFetchRequestData().setGroupId(group), 7, OffsetFetchResponseData.class)
                        .errorCode()
                == 0);
        return group;
    }

    private void findCoordinator(RawKafkaClient client, int version) {
        String group = newGroup(client);
        var request = version < 4
                ? new FindCoordinatorRequestData().setKey(group)
                : new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
        until(() -> {
            var response = client.call(request, version, FindCoordinatorResponseData.class);
            return KafkaTestBroker.address()
                    .endsWith(":"
                            + (version < 4
                                    ? response.port()
                                    : response.coordinators().get(0).port()));
        });
        if (version >= 1 && version < 4) {
            assertThat(client.call(request, version, FindCoordinatorResponseData.class)
                            .errorMessage())
                    .isEqualTo("NONE");
        }
    }

    static JoinGroupRequestData joinRequest(String group, String member) {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setSessionTimeoutMs(600_000)
                .setProtocolType("connect");
        request.protocols()
                .add(new JoinGroupRequestProtocol().setName("sessioned").setMetadata(METADATA));
        return request;
    }

    private int join(RawKafkaClient client, int version) {
        if (classicMember.isEmpty()) {
            classicMember = client.call(
                            joinRequest(awaitCoordinator(client, classic), ""), 9, JoinGroupResponseData.class)
                    .memberId();
        }
        assertThat(client.call(joinRequest(classic, "stranger"), version, JoinGroupResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
        var response = client.call(joinRequest(classic, classicMember), version, JoinGroupResponseData.class);
        assertThat(response.leader()).isEqualTo(classicMember);
        assertThat(response.members().get(0).metadata()).isEqualTo(METADATA);
        return response.generationId();
    }

    private int sync(RawKafkaClient client, int version) {
        int generation = join(client, 9);
        var request = new SyncGroupRequestData()
                .setGroupId(classic)
                .setMemberId(classicMember)
                .setGenerationId(generation)
                .setProtocolType("connect")
                .setProtocolName("sessioned")
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(classicMember)
                        .setAssignment(ASSIGNMENT)));
        assertThat(client.call(request, version, SyncGroupResponseData.class).assignment())
                .isEqualTo(ASSIGNMENT);
        return generation;
    }

    private void heartbeat(RawKafkaClient client, int version) {
        var request = new HeartbeatRequestData()
                .setGenerationId(sync(client, 5))
                .setGroupId(classic)
                .setMemberId(classicMember);
        assertThat(client.call(request, version, HeartbeatResponseData.class).errorCode())
                .isZero();
        assertThat(client.call(request.setGenerationId(0), version, HeartbeatResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.ILLEGAL_GENERATION.code());
    }

    private void leave(RawKafkaClient client, int version) {
        var request = new LeaveGroupRequestData().setGroupId(joinConsumer(client, 1));
        if (version < 3) {
            request.setMemberId("member");
        } else {
            request.members().add(new MemberIdentity().setMemberId("member"));
        }
        for (Errors expected : List.of(Errors.NONE, Errors.UNKNOWN_MEMBER_ID)) {
            var response = client.call(request, version, LeaveGroupResponseData.class);
            assertThat(
                            version < 3
                                    ? response.errorCode()
                                    : response.members().get(0).errorCode())
                    .isEqualTo(expected.code());
        }
    }

    private void describe(RawKafkaClient client, int version) {
        sync(client, 5);
        var groups = client.call(
                        new DescribeGroupsRequestData().setGroups(List.of(classic, newGroup(client))),
                        version,
                        DescribeGroupsResponseData.class)
                .groups();
        assertThat(groups).extracting(group -> group.groupState()).containsExactly("Stable", "Dead");
        assertThat(groups.get(0).protocolType()).isEqualTo("connect");
        assertThat(groups.get(0).members().get(0).memberAssignment()).isEqualTo(ASSIGNMENT);
    }

    private void list(RawKafkaClient client, int version) {
        String group = commit(client, 9);
        until(() -> client.call(new ListGroupsRequestData(), version, ListGroupsResponseData.class).groups().stream()
                .anyMatch(listed -> listed.groupId().equals(group)));
    }

    private void delete(RawKafkaClient client, int version) {
        var request = new DeleteGroupsRequestData().setGroupsNames(List.of(commit(client, 9), newGroup(client)));
        assertThat(client.call(request, version, DeleteGroupsResponseData.class).results())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.NONE, Errors.GROUP_ID_NOT_FOUND);
    }

    private String commit(RawKafkaClient client, int version) {
        var partitions = List.of(
                new OffsetCommitRequestPartition().setCommittedOffset(7),
                new OffsetCommitRequestPartition().setPartitionIndex(1));
        var request = new OffsetCommitRequestData()
                .setGroupId(newGroup(client))
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setTopicId(topicId)
                        .setPartitions(partitions)));
        assertThat(client.call(request, version, OffsetCommitResponseData.class)
                        .topics()
                        .get(0)
                        .partitions())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        return request.groupId();
    }

    private void fetch(RawKafkaClient client, int version) {
        assertThat(committed(client, version, commit(client, 9))).isEqualTo(7);
        assertThat(committed(client, version, newGroup(client))).isEqualTo(-1);
    }

    private long committed(RawKafkaClient client, int version, String group) {
        var request = new OffsetFetchRequestData();
        if (version < 8) {
            request.setGroupId(group)
                    .topics()
                    .add(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0)));
            return client.call(request, version, OffsetFetchResponseData.class)
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0)
                    .committedOffset();
        }
        request.groups()
                .add(new OffsetFetchRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new OffsetFetchRequestTopics()
                                .setName(topic)
                                .setTopicId(topicId)
                                .setPartitionIndexes(List.of(0)))));
        return client.call(request, version, OffsetFetchResponseData.class)
                .groups()
                .get(0)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .committedOffset();
    }

    private void deleteOffset(RawKafkaClient client, int version) {
        var request = new OffsetDeleteRequestData().setGroupId(commit(client, 9));
        request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetDeleteRequestPartition())));
        assertThat(client.call(request, version, OffsetDeleteResponseData.class).errorCode())
                .isZero();
        assertThat(committed(client, 9, request.groupId())).isEqualTo(-1);
    }

    private String joinConsumer(RawKafkaClient client, int version) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(newGroup(client))
                .setMemberId(version == 0 ? "" : "member")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        var response = client.call(request, version, ConsumerGroupHeartbeatResponseData.class);
        assertThat(response.memberEpoch()).isPositive();
        assertThat(response.memberId()).isNotEmpty();
        return request.groupId();
    }

    private void describeConsumer(RawKafkaClient client, int version) {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(joinConsumer(client, 1)));
        assertThat(client.call(request, version, ConsumerGroupDescribeResponseData.class)
                        .groups()
                        .get(0)
                        .members()
                        .get(0)
                        .subscribedTopicNames())
                .containsExactly(topic);
    }
}
