package io.gq.cli.mirror;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.core.source.SourceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What a {@link Cutover} did, as JSON and as text. */
final class CutoverReport {

    private final Map<String, Long> bytes = new HashMap<>();
    private final List<JsonObject> rows = new ArrayList<>();
    private final Table table = new Table("TOPIC", "STATE", "PARTITIONS", "BYTES COPIED", "RECORDS VERIFIED");
    private List<String> groups = List.of();
    private long copyNanos;
    private long verifyNanos;

    void copied(List<TopicCopy> topics, long nanos) {
        topics.forEach(topic -> bytes.merge(topic.name(), topic.bytes(), Long::sum));
        copyNanos += nanos;
    }

    void verified(long nanos) {
        verifyNanos += nanos;
    }

    void finished(
            List<TopicPlan> plans,
            Map<String, TopicCopy> topics,
            Verification verification,
            List<SourceCluster.Group> copied,
            Map<String, List<String>> notes) {
        groups = copied.stream().map(SourceCluster.Group::name).toList();
        for (TopicPlan plan : plans) {
            TopicCopy topic = topics.get(plan.name());
            String state = topic == null ? "already_open" : "opened";
            long topicBytes = bytes.getOrDefault(plan.name(), 0L);
            long records = topic == null ? 0 : verification.records(topic);
            rows.add(JsonObject.of("topic", plan.name())
                    .with("state", state)
                    .with("partitions", plan.sourceTopic().partitions())
                    .with("bytes_copied", topicBytes)
                    .with("records_verified", records)
                    .with("notes", notes.getOrDefault(plan.name(), List.of())));
            table.row(plan.name(), state.replace('_', ' '), plan.sourceTopic().partitions(), topicBytes, records);
        }
    }

    JsonObject json() {
        return JsonObject.of("topics", rows)
                .with("groups", groups)
                .with("bytes_copied", totalBytes())
                .with("copy_ms", Duration.ofNanos(copyNanos).toMillis())
                .with("verify_ms", Duration.ofNanos(verifyNanos).toMillis());
    }

    String text() {
        return table.text()
                + String.format(
                        Locale.ROOT,
                        "Copied %s in %.1f s and verified the records in %.1f s. Consumer groups copied: %d.%n",
                        StatusLine.megabytes(totalBytes()),
                        copyNanos / 1e9,
                        verifyNanos / 1e9,
                        groups.size());
    }

    private long totalBytes() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
}
