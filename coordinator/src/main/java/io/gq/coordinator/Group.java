package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.Claim;
import io.gq.proto.v1.ClaimedTopic;
import io.gq.proto.v1.ClassicGeneration;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.GroupRecord;
import io.gq.proto.v1.SubscribedTopics;
import io.gq.proto.v1.TopicOffsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group as it is after some record of its shard's log. Immutable.
 *
 * <p>Each partition has an <i>owner</i>, who reads it and commits, and a <i>target</i>, who shall have it. Where they differ the owner is told
 * to stop; once it has, the target becomes the owner. So nobody else is disturbed when a partition moves.
 *
 * <p>In a <i>classic</i> group members share out among themselves, for a generation at a time, and partitions are claimed by nobody. While it has
 * members a group is of one kind.
 *
 * @param epoch grows whenever an owner, a target or a member changes; a consumer names the last one it heard of
 * @param membersEpoch when members or their subscriptions changed last
 * @param assignedEpoch the {@code membersEpoch} that the targets were computed for
 * @param emptySinceMs log time since when there are no members; -1 if there are some
 * @param imageVersion of the metadata that the targets were computed from
 * @param members by id
 * @param topics by topic id; one that nobody subscribes to any more stays, for the number of partitions it had at first
 * @param offsets committed, by topic id
 * @param generation of a classic group, else empty
 * @param subscribed the subscriptions that the targets were computed for; empty below feature level 3
 */
public record Group(
        String name,
        int epoch,
        int membersEpoch,
        int assignedEpoch,
        long emptySinceMs,
        long imageVersion,
        SortedMap<String, GroupMember> members,
        Map<ByteString, ClaimedTopic> topics,
        Map<ByteString, TopicOffsets> offsets,
        ClassicGeneration generation,
        SubscribedTopics subscribed) {

    static final String NOBODY = "";

    public Group {
        members = Collections.unmodifiableSortedMap(members);
        topics = Collections.unmodifiableMap(topics);
        offsets = Collections.unmodifiableMap(offsets);
    }

    static Group named(String name, long timeMs) {
        return new Group(
                name,
                0,
                0,
                0,
                timeMs,
                0,
                new TreeMap<>(),
                Map.of(),
                Map.of(),
                ClassicGeneration.getDefaultInstance(),
                SubscribedTopics.getDefaultInstance());
    }

    /** Its members assign. A group without members is of neither kind. */
    boolean classic() {
        return !members.isEmpty() && members.get(members.firstKey()).hasClassic();
    }

    /** What was assigned, or is about to be, does not fit the members. */
    boolean stale() {
        return !members.isEmpty() && assignedEpoch != membersEpoch;
    }

    boolean subscriptionsRecorded() {
        return !subscribed.equals(SubscribedTopics.getDefaultInstance());
    }

    /** Without members and commits since that log time. */
    boolean idleSince(long timeMs) {
        return members.isEmpty()
                && emptySinceMs <= timeMs
                && offsets.values().stream()
                        .flatMap(topic -> topic.getPartitionsList().stream())
                        .allMatch(offset -> offset.getTimeMs() <= timeMs);
    }

    /** The member with that instance id; null if there is none, or the id is empty. */
    @Nullable
    GroupMember holder(String instance) {
        return instance.isEmpty()
                ? null
                : members.values().stream()
                        .filter(member -> member.getInstanceId().equals(instance))
                        .findFirst()
                        .orElse(null);
    }

    /** Null if the group does not know the partition. */
    @Nullable
    Claim claim(ByteString topic, int partition) {
        ClaimedTopic claimed = topics.get(topic);
        return claimed == null || partition < 0 || partition >= claimed.getPartitionsCount()
                ? null
                : claimed.getPartitions(partition);
    }

    /** Returns the partitions whose claims match, by topic. */
    List<GroupService.Assigned> partitions(Predicate<Claim> matches) {
        List<GroupService.Assigned> found = new ArrayList<>();
        for (ClaimedTopic topic : topics.values()) {
            List<Integer> indexes = IntStream.range(0, topic.getPartitionsCount())
                    .filter(index -> matches.test(topic.getPartitions(index)))
                    .boxed()
                    .toList();
            if (!indexes.isEmpty()) {
                found.add(new GroupService.Assigned(
                        Ids.topic(topic.getTopicId()), topic.getName(), topic.getFirstPartitions(), indexes));
            }
        }
        return found;
    }

    GroupRecord toRecord() {
        GroupRecord.Builder record = GroupRecord.newBuilder()
                .setName(name)
                .setEpoch(epoch)
                .setMembersEpoch(membersEpoch)
                .setAssignedEpoch(assignedEpoch)
                .setEmptySinceMs(emptySinceMs)
                .setImageVersion(imageVersion)
                .addAllMembers(members.values())
                .addAllTopics(topics.values())
                .setGeneration(generation);
        if (subscriptionsRecorded()) {
            record.setSubscribed(subscribed);
        }
        return record.build();
    }

    static Group of(GroupRecord record) {
        SortedMap<String, GroupMember> members = new TreeMap<>();
        record.getMembersList().forEach(member -> members.put(member.getMemberId(), member));
        Map<ByteString, ClaimedTopic> topics = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        record.getTopicsList().forEach(topic -> topics.put(topic.getTopicId(), topic));
        return new Group(
                record.getName(),
                record.getEpoch(),
                record.getMembersEpoch(),
                record.getAssignedEpoch(),
                record.getEmptySinceMs(),
                record.getImageVersion(),
                members,
                topics,
                Map.of(),
                record.getGeneration(),
                record.getSubscribed());
    }

    Group withOffsets(Map<ByteString, TopicOffsets> changed) {
        return new Group(
                name,
                epoch,
                membersEpoch,
                assignedEpoch,
                emptySinceMs,
                imageVersion,
                members,
                topics,
                changed,
                generation,
                subscribed);
    }
}
