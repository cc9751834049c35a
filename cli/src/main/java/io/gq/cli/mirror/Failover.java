package io.gq.cli.mirror;

import io.gq.cli.support.Table;
import io.gq.client.GqClient;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.group.GroupSummary;
import io.gq.client.group.Groups;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Promotes copies whose source is lost, and reports what they hold. */
final class Failover {

    record Report(Map<String, Object> json, String text) {}

    private static final Duration POLL = Duration.ofMillis(20);

    /** How much further back to look each time if a partition ends in markers or aborted records. */
    private static final int LOOK_BACK_FACTOR = 16;

    private final GqClient client;
    private final Duration timeout;
    private final List<TopicDescription> topics;
    private final Predicate<String> groupPattern;
    private final Set<String> clampedGroups = new TreeSet<>();

    /** @param topics those that are already open are only listed */
    Failover(GqClient client, Duration timeout, List<TopicDescription> topics, Predicate<String> groupPattern) {
        this.client = client;
        this.timeout = timeout;
        this.topics = topics;
        this.groupPattern = groupPattern;
    }

    /** An offset beyond the end would skip the first new records, so such offsets are moved back before the topics open. */
    void promote() {
        Map<TopicPartition, Long> ends;
        try (Consumer consumer = consumer()) {
            ends = consumer.endOffsets(partitions(), ReadLevel.LINEARIZABLE);
        }
        Groups groups = client.groups().within(timeout);
        for (GroupSummary summary : groups.list()) {
            Map<TopicPartition, CommittedOffset> clamped = new HashMap<>();
            if (groupPattern.test(summary.group())) {
                groups.committed(summary.group()).forEach((partition, commit) -> {
                    if (commit.offset() > ends.getOrDefault(partition, Long.MAX_VALUE)) {
                        clamped.put(partition, new CommittedOffset(ends.get(partition), commit.metadata()));
                    }
                });
            }
            if (!clamped.isEmpty()) {
                groups.setCommitted(summary.group(), clamped);
                clampedGroups.add(summary.group());
            }
        }
        topics.stream()
                .filter(TopicDescription::loading)
                .forEach(topic -> client.loads().within(timeout).open(topic, List.of()));
    }

    Report report(boolean dryRun) {
        Table table = new Table("TOPIC", "PARTITION", "MISSING FROM OFFSET", "LAST RECORD");
        List<Map<String, Object>> rows = new ArrayList<>();
        try (Consumer consumer = consumer()) {
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions());
            new TreeMap<>(consumer.endOffsets(partitions(), ReadLevel.LINEARIZABLE)).forEach((partition, end) -> {
                long timestampMs = lastTimestampMs(consumer, partition, starts.get(partition), end);
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("topic", partition.topic());
                row.put("partition", partition.partition());
                row.put("missing_from_offset", end);
                row.put("last_timestamp_ms", timestampMs < 0 ? null : timestampMs);
                rows.add(row);
                table.row(
                        partition.topic(),
                        partition.partition(),
                        end,
                        timestampMs < 0 ? "-" : Instant.ofEpochMilli(timestampMs));
            });
        }
        List<String> alreadyOpen = topics.stream()
                .filter(topic -> !topic.loading())
                .map(TopicDescription::name)
                .toList();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("dry_run", dryRun);
        json.put("partitions", rows);
        json.put("already_open", alreadyOpen);
        json.put("clamped_groups", clampedGroups);
        return new Report(
                json,
                (rows.isEmpty()
                                ? ""
                                : table.text()
                                        + "Whatever the source holds from these offsets on is missing here. Consumers resume from the last mirrored commits, so they may repeat records.\n")
                        + sentence("Already open", alreadyOpen)
                        + sentence("Groups whose offsets were moved back to the end", clampedGroups)
                        + (dryRun ? "Dry run: nothing was changed.\n" : "The topics are open to producers.\n"));
    }

    private static String sentence(String subject, Collection<String> names) {
        return names.isEmpty() ? "" : subject + ": " + String.join(", ", names) + ".\n";
    }

    /** Returns -1 if the partition has no record. */
    private long lastTimestampMs(Consumer consumer, TopicPartition partition, long start, long end) {
        consumer.assign(List.of(partition));
        long deadline = System.nanoTime() + timeout.toNanos();
        long timestampMs = -1;
        long to = end;
        for (long span = LOOK_BACK_FACTOR; timestampMs < 0 && to > start; span *= LOOK_BACK_FACTOR) {
            long from = Math.max(start, to - span);
            consumer.seek(partition, from);
            while (consumer.position(partition) < to && System.nanoTime() - deadline < 0) {
                for (ConsumedRecord record : consumer.poll(POLL)) {
                    timestampMs = record.offset() < end ? record.timestampMs() : timestampMs;
                }
            }
            to = from;
        }
        return timestampMs;
    }

    private List<TopicPartition> partitions() {
        return topics.stream()
                .filter(TopicDescription::loading)
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }

    private Consumer consumer() {
        return client.consumer().reset(OffsetReset.EARLIEST).blockMax(timeout).build();
    }
}
