package io.gq.cli.restore;

import io.gq.cli.backup.format.Manifest;
import io.gq.cli.restore.RestorePlan.Action;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.load.BackupMetadata;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what a restore does, and rejects every conflict that can be known before the cluster is changed. */
final class RestorePlanner {

    private static final int NAMES_SHOWN_MAX = 10;

    private final RestoreScope scope;
    private final Manifest manifest;
    private final BackupMetadata metadata;
    private final TargetCluster cluster;
    private final List<String> notices = new ArrayList<>();

    private RestorePlanner(RestoreScope scope, Manifest manifest, BackupMetadata metadata, TargetCluster cluster) {
        this.scope = scope;
        this.manifest = manifest;
        this.metadata = metadata;
        this.cluster = cluster;
    }

    static RestorePlan plan(RestoreScope scope, Manifest manifest, BackupMetadata metadata, TargetCluster cluster) {
        return new RestorePlanner(scope, manifest, metadata, cluster).plan();
    }

    /** Returns the restore point from which an interrupted run was loading topics of this scope. */
    static OptionalLong interruptedPoint(RestoreScope scope, String clusterId, TargetCluster cluster) {
        return cluster.topics().entrySet().stream()
                .filter(topic -> topic.getValue().loading() && isTarget(scope, topic.getKey()))
                .flatMapToLong(topic -> RestoreSource.point(topic.getValue().source(), clusterId).stream())
                .max();
    }

    private static boolean isTarget(RestoreScope scope, String name) {
        return scope.topicNames.containsValue(name) || (!scope.topicNames.containsKey(name) && selects(scope, name));
    }

    private static boolean selects(RestoreScope scope, String name) {
        return scope.everything()
                || scope.topics.stream().anyMatch(pattern -> glob(pattern).test(name));
    }

    private static Predicate<String> glob(String pattern) {
        return Pattern.compile(
                        Stream.of(pattern.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining(".*")))
                .asMatchPredicate();
    }

    private RestorePlan plan() {
        List<Manifest.Topic> selected = manifest.topics().stream()
                .filter(topic -> selects(scope, topic.name()))
                .toList();
        checkNames(selected);
        checkEndOffsets(selected);
        List<RestorePlan.Topic> topics = new ArrayList<>();
        List<String> taken = new ArrayList<>();
        for (Manifest.Topic saved : selected) {
            String source = RestoreSource.of(manifest, saved, scope.endOffsets);
            TargetCluster.Existing existing = cluster.topics().get(topicName(saved.name()));
            if (existing == null) {
                topics.add(topic(saved, source, Action.CREATE));
            } else if (existing.source().equals(source)) {
                topics.add(topic(saved, source, existing.loading() ? Action.RESUME : Action.NONE));
            } else {
                taken.add(topicName(saved.name()));
            }
        }
        rejectOrSkip(taken);
        checkQueues(topics);
        noteReplicas(topics);
        return new RestorePlan(topics, routes(topics), notices);
    }

    private void checkNames(List<Manifest.Topic> selected) {
        List<String> names = selected.stream().map(Manifest.Topic::name).toList();
        for (String pattern : scope.topics) {
            if (names.stream().noneMatch(glob(pattern))) {
                throw failure(
                        ErrorCode.UNKNOWN_TOPIC,
                        "No topic matches '" + pattern + "' in " + BackupText.point(manifest) + ".",
                        "list the restore points with gq-admin list-backups, and choose an earlier one with --point or --at");
            }
        }
        List<String> queues = names.stream()
                .flatMap(name -> settings(name).queues().stream())
                .map(BackupMetadata.Queue::name)
                .toList();
        checkRenames("--rename", scope.topicNames, names, "topic");
        checkRenames("--rename-queue", scope.queueNames, queues, "queue");
        checkDistinct(names.stream().map(this::topicName), "topics");
        if (scope.replicas != null && (scope.replicas < 1 || scope.replicas > cluster.brokers())) {
            throw new UsageException("--replicas: " + scope.replicas + " (expected: 1 to " + cluster.brokers()
                    + ", the number of brokers)");
        }
    }

    private static void checkRenames(String option, Map<String, String> renames, List<String> names, String kind) {
        renames.forEach((from, to) -> {
            if (!names.contains(from)) {
                throw new UsageException(option + ": " + from + " (expected: a " + kind + " that is being restored)");
            }
            TopicName.check(to);
        });
    }

    private static void checkDistinct(Stream<String> names, String kind) {
        Set<String> seen = new HashSet<>();
        names.filter(name -> !seen.add(name)).findFirst().ifPresent(name -> {
            throw new UsageException("Two " + kind + " would be restored as " + name + ".");
        });
    }

    private void checkEndOffsets(List<Manifest.Topic> selected) {
        if (scope.endOffsets.isEmpty()) {
            return;
        }
        if (selected.size() != 1) {
            throw new UsageException("--end-offset needs exactly one topic. Choose it with --topics.");
        }
        List<Manifest.Partition> partitions = selected.get(0).partitions();
        scope.endOffsets.forEach((number, offset) -> {
            if (number < 0 || number >= partitions.size()) {
                throw new UsageException(
                        "--end-offset: partition " + number + " (expected: 0 to " + (partitions.size() - 1) + ")");
            }
            Manifest.Partition saved = partitions.get(number);
            if (offset < saved.startOffset() || offset > saved.endOffset()) {
                throw new UsageException("--end-offset: " + number + "=" + offset + " (expected: an offset from "
                        + saved.startOffset() + " to " + saved.endOffset() + ")");
            }
        });
        notices.add("With --end-offset, queues, delayed records, schedules and routes are not restored.");
        if (settings(selected.get(0).name())
                .config()
                .getOrDefault("cleanup_policy", "")
                .contains("compact")) {
            notices.add("The topic is compacted, so a key that was written again after the end offset may be missing.");
        }
    }

    private RestorePlan.Topic topic(Manifest.Topic saved, String source, Action action) {
        BackupMetadata.Topic settings = settings(saved.name());
        String name = topicName(saved.name());
        int replicas = scope.replicas != null ? scope.replicas : Math.min(settings.replicas(), cluster.brokers());
        List<BackupMetadata.Queue> queues = settings.queues().stream()
                .filter(queue -> scope.endOffsets.isEmpty())
                .map(queue -> new BackupMetadata.Queue(
                        scope.queueNames.getOrDefault(
                                queue.name(), queue.name().equals(saved.name()) ? name : queue.name()),
                        topicName(queue.deadLetterTopic()),
                        queue.definition()))
                .toList();
        for (int i = 0; i < queues.size(); i++) {
            BackupMetadata.Queue original = settings.queues().get(i);
            boolean renamed =
                    !name.equals(saved.name()) || !queues.get(i).name().equals(original.name());
            if (renamed && metadata.topics().containsKey(original.deadLetterTopic())) {
                notices.add("Queue " + queues.get(i).name()
                        + " cannot list or redrive its earlier dead letters, because they"
                        + " name the original queue and topic.");
            }
        }
        return new RestorePlan.Topic(
                saved,
                new NewTopic(name, saved.partitions().size(), replicas, settings.config()),
                source,
                scope.endOffsets,
                queues,
                action);
    }

    private void rejectOrSkip(List<String> taken) {
        if (taken.isEmpty()) {
            return;
        }
        if (scope.skipExisting) {
            notices.add("These topics exist and are skipped: " + names(taken) + ".");
            return;
        }
        String interrupted = taken.stream()
                .map(name -> Objects.requireNonNull(cluster.topics().get(name)))
                .filter(TargetCluster.Existing::loading)
                .findFirst()
                .map(topic -> " An unfinished load has the source '" + topic.source()
                        + "'; resume it with that --point, or delete its topics.")
                .orElse("");
        throw failure(
                ErrorCode.TOPIC_EXISTS,
                "A restore never overwrites a topic, and these exist: " + names(taken) + "." + interrupted,
                "use --rename OLD=NEW, --topics or --skip-existing");
    }

    private void checkQueues(List<RestorePlan.Topic> topics) {
        checkDistinct(
                topics.stream().flatMap(topic -> topic.queues().stream()).map(BackupMetadata.Queue::name), "queues");
        Set<String> restored = topics.stream().map(RestorePlan.Topic::name).collect(Collectors.toSet());
        for (RestorePlan.Topic topic : topics) {
            for (BackupMetadata.Queue queue :
                    topic.action() == Action.NONE ? List.<BackupMetadata.Queue>of() : topic.queues()) {
                String owner = cluster.queues().get(queue.name());
                if (owner != null) {
                    throw failure(
                            ErrorCode.QUEUE_EXISTS,
                            "Queue " + queue.name() + " already exists, on topic " + owner + ".",
                            "restore it under another name with --rename-queue OLD=NEW");
                }
                if (metadata.topics().containsKey(queue.deadLetterTopic())
                        && !restored.contains(queue.deadLetterTopic())) {
                    notices.add("Queue " + queue.name() + " sends dead letters to " + queue.deadLetterTopic()
                            + ", which is not part of this restore.");
                }
            }
        }
    }

    private void noteReplicas(List<RestorePlan.Topic> topics) {
        List<String> capped = topics.stream()
                .filter(topic -> topic.action() == Action.CREATE
                        && settings(topic.saved().name()).replicas() > cluster.brokers())
                .map(RestorePlan.Topic::name)
                .toList();
        if (scope.replicas == null && !capped.isEmpty()) {
            notices.add("The cluster has " + BackupText.count(cluster.brokers(), "broker")
                    + ", so these topics get fewer replicas than they had: " + names(capped)
                    + ". Raise the number later with gq-admin set-replicas.");
        }
    }

    /** A route's progress is stored in its source and targets, so it is consistent only if they are restored together. */
    private List<BackupMetadata.Route> routes(List<RestorePlan.Topic> topics) {
        Map<String, Action> actions =
                topics.stream().collect(Collectors.toMap(topic -> topic.saved().name(), RestorePlan.Topic::action));
        List<BackupMetadata.Route> routes = new ArrayList<>();
        for (BackupMetadata.Route route : metadata.routes()) {
            List<Action> involved = route.topics().stream()
                    .filter(actions::containsKey)
                    .map(actions::get)
                    .toList();
            boolean together = involved.size() == route.topics().size()
                    && scope.endOffsets.isEmpty()
                    && route.topics().stream().allMatch(name -> topicName(name).equals(name));
            boolean exists = cluster.routes().contains(route.name());
            boolean restoredEarlier = together && exists && !involved.contains(Action.CREATE);
            if (restoredEarlier || involved.stream().allMatch(Action.NONE::equals)) {
                continue;
            }
            if (exists) {
                notices.add("Route " + route.name() + " is not restored, because a route with that name exists.");
            } else if (!together || involved.contains(Action.NONE)) {
                notices.add("Route " + route.name() + " is not restored, because it needs these topics to be restored"
                        + " together under their own names: " + names(route.topics()) + ".");
            } else {
                routes.add(route);
            }
        }
        return routes;
    }

    private BackupMetadata.Topic settings(String topic) {
        return Objects.requireNonNull(metadata.topics().get(topic));
    }

    private String topicName(String saved) {
        return scope.topicNames.getOrDefault(saved, saved);
    }

    static String names(Collection<String> names) {
        return names.stream().sorted().limit(NAMES_SHOWN_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMES_SHOWN_MAX ? " and " + (names.size() - NAMES_SHOWN_MAX) + " more" : "");
    }

    static GqException failure(ErrorCode code, String message, String hint) {
        return new GqException(code, message, false, false, hint, Duration.ZERO, null);
    }
}
