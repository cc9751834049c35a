package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.QueueRules;
import io.gq.core.definitions.Change.Difference;
import io.gq.core.definitions.ClusterAccess.Topic;
import io.gq.core.definitions.Draft.Phase;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueuePolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Plans the changes to topics. It compares effective settings, so it does not matter whether a topic sets a value or inherits it. */
final class TopicPlanner {

    private final Comparison comparison;
    private final ClusterState state;
    private final Draft draft;

    /** The queue or route that stores its dead letters in each topic, including those that are deleted only at the end. */
    private final Map<String, String> deadLetterOwners;

    /** A queue that fixes the partition count of each topic. */
    private final Map<String, String> fixedBy = new HashMap<>();

    TopicPlanner(Comparison comparison, Draft draft) {
        this.comparison = comparison;
        this.state = comparison.state();
        this.draft = draft;
        deadLetterOwners = deadLetterOwners(state.queues(), state.routes());
        deadLetterOwners.putAll(deadLetterOwners(comparison.queuesAfter(), comparison.routesAfter()));
        state.queues().forEach((name, queue) -> {
            QueuePolicy policy = queue.policy();
            if (policy.jobs()
                    || policy.byKey()
                    || policy.limits().any()
                    || new QueueRules(policy.config()).isDeclared()) {
                fixedBy.put(queue.topic(), name);
            }
        });
    }

    private static Map<String, String> deadLetterOwners(
            Map<String, QueueEntry> queues, Map<String, RouteEntry> routes) {
        Map<String, String> owners = new HashMap<>();
        queues.forEach((name, queue) -> owners.put(queue.policy().deadLetterTopic(), Kind.QUEUE.label(name)));
        routes.forEach((name, route) -> owners.put(route.definition().deadLetterTopic(), Kind.ROUTE.label(name)));
        return owners;
    }

    void plan() {
        List<TopicEntry> listed = orNone(comparison.document().topics());
        for (TopicEntry topic : listed) {
            Topic existing = state.topics().get(topic.name());
            if (existing == null) {
                create(topic);
            } else {
                update(existing, topic);
            }
        }
        if (state.defaults() == null && listed.stream().anyMatch(topic -> !comparison.isNew(topic.name()))) {
            draft.warn(
                    "Omitted topic settings keep their values. The cluster reports its defaults only to a user who could"
                            + " create another topic.");
        }
        if (comparison.prunes(comparison.document().topics())) {
            prune();
        }
    }

    /** Returns the settings that the topic must set itself: those that it lists, and any others that differ from the cluster's defaults. */
    private Map<String, String> ownSettings(TopicEntry topic) {
        Map<String, String> own = comparison.settingsAfter(topic.name());
        state.defaultSettings().forEach(own::remove);
        own.putAll(topic.config());
        return own;
    }

    private void create(TopicEntry listed) {
        TopicEntry topic = listed.withConfig(ownSettings(listed));
        Map<String, Object> fields = DocumentWriter.fields(topic.withConfig(Map.of()));
        fields.putAll(DocumentWriter.settings(topic.config()));
        checkUse(topic.name());
        draft.check(Kind.TOPIC, topic.name(), cluster -> cluster.previewTopic(topic));
        draft.add(Phase.TOPICS, Change.create(Kind.TOPIC, topic.name(), fields), cluster -> cluster.createTopic(topic));
    }

    private void update(Topic existing, TopicEntry topic) {
        String name = topic.name();
        checkLayout(existing, topic);
        Map<String, String> after = comparison.settingsAfter(name);
        List<Difference> differences =
                Change.between(DocumentWriter.settings(existing.config()), DocumentWriter.settings(after));
        Map<String, String> own = ownSettings(topic);
        Map<String, String> set = new TreeMap<>();
        List<String> unset = new ArrayList<>();
        for (Difference difference : differences) {
            if (own.containsKey(difference.field())) {
                set.put(difference.field(), own.get(difference.field()));
            } else {
                unset.add(difference.field());
            }
        }
        boolean alters = !differences.isEmpty();
        boolean grows = topic.partitions() > existing.partitions();
        if (!alters && !grows) {
            draft.unchanged();
            return;
        }
        if (grows) {
            differences.add(0, new Difference("partitions", existing.partitions(), topic.partitions()));
        }
        if (existing.loading()) {
            draft.reject(Kind.TOPIC, name, "It cannot change while it is being restored, imported or mirrored.");
        }
        if (alters) {
            checkUse(name);
            draft.check(Kind.TOPIC, name, cluster -> previewSettings(cluster, name, own));
        }
        String loss = TopicSettings.dataLoss(existing.config(), after, comparison.holdsJobs(name));
        Change change = new Change(Change.Action.UPDATE, Kind.TOPIC, name, differences, loss);
        draft.rejectFixed(change, List.of(TopicSettings.DURABILITY));
        draft.add(
                Phase.TOPICS,
                change,
                cluster -> Calls.when(grows, () -> cluster.addPartitions(name, topic.partitions()))
                        .thenCompose(grown -> Calls.when(alters, () -> cluster.alterTopic(name, set, unset))));
    }

    /** Validates settings on a topic that is never created. A caller who could not create it may still be allowed to alter. */
    private static CompletableFuture<?> previewSettings(
            ClusterAccess cluster, String name, Map<String, String> settings) {
        String probe = ClusterState.probeName(name);
        return Calls.tolerating(
                        code -> code != ErrorCode.INVALID_CONFIG && code.kind() == ErrorCode.Kind.FATAL,
                        () -> cluster.previewTopic(new TopicEntry(probe, 1, 1, settings)))
                .exceptionally(failure -> {
                    BrokerException error = Calls.cause(failure);
                    throw new BrokerException(
                            error.code(), String.valueOf(error.getMessage()).replace(probe, name), error);
                });
    }

    private void checkLayout(Topic existing, TopicEntry topic) {
        String name = topic.name();
        String partitions = "partitions cannot change from " + existing.partitions() + " to " + topic.partitions();
        if (topic.partitions() != 0 && topic.partitions() < existing.partitions()) {
            draft.reject(Kind.TOPIC, name, partitions + ", because partitions cannot be removed.");
        }
        if (topic.partitions() > existing.partitions() && fixedBy.containsKey(name)) {
            draft.reject(
                    Kind.TOPIC,
                    name,
                    partitions + ", because queue " + fixedBy.get(name)
                            + " holds jobs, orders by key, has limits or serves AMQP.");
        }
        if (topic.replicas() != 0 && topic.replicas() != existing.replicas()) {
            draft.reject(
                    Kind.TOPIC,
                    name,
                    "replicas cannot change from " + existing.replicas() + " to " + topic.replicas()
                            + " here, because that moves data. Run gq-admin set-replicas first.");
        }
    }

    /** Checks a topic's new settings against its queues and routes. */
    private void checkUse(String name) {
        Map<String, String> settings = comparison.settingsAfter(name);
        if (comparison.holdsJobs(name) && !JobTopics.deduplicates(settings)) {
            draft.reject(Kind.TOPIC, name, "Its job queue needs deduplication_enabled to be true.");
        }
        if (deadLetterOwners.containsKey(name) && TopicSettings.compacts(settings)) {
            draft.reject(
                    Kind.TOPIC,
                    name,
                    "It cannot be compacted, because it stores the dead letters of " + deadLetterOwners.get(name)
                            + ".");
        }
    }

    /** Deleting a topic would also delete its queues, routes and schedules, so none of those that stay may use it. */
    private void prune() {
        Map<String, String> users = new HashMap<>();
        Set<String> sharedByKafka = new HashSet<>();
        comparison.queuesAfter().forEach((name, queue) -> {
            if (queue.belongsToShareGroup()) {
                sharedByKafka.add(queue.topic());
            } else {
                users.put(queue.topic(), Kind.QUEUE.label(name));
            }
        });
        comparison
                .routesAfter()
                .forEach((name, route) ->
                        route.requiredTopics().forEach(topic -> users.put(topic, Kind.ROUTE.label(name))));
        comparison.schedulesAfter().forEach((id, schedule) -> users.put(schedule.topic(), Kind.SCHEDULE.label(id)));
        Set<String> deadLetterTopics = deadLetterOwners(comparison.queuesAfter(), comparison.routesAfter())
                .keySet();
        state.topics().forEach((name, topic) -> {
            if (comparison.lists(name) || deadLetterTopics.contains(name)) {
                return;
            }
            if (topic.loading()) {
                draft.warn("Topic " + name + " is not pruned, because it is being restored, imported or mirrored.");
            } else if (users.containsKey(name)) {
                draft.reject(
                        Kind.TOPIC,
                        name,
                        "It cannot be pruned, because " + users.get(name) + " uses it. Add it to the section topics.");
            } else {
                String loss = "its records are deleted"
                        + (sharedByKafka.contains(name) ? ", with the progress of its share groups" : "");
                draft.add(
                        Phase.DELETE_TOPICS,
                        Change.delete(Kind.TOPIC, name, loss),
                        cluster -> cluster.deleteTopic(name));
            }
        });
    }
}
