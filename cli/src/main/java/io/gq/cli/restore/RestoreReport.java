package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.Table;
import io.gq.client.load.BackupMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The result of a restore or a dry run, as JSON and as text. */
record RestoreReport(
        Manifest manifest, RestorePlan plan, boolean dryRun, int groups, int users, int acls, List<String> notices) {

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("dry_run", dryRun);
        json.put("point", manifest.sequence());
        json.put("time_ms", manifest.timeMs());
        json.put("bytes", plan.bytes());
        json.put("topics", plan.topics().stream().map(this::json).toList());
        json.put(
                "routes", plan.routes().stream().map(BackupMetadata.Route::name).toList());
        json.put("omitted_topics", OmittedTopics.json(manifest.omitted()));
        json.put("groups", groups);
        json.put("users", users);
        json.put("acls", acls);
        json.put("notices", notices);
        return json;
    }

    private Map<String, Object> json(RestorePlan.Topic topic) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", topic.name());
        json.put("name_in_backup", topic.saved().name());
        json.put("status", status(topic));
        json.put("replicas", topic.target().replicas());
        json.put(
                "end_offsets",
                topic.partitions().stream()
                        .map(RestorePlan.Partition::endOffset)
                        .toList());
        json.put("queues", queues(topic));
        json.put("bytes", topic.bytes());
        return json;
    }

    String table() {
        Table table = new Table("TOPIC", "PARTITIONS", "REPLICAS", "SIZE", "QUEUES", "STATUS");
        for (RestorePlan.Topic topic : plan.topics()) {
            table.row(
                    topic.name(),
                    topic.target().partitions(),
                    topic.target().replicas(),
                    BackupText.size(topic.bytes()),
                    topic.queues().isEmpty() ? "-" : String.join(",", queues(topic)),
                    status(topic));
        }
        return table.text();
    }

    String summary() {
        return (dryRun ? "would restore " : "restored ")
                + BackupText.count(plan.pending().size(), "topic") + " (" + BackupText.size(plan.bytes()) + "), "
                + BackupText.count(plan.routes().size(), "route") + ", " + BackupText.count(groups, "group") + ", "
                + BackupText.count(users, "user") + " and " + BackupText.count(acls, "ACL") + " from "
                + BackupText.point(manifest);
    }

    private static List<String> queues(RestorePlan.Topic topic) {
        return topic.queues().stream().map(BackupMetadata.Queue::name).toList();
    }

    private String status(RestorePlan.Topic topic) {
        return switch (topic.action()) {
            case CREATE -> dryRun ? "to restore" : "restored";
            case RESUME -> dryRun ? "to resume" : "resumed";
            case NONE -> "restored earlier";
        };
    }
}
