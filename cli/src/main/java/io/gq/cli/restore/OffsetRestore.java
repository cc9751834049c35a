package io.gq.cli.restore;

import io.gq.cli.store.format.GroupOffset;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.support.Parallel;
import io.gq.client.GqException;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.group.GroupSummary;
import io.gq.client.group.Groups;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.GroupService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Restores the consumer groups' offsets, one object of the backup at a time. In a topic that an earlier run has opened, it adds only the
 * offsets that are missing, as they are after {@code --no-offsets}.
 */
final class OffsetRestore {

    /** Keeps a request small even if every offset has the largest metadata. */
    private static final int OFFSETS_PER_COMMIT_MAX = 200;

    private static final int THREADS = 8;

    private record Commit(String group, Map<TopicPartition, CommittedOffset> offsets) {}

    private record Target(String topic, List<RestorePlan.Partition> partitions, boolean open) {}

    private final BackupReader reader;
    private final List<ObjectRef> objects;
    private final Groups groups;
    private final Map<String, Target> targets = new HashMap<>();
    private final Map<String, Set<TopicPartition>> committed = new HashMap<>();

    OffsetRestore(BackupReader reader, Manifest manifest, List<RestorePlan.Topic> topics, Groups groups) {
        this.reader = reader;
        this.objects = topics.isEmpty() ? List.of() : manifest.offsets();
        this.groups = groups;
        topics.forEach(topic -> targets.put(
                topic.saved().name(),
                new Target(topic.name(), topic.partitions(), topic.action() == RestorePlan.Action.NONE)));
    }

    /** Returns the groups that have offsets to restore, by the topic's new name, and fails if one of them has members. */
    Map<String, Set<String>> check() throws IOException {
        Map<String, Set<String>> byTopic = new HashMap<>();
        Set<String> affected = new TreeSet<>();
        for (ObjectRef object : objects) {
            for (Commit commit : commits(object)) {
                affected.add(commit.group());
                commit.offsets()
                        .keySet()
                        .forEach(partition -> byTopic.computeIfAbsent(partition.topic(), topic -> new TreeSet<>())
                                .add(commit.group()));
            }
        }
        Set<String> active = affected.isEmpty()
                ? Set.of()
                : groups.list().stream()
                        .filter(group -> group.members() > 0 && affected.contains(group.group()))
                        .map(GroupSummary::group)
                        .collect(Collectors.toSet());
        if (!active.isEmpty()) {
            throw RestorePlanner.failure(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "Offsets can be restored only for groups without members, but these have some: "
                            + RestorePlanner.names(active) + ".",
                    "stop their consumers, or use --no-offsets");
        }
        return byTopic;
    }

    void restore(RepairWait wait) throws IOException {
        for (ObjectRef object : objects) {
            Parallel.forEach(
                    commits(object),
                    THREADS,
                    commit -> wait.run(
                            "The offsets of group " + commit.group(),
                            () -> groups.setCommitted(commit.group(), commit.offsets())));
        }
    }

    private List<Commit> commits(ObjectRef object) throws IOException {
        List<Commit> commits = new ArrayList<>();
        Map<String, Commit> filling = new TreeMap<>();
        for (GroupOffset saved : reader.offsets(object)) {
            Target target = targets.get(saved.topic());
            if (target == null || saved.partition() >= target.partitions().size()) {
                continue;
            }
            if (saved.offset() < 0 && saved.offset() != GroupService.Offset.EARLIEST) {
                continue; // any other sentinel stands for no position
            }
            TopicPartition partition = new TopicPartition(target.topic(), saved.partition());
            if (target.open()
                    && committed
                            .computeIfAbsent(saved.group(), this::committedBy)
                            .contains(partition)) {
                continue;
            }
            Commit commit = filling.get(saved.group());
            if (commit == null || commit.offsets().size() == OFFSETS_PER_COMMIT_MAX) {
                commit = new Commit(saved.group(), new HashMap<>());
                filling.put(saved.group(), commit);
                commits.add(commit);
            }
            RestorePlan.Partition planned = target.partitions().get(saved.partition());
            long offset = saved.offset() < 0 ? planned.saved().startOffset() : saved.offset();
            commit.offsets()
                    .put(partition, new CommittedOffset(Math.min(offset, planned.endOffset()), saved.metadata()));
        }
        return commits;
    }

    private Set<TopicPartition> committedBy(String group) {
        try {
            return groups.committed(group).keySet();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_GROUP) {
                throw e;
            }
            return Set.of();
        }
    }
}
