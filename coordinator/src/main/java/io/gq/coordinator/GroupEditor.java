package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.proto.v1.AssignGeneration;
import io.gq.proto.v1.AssignPartitions;
import io.gq.proto.v1.BeginGeneration;
import io.gq.proto.v1.Claim;
import io.gq.proto.v1.ClaimedTopic;
import io.gq.proto.v1.ClassicGeneration;
import io.gq.proto.v1.ClassicMember;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.PartitionList;
import io.gq.proto.v1.SubscribedTopics;
import io.gq.proto.v1.TopicOffsets;
import io.gq.proto.v1.TopicTargets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Changes to members and their partitions, collected until they are a new {@link Group}. Deterministic; used once, by one thread. */
final class GroupEditor {

    private final Group before;
    private final long timeMs;
    private final int epoch;
    private final SortedMap<String, GroupMember> members;
    private final Map<ByteString, ClaimedTopic> topics = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private Map<ByteString, TopicOffsets> offsets;
    private int membersEpoch;
    private int assignedEpoch;
    private long imageVersion;
    private ClassicGeneration generation;
    private SubscribedTopics subscribed;

    GroupEditor(Group before, long timeMs) {
        this.before = before;
        this.timeMs = timeMs;
        this.epoch = before.epoch() + 1;
        this.members = new TreeMap<>(before.members());
        this.topics.putAll(before.topics());
        this.offsets = before.offsets();
        this.membersEpoch = before.membersEpoch();
        this.assignedEpoch = before.assignedEpoch();
        this.imageVersion = before.imageVersion();
        this.generation = before.generation();
        this.subscribed = before.subscribed();
    }

    /** A new member, or another subscription of one. */
    void put(GroupMember member) {
        GroupMember known = members.put(member.getMemberId(), member);
        if (known == null || !sameWishes(known, member)) {
            membersEpoch = epoch;
        }
    }

    /** A static member has started anew: it goes on with what it had, and nobody else hears of it. */
    void replace(GroupMember old, GroupMember member) {
        members.remove(old.getMemberId());
        members.put(member.getMemberId(), member.hasClassic() ? assigned(member, assignment(old)) : member);
        if (generation.getLeader().equals(old.getMemberId())) {
            generation = generation.toBuilder().setLeader(member.getMemberId()).build();
        }
        // a leader that is about to assign does not know the new id
        boolean assigning = member.hasClassic() && !generation.getAssigned();
        if (sameWishes(old, member) && !assigning) {
            assignedEpoch = assignedEpoch == membersEpoch ? epoch : assignedEpoch;
        }
        membersEpoch = epoch;
        String from = old.getMemberId();
        String to = member.getMemberId();
        eachClaim((topic, claim) -> {
            if (!claim.getOwner().equals(from) && !claim.getTarget().equals(from)) {
                return claim;
            }
            Claim.Builder changed = claim.toBuilder();
            if (claim.getOwner().equals(from)) {
                changed.setOwner(to).setSince(epoch);
            }
            if (claim.getTarget().equals(from)) {
                changed.setTarget(to);
            }
            return changed.build();
        });
    }

    static boolean sameWishes(GroupMember one, GroupMember other) {
        return one.getTopicsList().equals(other.getTopicsList())
                && one.getPattern().equals(other.getPattern())
                && one.getAssignor().equals(other.getAssignor())
                && one.getRack().equals(other.getRack())
                && one.getClassic().getProtocolType().equals(other.getClassic().getProtocolType())
                && one.getClassic().getProtocolsList().equals(other.getClassic().getProtocolsList());
    }

    /** What it had is free. */
    void remove(String member) {
        members.remove(member);
        membersEpoch = epoch;
        eachClaim((topic, claim) -> {
            if (!claim.getOwner().equals(member) && !claim.getTarget().equals(member)) {
                return claim;
            }
            Claim.Builder changed = claim.toBuilder();
            if (claim.getOwner().equals(member)) {
                changed.setOwner(Group.NOBODY);
            }
            if (claim.getTarget().equals(member)) {
                changed.setTarget(Group.NOBODY);
            }
            return changed.build();
        });
    }

    void assign(AssignPartitions command) {
        assignedEpoch = membersEpoch;
        imageVersion = command.getImageVersion();
        subscribed = command.getSubscribed();
        Map<ByteString, TopicTargets> wanted = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        command.getTopicsList().forEach(topic -> wanted.put(topic.getTopicId(), topic));
        forget(command.getDeletedTopicsList());
        for (ByteString unwanted : topics.keySet()) {
            if (!wanted.containsKey(unwanted)) {
                eachClaim(unwanted, claim -> target(claim, Group.NOBODY, command.getReason()));
            }
        }
        wanted.forEach((id, targets) -> {
            ClaimedTopic known = topics.get(id);
            int firstPartitions = targets.getCreatedAfterSubscription() ? 0 : targets.getMembersCount();
            ClaimedTopic.Builder topic = known == null
                    ? ClaimedTopic.newBuilder().setTopicId(id).setFirstPartitions(firstPartitions)
                    : known.toBuilder();
            topic.setName(targets.getName());
            for (int partition = 0; partition < targets.getMembersCount(); partition++) {
                int position = targets.getMembers(partition);
                String member = position == 0 ? Group.NOBODY : command.getMembers(position - 1);
                if (partition < topic.getPartitionsCount()) {
                    topic.setPartitions(partition, target(topic.getPartitions(partition), member, command.getReason()));
                } else {
                    topic.addPartitions(target(Claim.getDefaultInstance(), member, command.getReason()));
                }
            }
            topics.put(id, topic.build());
        });
    }

    /** The members of a classic group have all joined. */
    void begin(BeginGeneration command) {
        members.clear();
        command.getMembersList()
                .forEach(member -> members.put(member.getMemberId(), assigned(member, ByteString.EMPTY)));
        membersEpoch = epoch;
        assignedEpoch = epoch;
        generation = ClassicGeneration.newBuilder()
                .setNumber(epoch)
                .setProtocol(command.getProtocol())
                .setLeader(command.getLeader())
                .build();
    }

    /** The leader of a classic group has shared out. */
    void assign(AssignGeneration command) {
        Map<String, ByteString> assignments = new HashMap<>();
        command.getAssignmentsList().forEach(one -> assignments.put(one.getMemberId(), one.getAssignment()));
        members.replaceAll((id, member) -> assigned(member, assignments.getOrDefault(id, ByteString.EMPTY)));
        generation = generation.toBuilder().setAssigned(true).build();
    }

    private static ByteString assignment(GroupMember member) {
        return member.getClassic().getAssignment();
    }

    private static GroupMember assigned(GroupMember member, ByteString assignment) {
        ClassicMember classic =
                member.getClassic().toBuilder().setAssignment(assignment).build();
        return member.toBuilder().setClassic(classic).build();
    }

    private void forget(List<ByteString> deleted) {
        if (!deleted.isEmpty()) {
            offsets = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
            offsets.putAll(before.offsets());
            offsets.keySet().removeAll(deleted);
            topics.keySet().removeAll(deleted);
        }
    }

    private Claim target(Claim claim, String member, String reason) {
        return claim.getTarget().equals(member)
                ? claim
                : claim.toBuilder()
                        .setTarget(member)
                        .setReason(reason)
                        .setMovedMs(timeMs)
                        .build();
    }

    /** The owner no longer reads these partitions, if it has heard that they are its own. */
    void release(String member, int heard, Iterable<PartitionList> released) {
        for (PartitionList list : released) {
            ClaimedTopic topic = topics.get(list.getTopicId());
            if (topic == null) {
                continue;
            }
            ClaimedTopic.Builder changed = topic.toBuilder();
            for (int partition : list.getPartitionsList()) {
                if (partition >= 0 && partition < changed.getPartitionsCount()) {
                    Claim claim = changed.getPartitions(partition);
                    if (claim.getOwner().equals(member) && claim.getSince() <= heard) {
                        changed.setPartitions(
                                partition,
                                claim.toBuilder().setOwner(Group.NOBODY).build());
                    }
                }
            }
            topics.put(list.getTopicId(), changed.build());
        }
    }

    /** Whoever shall have a partition that nobody has gets it. */
    Group build() {
        eachClaim((topic, claim) -> claim.getOwner().isEmpty()
                        && !claim.getTarget().isEmpty()
                ? claim.toBuilder().setOwner(claim.getTarget()).setSince(epoch).build()
                : claim);
        return new Group(
                before.name(),
                epoch,
                membersEpoch,
                assignedEpoch,
                members.isEmpty() ? (before.members().isEmpty() ? before.emptySinceMs() : timeMs) : -1,
                imageVersion,
                members,
                topics,
                offsets,
                members.isEmpty() ? ClassicGeneration.getDefaultInstance() : generation,
                subscribed);
    }

    private void eachClaim(BiFunction<ByteString, Claim, Claim> change) {
        for (ByteString topic : topics.keySet()) {
            eachClaim(topic, claim -> change.apply(topic, claim));
        }
    }

    /** @param change answers the claim itself if there is nothing to change */
    @SuppressWarnings("ReferenceEquality")
    private void eachClaim(ByteString id, UnaryOperator<Claim> change) {
        ClaimedTopic topic = Objects.requireNonNull(topics.get(id));
        ClaimedTopic.Builder changed = null;
        for (int partition = 0; partition < topic.getPartitionsCount(); partition++) {
            Claim claim = topic.getPartitions(partition);
            Claim after = change.apply(claim);
            if (after != claim) {
                changed = changed == null ? topic.toBuilder() : changed;
                changed.setPartitions(partition, after);
            }
        }
        if (changed != null) {
            topics.replace(id, changed.build());
        }
    }
}
