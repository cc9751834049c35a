package io.gq.cli.restore;

import io.gq.cli.backup.format.GroupOffset;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.support.Parallel;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.group.GroupSummary;
import io.gq.client.group.Groups;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Restores the consumer groups' offsets in the unfinished topics of a plan, one object of the backup at a time. */
final class OffsetRestore {

    /** Keeps a request small even if every offset has the largest metadata. */
    private static final int OFFSETS_PER_COMMIT_MAX = 200;

    private static final int THREADS = 8;

    private record Commit(String group, Map<TopicPartition, CommittedOffset> offsets) {}

    private record Target(String topic, List<RestorePlan.Partition> partitions) {}

    private final BackupReader reader;
    private final List<ObjectRef> objects;
    private final Groups groups;
    private final Map<String, Target> targets = new HashMap<>();

    OffsetRestore(BackupReader reader, Manifest manifest, RestorePlan plan, Groups groups) {
        this.reader = reader;
        this.objects = manifest.offsets();
        this.groups = groups;
        plan.pending()
                .forEach(topic -> targets.put(topic.saved().name(), new Target(topic.name(), topic.partitions())));
    }

    /** Returns the number of groups that have offsets to restore, and fails if one of them has members. */
    int check() throws IOException {
        Set<String> affected = new TreeSet<>();
        for (ObjectRef object : objects) {
            commits(object).forEach(commit -> affected.add(commit.group()));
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
        return affected.size();
    }

    void restore() throws IOException {
        for (ObjectRef object : objects) {
            Parallel.forEach(commits(object), THREADS, commit -> groups.setCommitted(commit.group(), commit.offsets()));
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
            Commit commit = filling.get(saved.group());
            if (commit == null || commit.offsets().size() == OFFSETS_PER_COMMIT_MAX) {
                commit = new Commit(saved.group(), new HashMap<>());
                filling.put(saved.group(), commit);
                commits.add(commit);
            }
            long end = target.partitions().get(saved.partition()).endOffset();
            commit.offsets()
                    .put(
                            new TopicPartition(target.topic(), saved.partition()),
                            new CommittedOffset(Math.min(saved.offset(), end), saved.metadata()));
        }
        return commits;
    }
}
