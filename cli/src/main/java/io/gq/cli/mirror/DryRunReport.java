package io.gq.cli.mirror;

import io.gq.cli.support.Commands;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.core.BrokerException;
import io.gq.core.source.SourceCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a {@link DryRun} found, as JSON and as text. */
final class DryRunReport {

    private final Table topicTable = new Table("TOPIC", "ACTION", "PARTITIONS", "OFFSETS TO COPY");
    private final Table groupTable = new Table("GROUP", "PARTITIONS", "ACTIVE IN SOURCE");
    private final List<Map<String, Object>> topics = new ArrayList<>();
    private final List<Map<String, Object>> groups = new ArrayList<>();
    private final StringBuilder remarks = new StringBuilder();
    private boolean possible = true;

    void topic(
            TopicPlan plan,
            long remaining,
            Map<String, String> settings,
            List<String> notes,
            @Nullable BrokerException error) {
        String action = error == null ? plan.action().name().toLowerCase(Locale.ROOT) : "conflict";
        JsonObject row = JsonObject.of("topic", plan.name())
                .with("action", action)
                .with("partitions", plan.partitions().size())
                .with("offsets_to_copy", remaining)
                .with("settings", new TreeMap<>(settings))
                .with("notes", notes);
        notes.forEach(note -> remarks.append(plan.name() + ": " + note + "\n"));
        fail(row, plan.name() + ": ", error);
        topics.add(row);
        topicTable.row(plan.name(), action, plan.partitions().size(), remaining);
    }

    void group(SourceCluster.Group group, @Nullable BrokerException error) {
        Map<String, Object> row = new TreeMap<>(
                Map.of("group", group.name(), "partitions", group.commits().size(), "active", group.active()));
        fail(row, "", error);
        groups.add(row);
        groupTable.row(group.name(), group.commits().size(), group.active() ? "yes" : "no");
    }

    private void fail(Map<String, Object> row, String subject, @Nullable BrokerException error) {
        if (error != null) {
            possible = false;
            row.put("error", Commands.error(error));
            remarks.append(subject + error.getMessage() + "\n");
        }
    }

    boolean possible() {
        return possible;
    }

    JsonObject json() {
        return JsonObject.of("dry_run", true).with("topics", topics).with("groups", groups);
    }

    String text() {
        return topicTable.text() + (groups.isEmpty() ? "" : "\n" + groupTable.text()) + "\n" + remarks
                + "Dry run: nothing was changed." + (possible ? "" : " The real run would fail.") + "\n";
    }
}
