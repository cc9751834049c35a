package io.gq.cli.mirror;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.group.GroupSummary;
import io.gq.client.group.Groups;
import io.gq.client.load.PlannedLoad;
import io.gq.client.load.ValidatedLoad;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
    private final java.util.function.Consumer<String> notices;

    /** @param topics those that are already open are only reported */
    Failover(
            GqClient client,
            Duration timeout,
            List<TopicDescription> topics,
            Predicate<String> groupPattern,
            java.util.function.Consumer<String> notices) {
        this.client = client;
        this.timeout = timeout;
        this.topics = topics;
        this.groupPattern = groupPattern;
        this.notices = notices;
    }

    /** Returns what the copies lack, as far as they have recorded it. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        boolean fromGq = false;
        for (TopicDescription topic : copies()) {
            Optional<CopySettings> settings = CopySettings.storedIn(topic);
            fromGq |= settings.map(known -> CopySettings.isGq(known.source())).orElse(true);
            settings.map(known -> known.differences(topic))
                    .orElse(List.of("The copy has not recorded the source's settings, so its own may differ."))
                    .forEach(difference -> warnings.add(topic.name() + ": " + difference));
        }
        if (fromGq) {
            warnings.add(TopicPlan.STATE_NOT_COPIED);
        }
        return warnings;
    }

    Report run(boolean dryRun) {
        Map<TopicPartition, Long> ends;
        try (Consumer consumer = consumer()) {
            ends = new TreeMap<>(consumer.endOffsets(partitions(), ReadLevel.LINEARIZABLE));
        }
        Set<String> clampedGroups = clampGroups(ends, dryRun);
        if (dryRun) {
            checkPermissions(clampedGroups);
        }
        for (TopicDescription topic : topics) {
            Optional<Boundary> boundary =
                    topic.loading() && !dryRun ? Optional.of(open(topic)) : Boundary.storedIn(topic);
            List<Long> offsets = boundary.map(Boundary::endOffsets).orElse(List.of());
            for (int partition = 0; partition < offsets.size(); partition++) {
                ends.put(new TopicPartition(topic.name(), partition), offsets.get(partition));
            }
        }
        return report(ends, clampedGroups, dryRun);
    }

    private void checkPermissions(Set<String> clampedGroups) {
        PlannedLoad.Restored offsets = new PlannedLoad.Restored(List.of(), clampedGroups, false);
        List<PlannedLoad> planned = copies().stream()
                .map(topic ->
                        new PlannedLoad(new NewTopic(topic.name(), 0, 0, Map.of()), true, List.of(), false, offsets))
                .toList();
        try {
            for (ValidatedLoad result : client.loads().within(timeout).validate(planned)) {
                if (result.error() != null) {
                    throw result.error();
                }
            }
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            notices.accept("The brokers are too old to check the permission to open the topics.");
        }
    }

    private Boundary open(TopicDescription topic) {
        return Boundary.open(
                client.loads().within(timeout),
                topic,
                boundary ->
                        notices.accept(topic.name() + ": its partitions open at the offsets " + boundary.endOffsets()
                                + ". Keep this report, because the cluster cannot store it below feature level 4."));
    }

    /** An offset beyond the end would skip the first new records, so such offsets are moved back before the topics open. */
    private Set<String> clampGroups(Map<TopicPartition, Long> ends, boolean dryRun) {
        Groups groups = client.groups().within(timeout);
        Map<String, Map<TopicPartition, CommittedOffset>> commits = new TreeMap<>();
        for (GroupSummary summary : ends.isEmpty() ? List.<GroupSummary>of() : groups.list()) {
            Map<TopicPartition, CommittedOffset> clamped = new HashMap<>();
            if (groupPattern.test(summary.group())) {
                groups.committed(summary.group()).forEach((partition, commit) -> {
                    if (commit.offset() > ends.getOrDefault(partition, Long.MAX_VALUE)) {
                        clamped.put(partition, new CommittedOffset(ends.get(partition), commit.metadata()));
                    }
                });
            }
            if (!clamped.isEmpty()) {
                if (summary.members() > 0) {
                    throw GroupOffsets.hasMembers(summary.group(), null);
                }
                commits.put(summary.group(), clamped);
            }
        }
        if (!dryRun) {
            commits.forEach(groups::setCommitted);
        }
        return commits.keySet();
    }

    private Report report(Map<TopicPartition, Long> ends, Set<String> clampedGroups, boolean dryRun) {
        Table table = new Table("TOPIC", "PARTITION", "MISSING FROM OFFSET", "LAST RECORD");
        List<JsonObject> rows = new ArrayList<>();
        try (Consumer consumer = consumer()) {
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(ends.keySet());
            ends.forEach((partition, end) -> {
                long timestampMs = lastTimestampMs(consumer, partition, starts.get(partition), end);
                rows.add(JsonObject.of("topic", partition.topic())
                        .with("partition", partition.partition())
                        .with("missing_from_offset", end)
                        .with("last_timestamp_ms", timestampMs < 0 ? null : timestampMs));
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
        JsonObject json = JsonObject.of("dry_run", dryRun)
                .with("partitions", rows)
                .with("already_open", alreadyOpen)
                .with("clamped_groups", clampedGroups);
        return new Report(
                json,
                (rows.isEmpty()
                                ? ""
                                : table.text()
                                        + "Whatever the source holds from these offsets on is missing here. Consumers resume from the last mirrored commits, so they may repeat records.\n")
                        + sentence("Already open", alreadyOpen)
                        + sentence(
                                "Groups whose offsets " + (dryRun ? "would be" : "were") + " moved back to the end",
                                clampedGroups)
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

    private List<TopicDescription> copies() {
        return topics.stream().filter(TopicDescription::loading).toList();
    }

    private List<TopicPartition> partitions() {
        return copies().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }

    private Consumer consumer() {
        return client.consumer().reset(OffsetReset.EARLIEST).blockMax(timeout).build();
    }
}
