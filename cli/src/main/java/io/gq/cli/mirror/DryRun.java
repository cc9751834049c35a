package io.gq.cli.mirror;

import io.gq.cli.support.Commands;
import io.gq.cli.support.Table;
import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.Consumer;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What an import or a promotion would do. It changes nothing. */
record DryRun(Map<String, Object> json, String text, boolean possible) {

    static DryRun of(Clusters clusters, TargetTopics targets, List<TopicPlan> plans) {
        List<TopicPlan> pending = plans.stream().filter(TopicPlan::pending).toList();
        var offsets = clusters.source()
                .offsets(pending.stream()
                        .flatMap(plan -> plan.partitions().stream())
                        .toList());
        Table table = new Table("TOPIC", "ACTION", "PARTITIONS", "OFFSETS TO COPY");
        StringBuilder remarks = new StringBuilder();
        List<Map<String, Object>> rows = new ArrayList<>();
        boolean possible = true;
        for (TopicPlan plan : plans) {
            BrokerException error = plan.conflict();
            TopicDescription target = plan.pending() ? plan.target() : null;
            try {
                target = plan.action() == TopicPlan.Action.CREATE ? targets.validate(plan.sourceTopic()) : target;
            } catch (GqException e) {
                if (e.code().kind() != ErrorCode.Kind.FATAL) {
                    throw e;
                }
                error = e;
            }
            String action = error == null ? plan.action().name().toLowerCase(Locale.ROOT) : "conflict";
            long remaining = plan.pending() ? remaining(clusters, plan, offsets) : 0;
            List<String> notes = target == null ? List.of() : targets.notes(plan.sourceTopic(), target);
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("topic", plan.name());
            row.put("action", action);
            row.put("partitions", plan.partitions().size());
            row.put("offsets_to_copy", remaining);
            row.put("settings", target == null ? Map.of() : new TreeMap<>(target.config()));
            row.put("notes", notes);
            notes.forEach(note ->
                    remarks.append(plan.name()).append(": ").append(note).append('\n'));
            if (error != null) {
                possible = false;
                row.put("error", Commands.error(error));
                remarks.append(plan.name())
                        .append(": ")
                        .append(error.getMessage())
                        .append('\n');
            }
            rows.add(row);
            table.row(plan.name(), action, plan.partitions().size(), remaining);
        }
        Table groupTable = new Table("GROUP", "PARTITIONS", "ACTIVE IN SOURCE");
        List<Map<String, Object>> groups = new ArrayList<>();
        for (var group : new GroupOffsets(clusters).plan(TopicPlan.pendingNames(plans))) {
            Map<String, Object> row = new TreeMap<>(
                    Map.of("group", group.name(), "partitions", group.commits().size(), "active", group.active()));
            Optional<GqException> conflict = GroupOffsets.conflict(group.name());
            if (conflict.isPresent()) {
                possible = false;
                row.put("error", Commands.error(conflict.get()));
                remarks.append(conflict.get().getMessage()).append('\n');
            }
            groups.add(row);
            groupTable.row(group.name(), group.commits().size(), group.active() ? "yes" : "no");
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("dry_run", true);
        json.put("topics", rows);
        json.put("groups", groups);
        String text = table.text() + (groups.isEmpty() ? "" : "\n" + groupTable.text()) + "\n" + remarks
                + "Dry run: nothing was changed.\n";
        return new DryRun(json, text, possible);
    }

    private static long remaining(
            Clusters clusters, TopicPlan plan, Map<TopicPartition, SourceCluster.Offsets> offsets) {
        Map<TopicPartition, Long> copied = Map.of();
        if (plan.target() != null) {
            try (Consumer consumer =
                    clusters.target().consumer().blockMax(clusters.timeout()).build()) {
                copied = consumer.endOffsets(consumer.partitionsOf(plan.name()));
            }
        }
        long remaining = 0;
        for (TopicPartition partition : plan.partitions()) {
            SourceCluster.Offsets source = offsets.get(partition);
            if (source != null) {
                remaining += Math.max(
                        0, source.highWatermark() - Math.max(source.start(), copied.getOrDefault(partition, 0L)));
            }
        }
        return remaining;
    }
}
