package io.gq.cli.restore;

import io.gq.cli.restore.RestorePlan.Action;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.BackupMetadata;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NameGlobs;
import io.gq.core.TopicName;
import io.gq.core.service.TieringSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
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
                .filter(topic -> topic.getValue().loading() && scope.isTarget(topic.getKey()))
                .flatMapToLong(topic -> RestoreSource.point(topic.getValue().source(), clusterId).stream())
                .max();
    }

    private RestorePlan plan() {
        List<Manifest.Topic> selected = manifest.topics().stream()
                .filter(topic -> scope.selects(topic.name()))
                .toList();
        checkNames(selected);
        checkEndOffsets(selected);
        List<RestorePlan.Topic> topics = new ArrayList<>();
        List<String> taken = new ArrayList<>();
        for (Manifest.Topic saved : selected) {
            String source = RestoreSource.of(manifest, saved, scope.endOffsets);
            TopicDescription existing = cluster.topics().get(scope.topicName(saved.name()));
            if (existing == null) {
                topics.add(topic(saved, source, Action.CREATE));
            } else if (existing.source().equals(source)) {
                topics.add(topic(saved, source, existing.loading() ? Action.RESUME : Action.NONE));
            } else {
                taken.add(scope.topicName(saved.name()));
            }
        }
        rejectOrSkip(taken);
        checkQueues(topics);
        checkLevel(topics);
        noteReplicas(topics);
        noteLeftLoading(topics);
        LetterLinks letters = new LetterLinks(scope, manifest, metadata, cluster, topics);
        notices.addAll(letters.notices());
        return new RestorePlan(topics, routes(topics), letters.earlierTopics(), notices);
    }

    private void checkNames(List<Manifest.Topic> selected) {
        List<String> names = selected.stream().map(Manifest.Topic::name).toList();
        checkPatterns();
        List<String> queues = names.stream()
                .flatMap(name -> settings(name).queues().stream())
                .map(BackupMetadata.Queue::name)
                .toList();
        checkRenames("--rename", scope.topicNames, names, "topic");
        checkRenames("--rename-queue", scope.queueNames, queues, "queue");
        checkDistinct(names.stream().map(scope::topicName), "topics");
        if (scope.replicas != null && (scope.replicas < 1 || scope.replicas > cluster.brokers())) {
            throw new UsageException("--replicas: " + scope.replicas + " (expected: 1 to " + cluster.brokers()
                    + ", the number of brokers)");
        }
    }

    private void checkPatterns() {
        List<String> present =
                manifest.topics().stream().map(Manifest.Topic::name).toList();
        List<Manifest.Omitted> lacking = manifest.omitted().stream()
                .filter(topic -> scope.selects(topic.name()))
                .toList();
        String lacks = "The restore point lacks " + OmittedTopics.text(lacking) + ".";
        List<String> unknown = new NameGlobs(scope.topics).unmatched(present);
        if (!unknown.isEmpty()) {
            throw failure(
                    ErrorCode.UNKNOWN_TOPIC,
                    "No topic matches '" + unknown.get(0) + "' in " + BackupText.point(manifest) + "."
                            + (lacking.isEmpty() ? "" : " " + lacks),
                    "list the restore points with gq-admin list-backups, and choose an earlier one with --point or --at");
        }
        List<String> known = Stream.concat(
                        present.stream(), manifest.omitted().stream().map(Manifest.Omitted::name))
                .toList();
        List<String> useless = new NameGlobs(scope.excluded).unmatched(known);
        if (!useless.isEmpty()) {
            throw new UsageException(
                    "--exclude: " + useless.get(0) + " (expected: a topic in " + BackupText.point(manifest) + ")");
        }
        if (!lacking.isEmpty()) {
            notices.add(lacks + " Restore an earlier copy with --point and --topics.");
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
        String name = scope.topicName(saved.name());
        int replicas = scope.replicas != null ? scope.replicas : Math.min(settings.replicas(), cluster.brokers());
        List<BackupMetadata.Queue> queues = settings.queues().stream()
                .filter(queue -> scope.endOffsets.isEmpty())
                .map(queue -> new BackupMetadata.Queue(
                        scope.queueNames.getOrDefault(
                                queue.name(), queue.name().equals(saved.name()) ? name : queue.name()),
                        scope.topicName(queue.deadLetterTopic()),
                        queue.definition()))
                .toList();
        Map<String, String> config = new HashMap<>(settings.config());
        config.putAll(scope.config);
        if (cluster.featureLevel() < Feature.TIERING.level() && !TieringSettings.isTiered(config)) {
            config.keySet().removeAll(TieringSettings.ALL);
        }
        return new RestorePlan.Topic(
                saved,
                new NewTopic(name, saved.partitions().size(), replicas, config),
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
                .filter(TopicDescription::loading)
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
            }
        }
    }

    /** The rows of queues have new formats at level 5, which the cluster would reject halfway through. */
    private void checkLevel(List<RestorePlan.Topic> topics) {
        int level = Feature.WORKFLOWS.level();
        List<String> withQueues = topics.stream()
                .filter(topic ->
                        topic.action() != Action.NONE && !topic.queues().isEmpty())
                .map(RestorePlan.Topic::name)
                .toList();
        if (manifest.featureLevel() >= level && cluster.featureLevel() < level && !withQueues.isEmpty()) {
            throw failure(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The queues of these topics need feature level " + level + ", but the cluster is at level "
                            + cluster.featureLevel() + ": " + names(withQueues) + ".",
                    "upgrade every broker and run gq-admin finalize-upgrade, or leave the topics out with --exclude");
        }
    }

    private void noteReplicas(List<RestorePlan.Topic> topics) {
        List<String> capped = topics.stream()
                .filter(topic -> topic.action() == Action.CREATE
                        && settings(topic.saved().name()).replicas() > cluster.brokers())
                .map(RestorePlan.Topic::name)
                .toList();
        if (scope.replicas == null && !capped.isEmpty()) {
            notices.add("The cluster has " + Amounts.count(cluster.brokers(), "broker")
                    + ", so these topics get fewer replicas than they had: " + names(capped)
                    + ". Raise the number later with gq-admin set-replicas.");
        }
    }

    private void noteLeftLoading(List<RestorePlan.Topic> topics) {
        Set<String> planned = topics.stream().map(RestorePlan.Topic::name).collect(Collectors.toSet());
        List<String> left = cluster.topics().values().stream()
                .filter(topic -> topic.loading() && !planned.contains(topic.name()))
                .filter(topic -> RestoreSource.point(topic.source(), manifest.clusterId())
                        .isPresent())
                .map(TopicDescription::name)
                .toList();
        if (!left.isEmpty()) {
            notices.add("These topics of another restore are still loading, and this one does not finish them: "
                    + names(left) + ".");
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
                    && route.topics().stream()
                            .allMatch(name -> scope.topicName(name).equals(name));
            boolean exists = cluster.routes().containsKey(route.name());
            // Only a restored route can read a topic that is loading, so its source tells it from another with the same
            // name.
            boolean restoredEarlier = together
                    && exists
                    && route.topics().contains(cluster.routes().get(route.name()))
                    && !involved.contains(Action.CREATE);
            if (involved.isEmpty() || restoredEarlier) {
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

    static String names(Collection<String> names) {
        return names.stream().sorted().limit(NAMES_SHOWN_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMES_SHOWN_MAX ? " and " + (names.size() - NAMES_SHOWN_MAX) + " more" : "");
    }

    static GqException failure(ErrorCode code, String message, String hint) {
        return new GqException(code, message, false, false, hint, Duration.ZERO, null);
    }
}
