package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.load.BackupMetadata;
import java.util.List;

/** The result of a restore or a dry run, as JSON and as text. */
record RestoreReport(
        Manifest manifest,
        RestorePlan plan,
        ExchangeRestore exchanges,
        boolean dryRun,
        int groups,
        int users,
        int acls,
        List<String> notices) {

    JsonObject json() {
        return JsonObject.of("dry_run", dryRun)
                .with("point", manifest.sequence())
                .with("time_ms", manifest.timeMs())
                .with("bytes", plan.bytes())
                .with("topics", plan.topics().stream().map(this::json).toList())
                .with(
                        "routes",
                        plan.routes().stream().map(BackupMetadata.Route::name).toList())
                .with("exchanges", exchanges.exchanges().size())
                .with("bindings", exchanges.bindings().size())
                .with("omitted_topics", OmittedTopics.json(manifest.omitted()))
                .with("groups", groups)
                .with("users", users)
                .with("acls", acls)
                .with("notices", notices);
    }

    private JsonObject json(RestorePlan.Topic topic) {
        return JsonObject.of("name", topic.name())
                .with("name_in_backup", topic.saved().name())
                .with("status", status(topic))
                .with("replicas", topic.target().replicas())
                .with(
                        "end_offsets",
                        topic.partitions().stream()
                                .map(RestorePlan.Partition::endOffset)
                                .toList())
                .with("queues", queues(topic))
                .with("bytes", topic.bytes());
    }

    String table() {
        Table table = new Table("TOPIC", "PARTITIONS", "REPLICAS", "SIZE", "QUEUES", "STATUS");
        for (RestorePlan.Topic topic : plan.topics()) {
            table.row(
                    topic.name(),
                    topic.target().partitions(),
                    topic.target().replicas(),
                    Amounts.size(topic.bytes()),
                    topic.queues().isEmpty() ? "-" : String.join(",", queues(topic)),
                    status(topic));
        }
        return table.text();
    }

    String summary() {
        return (dryRun ? "would restore " : "restored ")
                + Amounts.count(plan.pending().size(), "topic") + " (" + Amounts.size(plan.bytes()) + "), "
                + exchangeCounts() + Amounts.count(plan.routes().size(), "route") + ", "
                + Amounts.count(groups, "group") + ", "
                + Amounts.count(users, "user") + " and " + Amounts.count(acls, "ACL") + " from "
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

    private String exchangeCounts() {
        return exchanges.exchanges().isEmpty() && exchanges.bindings().isEmpty()
                ? ""
                : Amounts.count(exchanges.exchanges().size(), "exchange") + ", "
                        + Amounts.count(exchanges.bindings().size(), "binding") + ", ";
    }
}
