package io.gq.cli.mirror;

import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.client.group.GroupSummary;
import io.gq.client.load.PlannedLoad;
import io.gq.client.load.ValidatedLoad;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordLimits;
import io.gq.core.source.SourceCluster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes the checks of an import or a promotion, and changes nothing. Of the records that remain to be copied, it reads only the first. */
final class DryRun {

    private final Clusters clusters;
    private final TargetTopics targets;
    private final Verification.Scope scope;
    private final boolean opens;
    private final boolean needsIdleSource;
    private final DryRunReport report = new DryRunReport();

    private Backlog backlog = new Backlog(Map.of(), Map.of(), Map.of());
    private List<SourceCluster.Group> groups = List.of();
    private int batchBytesMax;

    /** @param opens false for a mirror */
    DryRun(Clusters clusters, TargetTopics targets, Verification.Scope scope, boolean opens) {
        this.clusters = clusters;
        this.targets = targets;
        this.scope = scope;
        this.opens = opens;
        this.needsIdleSource = opens && !clusters.options().allowActive;
    }

    DryRunReport of(List<TopicPlan> plans) {
        List<TopicPlan> pending = plans.stream().filter(TopicPlan::pending).toList();
        backlog = Backlog.measure(clusters, pending);
        batchBytesMax = clusters.loads().batchBytesMax();
        groups = new GroupOffsets(clusters).plan(TopicPlan.pendingNames(plans));
        List<String> unsized = pending.stream()
                .filter(plan -> !backlog.isSized(plan))
                .map(TopicPlan::name)
                .toList();
        if (!unsized.isEmpty()) {
            clusters.notice("The source did not report the size of " + unsized.get(0)
                    + (unsized.size() > 1 ? " and " + (unsized.size() - 1) + " more" : "")
                    + ", so the records may still exceed a disk or a tenant's limit."
                    + " To check that, give the source's user Describe on the cluster.");
        }
        Map<String, ValidatedLoad> validated = validate(pending);
        Map<String, BrokerException> errors = new HashMap<>();
        try (Verifier verifier = new Verifier(clusters)) {
            for (TopicPlan plan : pending) {
                try {
                    checkRecords(plan, verifier);
                } catch (BrokerException e) {
                    errors.put(plan.name(), fatal(e));
                }
            }
        }
        if (needsIdleSource) {
            clusters.source().offsets(backlog.offsets().keySet()).forEach((partition, now) -> {
                if (now.stable() < now.highWatermark()
                        || now.highWatermark() != backlog.source(partition).highWatermark()) {
                    errors.putIfAbsent(
                            partition.topic(),
                            active("Producers still write to " + partition
                                    + " in the source, or have a transaction open."));
                }
            });
        }
        for (TopicPlan plan : plans) {
            if (plan.pending()) {
                add(plan, validated.get(plan.name()), errors.get(plan.name()));
            } else {
                report.topic(plan, 0, Map.of(), List.of(), plan.conflict());
            }
        }
        addGroups();
        return report;
    }

    /** Validates the topics together, because each may fit a limit that their sum exceeds. */
    private Map<String, ValidatedLoad> validate(List<TopicPlan> pending) {
        List<Deque<SettingsChange>> attempts = pending.stream()
                .<Deque<SettingsChange>>map(plan -> new ArrayDeque<>(
                        targets.change(plan.sourceTopic(), plan.target()).attempts()))
                .toList();
        List<ValidatedLoad> results;
        boolean again;
        do {
            results = validate(pending, attempts.stream().map(Deque::getFirst).toList());
            again = false;
            for (int i = 0; i < pending.size(); i++) {
                GqException error = results.get(i).error();
                if (error != null
                        && error.code() == ErrorCode.INVALID_CONFIG
                        && attempts.get(i).size() > 1) {
                    attempts.get(i).removeFirst();
                    again = true;
                }
            }
        } while (again);
        Map<String, ValidatedLoad> byName = new LinkedHashMap<>();
        for (int i = 0; i < pending.size(); i++) {
            byName.put(pending.get(i).name(), results.get(i));
        }
        return byName;
    }

    private List<ValidatedLoad> validate(List<TopicPlan> pending, List<SettingsChange> changes) {
        Map<String, Set<String>> groupsByTopic = groupsByTopic();
        List<PlannedLoad> planned = new ArrayList<>();
        for (int i = 0; i < pending.size(); i++) {
            TopicPlan plan = pending.get(i);
            SettingsChange change = changes.get(i);
            boolean hasRecords = backlog.remainingOffsets(plan) > 0;
            PlannedLoad.Restored contents = new PlannedLoad.Restored(
                    plan.partitions().stream().map(backlog::remainingBytes).toList(),
                    groupsByTopic.getOrDefault(plan.name(), Set.of()),
                    opens && hasRecords);
            planned.add(new PlannedLoad(change.topic(), plan.target() != null, change.unset(), hasRecords, contents));
        }
        try {
            return clusters.loads().validate(planned);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            clusters.notice("The brokers are too old to check the topics together, or changes to existing copies.");
            List<ValidatedLoad> results = new ArrayList<>();
            for (int i = 0; i < pending.size(); i++) {
                results.add(validateAlone(pending.get(i).target(), changes.get(i)));
            }
            return results;
        }
    }

    private Map<String, Set<String>> groupsByTopic() {
        Map<String, Set<String>> byTopic = new HashMap<>();
        for (SourceCluster.Group group : groups) {
            if (GroupOffsets.conflict(group.name()).isEmpty()) {
                group.commits()
                        .keySet()
                        .forEach(partition -> byTopic.computeIfAbsent(partition.topic(), name -> new HashSet<>())
                                .add(group.name()));
            }
        }
        return byTopic;
    }

    private ValidatedLoad validateAlone(@Nullable TopicDescription existing, SettingsChange change) {
        try {
            return new ValidatedLoad(
                    existing == null ? clusters.admin().validateTopic(change.topic()) : existing, null);
        } catch (GqException e) {
            return new ValidatedLoad(null, fatal(e));
        }
    }

    private void checkRecords(TopicPlan plan, Verifier verifier) {
        TopicDescription target = plan.target();
        boolean readable = false;
        for (TopicPartition partition : plan.partitions()) {
            SourceCluster.Offsets source = backlog.source(partition);
            long end = backlog.copiedEnd(partition);
            if (source.highWatermark() < end) {
                throw Divergence.truncated(partition, end, source.highWatermark());
            }
            if (end > 0 && end < source.start() && !clusters.options().skipExpired) {
                throw Divergence.expired(partition, end, source.start());
            }
            if (target != null) {
                TopicCopy topic =
                        new TopicCopy(plan.sourceTopic(), target, targets.compacted(plan.sourceTopic(), target));
                verifier.compare(topic, partition, scope.from(topic, source.start(), end), end, false);
            }
            long next = Math.max(end, source.start());
            if (!readable && next < source.stable()) {
                verifier.requireReadable(plan.sourceTopic(), partition, next);
                readable = true;
            }
        }
    }

    private void add(TopicPlan plan, ValidatedLoad validated, @Nullable BrokerException error) {
        TopicDescription result = validated.topic();
        if (result == null) {
            report.topic(plan, backlog.remainingOffsets(plan), Map.of(), List.of(), validated.error());
            return;
        }
        List<String> notes = new ArrayList<>(
                plan.target() == null
                        ? targets.inheritanceNote().stream().toList()
                        : TargetTopics.changes(plan.target(), result));
        CopySettings settings =
                targets.change(plan.sourceTopic(), plan.target()).settings();
        notes.addAll(targets.notes(plan.sourceTopic(), result, settings));
        if (backlog.remainingOffsets(plan) > 0) {
            largeRecordsNote(plan.sourceTopic(), batchBytesMax).ifPresent(notes::add);
        }
        report.topic(plan, backlog.remainingOffsets(plan), result.config(), notes, error);
    }

    private void addGroups() {
        if (groups.isEmpty()) {
            return;
        }
        Set<String> activeHere = clusters.groups().list().stream()
                .filter(group -> group.members() > 0)
                .map(GroupSummary::group)
                .collect(Collectors.toSet());
        for (SourceCluster.Group group : groups) {
            BrokerException error = GroupOffsets.conflict(group.name()).orElse(null);
            if (error == null && activeHere.contains(group.name())) {
                error = GroupOffsets.hasMembers(group.name(), null);
            } else if (error == null && needsIdleSource && group.active()) {
                error = active("Group " + group.name() + " still has members in the source.");
            }
            report.group(group, error);
        }
    }

    /** Loading ignores max_message_size, so only a record that no batch of the cluster can hold stops a copy. */
    static Optional<String> largeRecordsNote(SourceCluster.Topic source, int batchBytesMax) {
        long allowed = Long.parseLong(source.settings().getOrDefault(CopySettings.MESSAGE_SIZE, "0"));
        String remedy = batchBytesMax < RecordLimits.BATCH_BYTES_MAX
                ? " To allow " + RecordLimits.BATCH_BYTES_MAX
                        + " bytes, run gq-admin finalize-upgrade once every broker is upgraded."
                : "";
        return allowed <= batchBytesMax
                ? Optional.empty()
                : Optional.of("The source accepts batches of " + allowed + " bytes, and this cluster stores at most "
                        + batchBytesMax
                        + ". A single larger record would stop the copy, and a dry run does not search for one."
                        + remedy);
    }

    private static BrokerException active(String activity) {
        return new BrokerException(
                ErrorCode.SOURCE_ACTIVE,
                activity + " To check the rest while the source is in use, add --allow-active.");
    }

    /** Any other failure says nothing about the topic, and ends the dry run. */
    private static <E extends BrokerException> E fatal(E failure) {
        if (failure.code().kind() != ErrorCode.Kind.FATAL) {
            throw failure;
        }
        return failure;
    }
}
