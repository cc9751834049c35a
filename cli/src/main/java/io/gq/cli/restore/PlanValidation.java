package io.gq.cli.restore;

import io.gq.cli.restore.RestorePlan.Action;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.Loads;
import io.gq.client.load.PartitionLoader;
import io.gq.client.load.PlannedLoad;
import io.gq.client.load.ValidatedLoad;
import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.service.TieringSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Has a broker check a whole plan before anything is changed, and completes the plan with the settings that its topics need. */
final class PlanValidation {

    private final Loads loads;
    private final Admin admin;
    private final BackupReader reader;
    private final RestoreScope scope;
    private final TargetCluster cluster;
    private final Map<String, List<Long>> bytesLeft = new HashMap<>();
    private boolean oneByOne;

    /**
     * @param byTopic the groups whose offsets are restored, by the topic's new name
     * @param configured the settings that are restored, by group
     */
    record Groups(Map<String, Set<String>> byTopic, Map<String, Map<String, String>> configured) {

        Set<String> deadLetterTopics() {
            return configured.values().stream()
                    .map(settings -> settings.getOrDefault(GroupSettings.DEAD_LETTER_TOPIC, "")
                            .strip())
                    .filter(topic -> !topic.isEmpty())
                    .collect(Collectors.toSet());
        }
    }

    PlanValidation(Loads loads, Admin admin, BackupReader reader, RestoreScope scope, TargetCluster cluster) {
        this.loads = loads;
        this.admin = admin;
        this.reader = reader;
        this.scope = scope;
        this.cluster = cluster;
    }

    /** @throws GqException what the restore would fail with, naming the topic */
    RestorePlan run(RestorePlan plan, BackupMetadata metadata, Groups groups) throws IOException {
        for (RestorePlan.Topic topic : plan.pending()) {
            bytesLeft.put(topic.name(), bytesLeft(topic));
        }
        SettingsComparison settings = new SettingsComparison(scope, metadata, cluster);
        List<Map<String, String>> effective = validate(plan.topics(), plan.routes(), groups);
        List<RestorePlan.Topic> topics = new ArrayList<>();
        for (int i = 0; i < effective.size(); i++) {
            topics.add(settings.withSourceDefaults(plan.topics().get(i), effective.get(i)));
        }
        if (!topics.equals(plan.topics())) {
            effective = validate(topics, plan.routes(), groups);
        }
        for (int i = 0; i < effective.size(); i++) {
            settings.compare(topics.get(i), effective.get(i));
        }
        List<String> notices = new ArrayList<>(plan.notices());
        notices.addAll(settings.notices());
        if (oneByOne) {
            notices.add("The broker is too old to check the topics together, so a limit may still stop the restore.");
        }
        return new RestorePlan(topics, plan.routes(), plan.earlierTopics(), notices);
    }

    /** Counts only objects of which nothing is loaded or cut off, so that a restore which fits is never rejected. */
    private List<Long> bytesLeft(RestorePlan.Topic topic) throws IOException {
        List<Long> bytes = new ArrayList<>();
        for (RestorePlan.Partition partition : topic.partitions()) {
            long from = Math.max(partition.saved().startOffset(), loadedTo(topic, partition));
            bytes.add(reader.splitAt(partition.records(), from).stream()
                    .filter(records -> records.firstOffset() >= from && records.endOffset() <= partition.endOffset())
                    .mapToLong(records -> records.dataBytes())
                    .sum());
        }
        return bytes;
    }

    private long loadedTo(RestorePlan.Topic topic, RestorePlan.Partition partition) {
        if (topic.action() == Action.CREATE) {
            return 0;
        }
        try (PartitionLoader loader =
                loads.partition(existing(topic), partition.saved().partition())) {
            return loader.endOffset();
        }
    }

    /** Returns the effective settings of each topic. For an existing one, they are those that it would have with {@code --config}. */
    private List<Map<String, String>> validate(
            List<RestorePlan.Topic> topics, List<BackupMetadata.Route> routes, Groups groups) {
        List<PlannedLoad> planned = new ArrayList<>();
        List<List<BackupMetadata.Route>> checked =
                routesByTopic(topics.stream().map(RestorePlan.Topic::name).toList(), routes);
        for (int i = 0; i < topics.size(); i++) {
            planned.add(planned(topics.get(i), checked.get(i), groups, i == 0));
        }
        List<ValidatedLoad> results = ask(planned);
        List<Map<String, String>> effective = new ArrayList<>();
        List<String> rejected = new ArrayList<>();
        GqException first = null;
        for (int i = 0; i < results.size(); i++) {
            GqException error = results.get(i).error();
            if (error == null) {
                effective.add(Objects.requireNonNull(results.get(i).topic()).config());
            } else {
                rejected.add(topics.get(i).name());
                first = first == null ? error : first;
            }
        }
        if (first != null) {
            boolean tiered = topics.stream()
                    .anyMatch(topic -> topic.name().equals(rejected.get(0))
                            && TieringSettings.isTiered(topic.target().config()));
            throw rejection(rejected, first, tiered);
        }
        return effective;
    }

    /** Assigns each route to the last of its topics. */
    static List<List<BackupMetadata.Route>> routesByTopic(List<String> topics, List<BackupMetadata.Route> routes) {
        List<List<BackupMetadata.Route>> assigned = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (String topic : topics) {
            seen.add(topic);
            assigned.add(routes.stream()
                    .filter(route -> route.topics().contains(topic) && seen.containsAll(route.topics()))
                    .toList());
        }
        return assigned;
    }

    private PlannedLoad planned(
            RestorePlan.Topic topic, List<BackupMetadata.Route> routes, Groups groups, boolean first) {
        boolean exists = topic.action() != Action.CREATE;
        boolean pending = topic.action() != Action.NONE;
        NewTopic target = topic.target();
        Map<String, String> given = new HashMap<>(scope.config);
        given.keySet().retainAll(target.config().keySet());
        return new PlannedLoad(
                exists ? new NewTopic(target.name(), target.partitions(), target.replicas(), given) : target,
                exists,
                List.of(),
                topic.action() == Action.CREATE && topic.bytes() > 0,
                new PlannedLoad.Restored(
                        bytesLeft.getOrDefault(topic.name(), List.of()),
                        pending
                                && topic.partitions().stream()
                                        .anyMatch(partition -> !partition.rows().isEmpty()),
                        pending ? topic.loadedQueues() : List.of(),
                        routes.stream().map(BackupMetadata.Route::definition).toList(),
                        groups.byTopic().getOrDefault(topic.name(), Set.of()),
                        first ? groups.configured().keySet() : Set.of(),
                        first ? groups.deadLetterTopics() : Set.of(),
                        false));
    }

    private List<ValidatedLoad> ask(List<PlannedLoad> planned) {
        try {
            return loads.validate(planned);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            oneByOne = true;
            return planned.stream().map(this::askAlone).toList();
        }
    }

    private ValidatedLoad askAlone(PlannedLoad planned) {
        if (planned.exists()) {
            return new ValidatedLoad(cluster.topics().get(planned.topic().name()), null);
        }
        try {
            return new ValidatedLoad(admin.validateTopic(planned.topic()), null);
        } catch (GqException e) {
            return new ValidatedLoad(null, e);
        }
    }

    private TopicDescription existing(RestorePlan.Topic topic) {
        return Objects.requireNonNull(cluster.topics().get(topic.name()));
    }

    private static GqException rejection(List<String> topics, GqException first, boolean tiered) {
        String reason = String.valueOf(first.getMessage());
        String others = topics.size() == 1
                ? ""
                : " These are rejected too: " + RestorePlanner.names(topics.subList(1, topics.size())) + ".";
        return RestorePlanner.failure(
                first.code(),
                "Topic " + topics.get(0) + " cannot be restored: " + reason + (reason.endsWith(".") ? "" : ".")
                        + others,
                (first.code() == ErrorCode.INVALID_CONFIG
                                ? "replace the setting with --config KEY=VALUE"
                                        + (tiered ? ", such as --config tiered=false" : "")
                                : first.hint())
                        + "; or leave the topic out with --exclude");
    }
}
