package io.gq.simulation.workload.client;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AssignedPartitions;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.GroupPartitions;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One member of a consumer group, for one actor. It follows the protocol as the SDK does, but sends heartbeats only when called. */
public final class GroupConsumer {

    /** Receives what the coordinator reports. */
    public interface Listener {
        default void assigned(String member, int epoch, Set<TopicPartition> partitions) {}

        /** @param invokeNs before the offsets were requested */
        default void committedRead(long invokeNs, List<GroupOffset> offsets) {}
    }

    private final Router router;
    private final GroupHeartbeatRequest join;
    private final Listener listener;
    private final Map<String, ByteString> topicIds = new HashMap<>();
    private final NavigableSet<TopicPartition> reading = new TreeSet<>();
    private final NavigableSet<TopicPartition> stopping = new TreeSet<>();
    private final NavigableMap<TopicPartition, LogReader> readers = new TreeMap<>();
    private int epoch;

    /** @param join the group, subscription, session timeout, client id and instance id */
    public GroupConsumer(Router router, GroupHeartbeatRequest.Builder join, Listener listener) {
        this.router = router;
        this.join = join.clone().setMemberId(Draw.uuid(router.stage().random())).build();
        this.listener = listener;
    }

    public String memberId() {
        return join.getMemberId();
    }

    /**
     * Releases the partitions that the previous heartbeat revoked, and takes the new assignment. A removed member rejoins with its next
     * heartbeat.
     *
     * @throws CallFailure MEMBER_FENCED if another member has taken over its instance id
     */
    public void heartbeat(Duration wait) {
        readers.keySet().removeAll(stopping);
        stopping.clear();
        GroupHeartbeatRequest.Builder request = join.toBuilder().setEpoch(epoch).setWaitMs((int) wait.toMillis());
        if (epoch != 0) {
            request.clearSubscription();
        }
        topicsOf(reading).forEach(request::addReading);
        try {
            take(router.retry(() -> router.onceAtCoordinator(
                    join.getGroup(),
                    node -> router.call(
                            node, GroupsGrpc.getHeartbeatMethod(), request.build(), Router.ATTEMPT.plus(wait)))));
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.UNKNOWN_MEMBER)) {
                throw e;
            }
            router.stage().note(join.getClientId() + ": removed from the group");
            router.stage().reached("group: member expired");
            epoch = 0;
            reading.clear();
            readers.clear();
        }
    }

    private List<GroupPartitions> topicsOf(Set<TopicPartition> partitions) {
        Map<String, GroupPartitions.Builder> topics = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(),
                            name -> GroupPartitions.newBuilder().setTopicId(topicIds.get(name)))
                    .addPartitions(partition.partition());
        }
        return topics.values().stream().map(GroupPartitions.Builder::build).toList();
    }

    private void take(GroupHeartbeatResponse response) {
        Set<TopicPartition> assigned = new TreeSet<>();
        for (AssignedPartitions topic : response.getPartitionsList()) {
            topicIds.put(topic.getName(), topic.getTopicId());
            topic.getPartitionsList()
                    .forEach(partition -> assigned.add(new TopicPartition(topic.getName(), partition)));
        }
        if (epoch != response.getEpoch() || !assigned.equals(reading)) {
            router.stage().note(join.getClientId() + ": epoch " + response.getEpoch() + " assigns " + assigned);
        }
        epoch = response.getEpoch();
        reading.stream().filter(partition -> !assigned.contains(partition)).forEach(stopping::add);
        if (!stopping.isEmpty()) {
            router.stage().reached("group: partition revoked");
        }
        reading.clear();
        reading.addAll(assigned);
        listener.assigned(memberId(), epoch, assigned);
    }

    /** Fetches from each assigned partition without waiting. A new partition starts at its committed offset. */
    public Map<TopicPartition, List<StoredRecord>> poll() {
        if (!readers.keySet().containsAll(reading)) {
            seekToCommitted();
        }
        Map<TopicPartition, List<StoredRecord>> polled = new TreeMap<>();
        for (TopicPartition partition : reading) {
            List<StoredRecord> records = readers.get(partition).tryPoll(Duration.ZERO);
            if (!records.isEmpty()) {
                polled.put(partition, records);
            }
        }
        return polled;
    }

    private void seekToCommitted() {
        long invokeNs = router.stage().nanoTime();
        List<GroupOffset> offsets = committed(router, join.getGroup());
        listener.committedRead(invokeNs, offsets);
        Map<TopicPartition, Long> positions = positions(offsets);
        for (TopicPartition partition : reading) {
            if (!readers.containsKey(partition)) {
                long position = positions.getOrDefault(partition, 0L);
                readers.put(partition, new LogReader(router, partition).seek(position));
                router.stage().note(join.getClientId() + ": starts " + partition + " at " + position);
            }
        }
    }

    /** Makes the next poll start at the committed offsets. */
    public void rewind() {
        readers.clear();
    }

    /** A commit of the current positions, including those of the partitions that were just revoked. */
    public CommitGroupOffsetsRequest.Builder commitRequest() {
        CommitGroupOffsetsRequest.Builder request = CommitGroupOffsetsRequest.newBuilder()
                .setGroup(join.getGroup())
                .setMemberId(memberId())
                .setEpoch(epoch);
        readers.forEach((partition, reader) -> request.addOffsetsBuilder()
                .setTopicId(topicIds.get(partition.topic()))
                .setName(partition.topic())
                .setPartition(partition.partition())
                .setOffset(reader.position()));
        return request;
    }

    /** Leaves the group, after which this member must not be used. */
    public void leave() {
        router.stage().note(join.getClientId() + ": leaves");
        LeaveGroupRequest request = LeaveGroupRequest.newBuilder()
                .setGroup(join.getGroup())
                .setMemberId(memberId())
                .build();
        try {
            router.atCoordinator(join.getGroup(), GroupsGrpc.getLeaveMethod(), request);
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.UNKNOWN_GROUP);
        }
    }

    /** A group's committed offsets, which are empty if the group does not exist. */
    public static List<GroupOffset> committed(Router router, String group) {
        CommittedGroupOffsetsRequest request =
                CommittedGroupOffsetsRequest.newBuilder().setGroup(group).build();
        try {
            return router.atCoordinator(group, GroupsGrpc.getCommittedMethod(), request)
                    .getOffsetsList();
        } catch (CallFailure e) {
            if (e.is(ErrorCode.UNKNOWN_GROUP)) {
                return List.of();
            }
            throw e;
        }
    }

    public static Map<TopicPartition, Long> positions(List<GroupOffset> offsets) {
        Map<TopicPartition, Long> positions = new TreeMap<>();
        offsets.forEach(offset -> positions.put(partitionOf(offset), offset.getOffset()));
        return positions;
    }

    public static TopicPartition partitionOf(GroupOffset offset) {
        return new TopicPartition(offset.getName(), offset.getPartition());
    }
}
