package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.TopicId;
import io.gq.proto.v1.TransactionParticipants;
import io.gq.proto.v1.TransactionTopic;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Treats the partitions and groups of a transaction as a set. */
public final class Participants {

    /** With these limits, a transaction fits into one record of a snapshot. */
    static final int PARTITIONS_MAX = 10_000;

    static final int GROUPS_MAX = 100;

    private Participants() {}

    public static TransactionParticipants of(
            Map<TopicId, ? extends Collection<Integer>> partitions, long imageVersion) {
        TransactionParticipants.Builder all =
                TransactionParticipants.newBuilder().setImageVersion(imageVersion);
        partitions.forEach((topic, indexes) ->
                all.addTopicsBuilder().setTopicId(Ids.of(topic)).addAllPartitions(indexes));
        return all.build();
    }

    public static TransactionParticipants ofGroup(String group) {
        Checks.group(group);
        return TransactionParticipants.newBuilder().addGroups(group).build();
    }

    static TransactionParticipants union(TransactionParticipants one, TransactionParticipants other) {
        Map<ByteString, Set<Integer>> partitions = new LinkedHashMap<>();
        Set<String> groups = new TreeSet<>();
        for (TransactionParticipants part : List.of(one, other)) {
            groups.addAll(part.getGroupsList());
            part.getTopicsList()
                    .forEach(topic -> partitions
                            .computeIfAbsent(topic.getTopicId(), id -> new TreeSet<>())
                            .addAll(topic.getPartitionsList()));
        }
        TransactionParticipants.Builder union = TransactionParticipants.newBuilder()
                .addAllGroups(groups)
                .setImageVersion(Math.max(one.getImageVersion(), other.getImageVersion()));
        partitions.forEach(
                (topic, indexes) -> union.addTopicsBuilder().setTopicId(topic).addAllPartitions(indexes));
        return union.build();
    }

    static boolean contains(TransactionParticipants all, TransactionParticipants some) {
        return all.getGroupsList().containsAll(some.getGroupsList())
                && some.getTopicsList().stream()
                        .allMatch(wanted -> all.getTopicsList().stream()
                                .anyMatch(topic -> topic.getTopicId().equals(wanted.getTopicId())
                                        && topic.getPartitionsList().containsAll(wanted.getPartitionsList())));
    }

    static boolean withinLimits(TransactionParticipants all) {
        return all.getGroupsCount() <= GROUPS_MAX
                && all.getTopicsList().stream()
                                .mapToInt(TransactionTopic::getPartitionsCount)
                                .sum()
                        <= PARTITIONS_MAX;
    }
}
