package io.gq.client.group;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.Consumer;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.GroupCalls;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.TopicView;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.DescribeGroupResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.GroupMemberInfo;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.ListGroupsRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Lists, describes and deletes consumer groups, and resets their offsets. Calls block, for up to 10 s by default. This
 * class is thread-safe.
 */
public final class Groups {

    private final ClientRuntime runtime;
    private final Duration timeout;

    /** For internal use; call {@link io.gq.client.GqClient#groups()} instead. */
    public Groups(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(10));
    }

    private Groups(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Returns a copy that applies the given timeout to each call. */
    public Groups within(Duration limit) {
        return new Groups(runtime, limit);
    }

    /**
     * Returns all groups, sorted by name.
     *
     * @throws GqException if the list would be incomplete, because a shard has no coordinator or its coordinator does not respond
     */
    public List<GroupSummary> list() {
        if (!exists()) {
            return List.of();
        }
        Map<String, GroupSummary> byName = new TreeMap<>();
        new LeaderCalls(runtime, CoordinatorTopic.NAME, timeout)
                        .everyLeader(
                                GroupsGrpc.getListMethod(),
                                shards -> ListGroupsRequest.newBuilder()
                                        .addAllShards(shards)
                                        .build())
                        .stream()
                        .flatMap(response -> response.getGroupsList().stream())
                        .forEach(group -> byName.put(
                                group.getGroup(),
                                new GroupSummary(group.getGroup(), group.getMembers(), group.getTopics())));
        return List.copyOf(byName.values());
    }

    /** Empty if there is no such topic. */
    private ByteString topicId(String name) {
        try {
            return Futures.join(runtime.metadata().topicNow(name, timeout), "metadata of " + name)
                    .id();
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
                return ByteString.EMPTY;
            }
            throw e;
        }
    }

    /** Whether there was ever a group: to ask about one would make the topic in which they lie. */
    private boolean exists() {
        try {
            TopicView unused = Futures.join(runtime.metadata().topicNow(CoordinatorTopic.NAME, timeout), "metadata");
            return true;
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Returns a group's members, assignments and committed offsets.
     *
     * @throws GqException UNKNOWN_GROUP
     */
    public GroupDescription describe(String group) {
        requireAny(group);
        DescribeGroupResponse answer = answer(group);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        committed(answer).forEach((tp, committed) -> offsets.put(tp, committed.offset()));
        return new GroupDescription(
                group,
                answer.getEpoch(),
                answer.getRebalancing(),
                answer.getMembersList().stream().map(Groups::member).toList(),
                offsets);
    }

    /**
     * Returns a group's committed offsets with their metadata.
     *
     * @throws GqException UNKNOWN_GROUP
     */
    public Map<TopicPartition, CommittedOffset> committed(String group) {
        requireAny(group);
        return committed(answer(group));
    }

    private DescribeGroupResponse answer(String group) {
        return Futures.join(new GroupCalls(runtime, group).describe(timeout), "describe group " + group);
    }

    private Map<TopicPartition, CommittedOffset> committed(DescribeGroupResponse answer) {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        Map<String, ByteString> ids = new HashMap<>();
        for (GroupOffset offset : answer.getOffsetsList()) {
            // a topic that was deleted has none, also if there is another one of its name
            if (offset.getTopicId().equals(ids.computeIfAbsent(offset.getName(), this::topicId))) {
                committed.put(
                        new TopicPartition(offset.getName(), offset.getPartition()),
                        new CommittedOffset(offset.getOffset(), offset.getMetadata()));
            }
        }
        return committed;
    }

    private static GroupDescription.Member member(GroupMemberInfo member) {
        return new GroupDescription.Member(
                member.getMemberId(),
                member.getInstanceId(),
                member.getClientId(),
                member.getHost(),
                member.getRack(),
                member.getSubscription().getTopicsList(),
                member.getSubscription().getPattern(),
                member.getPartitionsList().stream()
                        .map(partition -> new GroupDescription.Reading(
                                new TopicPartition(partition.getName(), partition.getPartition()),
                                Duration.ofMillis(partition.getSinceMs()),
                                partition.getReason()))
                        .toList());
    }

    /**
     * Resets a group's offsets atomically. The group must have no members, and is created if it does not exist.
     *
     * @param offsets the offset of the next record to read in each partition; -1 deletes the committed offset
     * @throws GqException GROUP_NOT_EMPTY, UNKNOWN_TOPIC, or OFFSET_OUT_OF_RANGE if an offset is beyond the end
     */
    public void setOffsets(String group, Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        offsets.forEach((tp, offset) -> committed.put(tp, new CommittedOffset(offset, "")));
        setCommitted(group, committed);
    }

    /** Like {@link #setOffsets}, and stores metadata with each offset. */
    public void setCommitted(String group, Map<TopicPartition, CommittedOffset> offsets) {
        try (Consumer reader = new Consumer.Builder(runtime)
                .isolation(Isolation.READ_UNCOMMITTED)
                .blockMax(timeout)
                .build()) {
            reader.endOffsets(offsets.keySet(), ReadLevel.LINEARIZABLE)
                    .forEach((tp, end) -> Errors.checkWritten(
                            tp, Objects.requireNonNull(offsets.get(tp)).offset(), end));
        }
        CommitGroupOffsetsRequest.Builder request =
                CommitGroupOffsetsRequest.newBuilder().setGroup(group);
        offsets.forEach((tp, offset) -> {
            TopicView topic = Futures.join(runtime.metadata().topic(tp.topic(), timeout), "metadata of " + tp.topic());
            request.addOffsets(GroupOffset.newBuilder()
                    .setTopicId(topic.id())
                    .setName(tp.topic())
                    .setPartition(tp.partition())
                    .setOffset(offset.offset())
                    .setMetadata(offset.metadata()));
        });
        Futures.join(new GroupCalls(runtime, group).commit(request.build(), timeout), "set offsets of group " + group)
                .getErrorsList()
                .stream()
                .filter(error -> !error.getName().isEmpty())
                .findFirst()
                .ifPresent(Groups::refuse);
    }

    private static void refuse(Error error) {
        throw Errors.fromWire(error);
    }

    /**
     * Deletes a group with its offsets. It must have no members.
     *
     * @throws GqException UNKNOWN_GROUP, GROUP_NOT_EMPTY
     */
    public void delete(String group) {
        requireAny(group);
        new GroupCalls(runtime, group).delete(timeout);
    }

    private void requireAny(String group) {
        if (!exists()) {
            throw new GqException(ErrorCode.UNKNOWN_GROUP, "group '" + group + "' does not exist");
        }
    }
}
