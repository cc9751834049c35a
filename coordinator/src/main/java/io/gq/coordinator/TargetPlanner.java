package io.gq.coordinator;

import com.google.protobuf.ByteString;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.gq.coordinator.assign.Assignor;
import io.gq.coordinator.assign.Situation;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.PatternSize;
import io.gq.proto.v1.AssignPartitions;
import io.gq.proto.v1.Claim;
import io.gq.proto.v1.ClaimedTopic;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.SubscribedTopics;
import io.gq.proto.v1.TopicTargets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Says who shall have which partition, for the leader to write down. */
final class TargetPlanner {

    private TargetPlanner() {}

    /** Whether topics that members subscribe to have come, or have more partitions than the group knows of. */
    static boolean outgrown(Group group, TopicCatalog catalog) {
        if (catalog.version() <= group.imageVersion()) {
            return false;
        }
        if (catalog.features().has(Feature.GROUP_SUBSCRIPTIONS) && !group.classic() && !group.subscriptionsRecorded()) {
            return true; // last assigned before the upgrade was finalized
        }
        Set<ByteString> wanted = new HashSet<>();
        group.members().values().forEach(member -> wanted.addAll(subscribed(member, catalog)));
        for (TopicCatalog.Topic topic : catalog.topics()) {
            ClaimedTopic known = group.topics().get(topic.id());
            if (wanted.contains(topic.id())
                    && (known == null
                            || known.getPartitionsCount() != topic.racks().size())) {
                return true;
            }
        }
        return group.topics().values().stream()
                .anyMatch(known -> !wanted.contains(known.getTopicId())
                        && known.getPartitionsList().stream()
                                .anyMatch(claim -> !claim.getTarget().isEmpty()));
    }

    /** @param reason why, for people */
    static AssignPartitions plan(Group group, TopicCatalog catalog, String reason) {
        List<GroupMember> members = new ArrayList<>(group.members().values());
        members.sort(Comparator.comparing(TargetPlanner::name));
        List<Situation.Subscriber> subscribers = members.stream()
                .map(member -> new Situation.Subscriber(
                        member.getMemberId(), name(member), member.getRack(), subscribed(member, catalog)))
                .toList();
        List<TopicCatalog.Topic> topics = catalog.topics().stream()
                .filter(topic ->
                        subscribers.stream().anyMatch(member -> member.topics().contains(topic.id())))
                .sorted(Comparator.comparing(TopicCatalog.Topic::name))
                .toList();
        Situation situation = new Situation(
                subscribers,
                topics.stream().map(topic -> situation(group, topic)).toList());
        Assignor assignor = members.isEmpty()
                ? Assignor.UNIFORM
                : Assignor.named(members.get(0).getAssignor());
        List<int[]> assigned = assignor.assign(situation);
        AssignPartitions.Builder command = AssignPartitions.newBuilder()
                .setGroup(group.name())
                .setMembersEpoch(group.membersEpoch())
                .setImageVersion(catalog.version())
                .setReason(reason);
        members.forEach(member -> command.addMembers(member.getMemberId()));
        // the catalog is as new as the one in which the group found them, so what is not there was deleted
        Set<ByteString> present = new HashSet<>();
        catalog.topics().forEach(topic -> present.add(topic.id()));
        group.topics().keySet().stream().filter(id -> !present.contains(id)).forEach(command::addDeletedTopics);
        Set<ByteString> createdLater = Set.of();
        if (catalog.features().has(Feature.GROUP_SUBSCRIPTIONS)) {
            command.setSubscribed(combined(members));
            createdLater = createdSinceLastAssignment(group, catalog);
        }
        for (int topic = 0; topic < topics.size(); topic++) {
            TopicTargets.Builder targets = TopicTargets.newBuilder()
                    .setTopicId(topics.get(topic).id())
                    .setName(topics.get(topic).name())
                    .setCreatedAfterSubscription(
                            createdLater.contains(topics.get(topic).id()));
            for (int member : assigned.get(topic)) {
                targets.addMembers(member + 1);
            }
            command.addTopics(targets);
        }
        return command.build();
    }

    /** The last assignment included every existing topic that its subscriptions matched, so any other match is newer. */
    private static Set<ByteString> createdSinceLastAssignment(Group group, TopicCatalog catalog) {
        SubscribedTopics subscribed = group.subscribed();
        Set<ByteString> ids = matching(subscribed.getNamesList(), subscribed.getPatternsList(), catalog);
        ids.removeAll(group.topics().keySet());
        return ids;
    }

    private static SubscribedTopics combined(List<GroupMember> members) {
        Set<String> names = new TreeSet<>();
        Set<String> patterns = new TreeSet<>();
        for (GroupMember member : members) {
            names.addAll(member.getTopicsList());
            patterns.addAll(patterns(member));
        }
        return SubscribedTopics.newBuilder()
                .addAllNames(names)
                .addAllPatterns(patterns)
                .build();
    }

    private static List<String> patterns(GroupMember member) {
        return member.getPattern().isEmpty() ? List.of() : List.of(member.getPattern());
    }

    static String name(GroupMember member) {
        return member.getInstanceId().isEmpty() ? member.getMemberId() : member.getInstanceId();
    }

    private static Situation.Topic situation(Group group, TopicCatalog.Topic topic) {
        List<Situation.Partition> partitions = new ArrayList<>();
        for (int partition = 0; partition < topic.racks().size(); partition++) {
            Claim claim = group.claim(topic.id(), partition);
            String target = claim == null ? Group.NOBODY : claim.getTarget();
            partitions.add(new Situation.Partition(
                    topic.racks().get(partition),
                    target,
                    claim != null && !target.isEmpty() && claim.getOwner().equals(target)));
        }
        return new Situation.Topic(topic.id(), partitions);
    }

    static Set<ByteString> subscribed(GroupMember member, TopicCatalog catalog) {
        return matching(member.getTopicsList(), patterns(member), catalog);
    }

    static Set<ByteString> matching(List<String> topics, List<String> patterns, TopicCatalog catalog) {
        Set<String> names = new HashSet<>(topics);
        List<Pattern> compiled = patterns.stream().map(Pattern::compile).toList();
        Set<ByteString> ids = new HashSet<>();
        for (TopicCatalog.Topic topic : catalog.topics()) {
            if (names.contains(topic.name()) || compiled.stream().anyMatch(pattern -> pattern.matches(topic.name()))) {
                ids.add(topic.id());
            }
        }
        return ids;
    }

    /** @throws BrokerException INVALID_REQUEST if it is no regular expression */
    static void checkPattern(String pattern) {
        if (PatternSize.isTooLarge(pattern)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "The pattern " + pattern + " has too many repetitions.");
        }
        try {
            Pattern unused = Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "pattern: " + pattern + " (expected: a regular expression in RE2 syntax): " + e.getDescription());
        }
    }
}
