package io.gq.cli.mirror;

import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What an import does with one topic.
 *
 * @param source null if the source has deleted the topic
 * @param target null if this cluster has no topic with the name
 */
record TopicPlan(
        String name,
        Action action,
        SourceCluster.@Nullable Topic source,
        @Nullable TopicDescription target,
        @Nullable BrokerException conflict) {

    /** The Kafka protocol does not show whether a topic has any of these. */
    static final String STATE_NOT_COPIED =
            "The queues, jobs, delayed records, schedules, half messages and routes of a gq source"
                    + " are not copied. To keep them, restore a backup instead.";

    /** The default of Karapace and of Confluent's schema registry. */
    private static final String SCHEMAS = "_schemas";

    private static final String SCHEMAS_NOT_COPIED = "The source has the topic " + SCHEMAS + ", which is not selected."
            + " Records contain only the ids of the schemas in it, and a new registry would assign those ids to other schemas."
            + " Unless the registry stays on the source, select " + SCHEMAS + " too.";

    enum Action {
        CREATE,
        RESUME,
        /** An earlier run has opened the topic. */
        DONE,
        CONFLICT
    }

    /** Plans the selected topics of the source, and the unfinished copies of those that it has deleted. */
    static List<TopicPlan> of(Clusters clusters) {
        Predicate<String> selected = clusters.options().topicPattern();
        String clusterId = clusters.source().clusterId();
        Map<String, TopicDescription> targets = clusters.targetTopics();
        Map<String, TopicPlan> plans = new TreeMap<>();
        for (SourceCluster.Topic topic : clusters.source().topics(selected)) {
            plans.put(topic.name(), of(clusterId, topic, targets.get(topic.name())));
        }
        targets.forEach((name, target) -> {
            if (selected.test(name) && target.loading() && Origin.isFrom(clusterId, target)) {
                plans.putIfAbsent(name, new TopicPlan(name, Action.CONFLICT, null, target, Divergence.deleted(name)));
            }
        });
        return List.copyOf(plans.values());
    }

    private static TopicPlan of(String clusterId, SourceCluster.Topic source, @Nullable TopicDescription target) {
        String name = source.name();
        if (target == null) {
            return new TopicPlan(name, Action.CREATE, source, null, null);
        }
        if (target.source().equals(Origin.of(clusterId, source))) {
            return new TopicPlan(name, target.loading() ? Action.RESUME : Action.DONE, source, target, null);
        }
        BrokerException conflict = target.loading() && Origin.isFrom(clusterId, target)
                ? Divergence.recreated(name)
                : new GqException(
                        ErrorCode.TOPIC_EXISTS,
                        "Topic " + name + " exists in this cluster, and is not a copy of the source's topic.",
                        false,
                        false,
                        "an import never overwrites a topic; delete it, or leave it out with --exclude",
                        Duration.ZERO,
                        null);
        return new TopicPlan(name, Action.CONFLICT, source, target, conflict);
    }

    /** Fails unless a topic is selected, and warns of what the user may wrongly expect to be copied. */
    static List<TopicPlan> required(Clusters clusters) {
        List<TopicPlan> plans = of(clusters);
        if (plans.isEmpty()) {
            throw new GqException(
                    ErrorCode.UNKNOWN_TOPIC,
                    "No topic of the source matches '" + clusters.options().topics + "'.",
                    false,
                    false,
                    "--topics takes regular expressions, such as 'orders.*'; the source lists only topics that you may describe",
                    Duration.ZERO,
                    null);
        }
        clusters.options()
                .unmatchedTopics(plans.stream().map(TopicPlan::name).toList())
                .forEach(clusters::notice);
        plans.forEach(plan -> plan.warning().ifPresent(clusters::notice));
        if (plans.stream()
                .anyMatch(plan ->
                        plan.pending() && CopySettings.isGq(plan.sourceTopic().settings()))) {
            clusters.notice(STATE_NOT_COPIED);
        }
        if (omitsSchemas(clusters)) {
            clusters.notice(SCHEMAS_NOT_COPIED);
        }
        return plans;
    }

    /** A copy from another run counts, because topics can be moved in stages. A topic that only has the same name does not. */
    private static boolean omitsSchemas(Clusters clusters) {
        if (clusters.options().topicPattern().test(SCHEMAS)
                || !clusters.source().topicNames().contains(SCHEMAS)) {
            return false;
        }
        TopicDescription target = clusters.targetTopics().get(SCHEMAS);
        return target == null || !Origin.isFrom(clusters.source().clusterId(), target);
    }

    private Optional<String> warning() {
        if (action == Action.DONE) {
            return Optional.of(name + ": the topic is already open, so it is neither updated nor verified."
                    + " Records and commits that reached the source after it was opened are not copied.");
        }
        if (action == Action.RESUME
                && target != null
                && target.partitions().size() > sourceTopic().partitions()) {
            return Optional.of(name + ": the copy has " + target.partitions().size() + " partitions and the source "
                    + sourceTopic().partitions()
                    + ", so new records of a key may go to another partition than its old ones.");
        }
        return Optional.empty();
    }

    void requireNoConflict() {
        if (conflict != null) {
            throw conflict;
        }
    }

    static Set<String> pendingNames(List<TopicPlan> plans) {
        return plans.stream().filter(TopicPlan::pending).map(TopicPlan::name).collect(Collectors.toSet());
    }

    boolean pending() {
        return action == Action.CREATE || action == Action.RESUME;
    }

    SourceCluster.Topic sourceTopic() {
        return Objects.requireNonNull(source);
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, source == null ? 0 : source.partitions())
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
    }
}
