package io.gq.core.definitions;

import io.gq.core.ErrorCode;
import io.gq.core.definitions.ClusterAccess.Topic;
import io.gq.core.security.AccessDeniedException;
import io.gq.core.security.Acl;
import io.gq.core.security.ResourceType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Describes a cluster as a document that, applied to the same cluster, changes nothing. */
public final class Export {

    private static final int NAMES_SHOWN = 10;

    private final ClusterAccess cluster;
    private final ClusterState state;
    private final boolean partial;

    /** Has no entry for a topic that is loading, or whose schedules the caller may not read. */
    private final Map<String, List<ScheduleEntry>> schedules = new ConcurrentHashMap<>();

    private final Set<String> withUnnamedSchedules = ConcurrentHashMap.newKeySet();

    private Export(ClusterAccess cluster, ClusterState state, boolean partial) {
        this.cluster = cluster;
        this.state = state;
        this.partial = partial;
    }

    /**
     * Fails if any part cannot be read, such as the schedules of a topic without a leader.
     *
     * @param allowPartial whether a caller who may see only part of the cluster gets that part; if not, it fails with UNAUTHORIZED
     * @param partialOption how the caller sets {@code allowPartial}, for that error
     */
    public static CompletableFuture<Definitions> of(ClusterAccess cluster, boolean allowPartial, String partialOption) {
        return ClusterState.fullyVisible(cluster).thenCompose(complete -> {
            if (!complete && !allowPartial) {
                throw new AccessDeniedException(
                        ResourceType.CLUSTER,
                        "Only a superuser is certain to see every definition. Log in as one, or use " + partialOption
                                + " to export those that you may see.");
            }
            return ClusterState.read(cluster).thenCompose(state -> new Export(cluster, state, !complete).run());
        });
    }

    private CompletableFuture<Definitions> run() {
        List<Topic> open = state.topics().values().stream()
                .filter(topic -> !topic.loading())
                .toList();
        return Calls.forEach(open, Calls.PARALLEL, this::readSchedules)
                .thenCompose(done -> Calls.forEach(List.copyOf(schedules.keySet()), Calls.PARALLEL, this::findUnnamed))
                .thenCompose(done -> Calls.tolerating(code -> code == ErrorCode.UNAUTHORIZED, cluster::acls))
                .thenCompose(acls -> ExchangeState.read(cluster)
                        .thenApply(exchanges -> document(
                                acls.map(all -> all.stream().sorted().toList()).orElse(null), exchanges)));
    }

    private CompletableFuture<?> readSchedules(Topic topic) {
        return Calls.tolerating(
                        code -> partial && code == ErrorCode.UNAUTHORIZED, () -> cluster.schedules(topic.name()))
                .exceptionally(failure -> {
                    throw Calls.prefixed("Cannot read the schedules of topic " + topic.name() + ": ", failure);
                })
                .thenAccept(found -> found.ifPresent(all -> schedules.put(topic.name(), all)));
    }

    /** This needs the leaders of all partitions, and only adds a warning, so its failure does not fail the export. */
    private CompletableFuture<?> findUnnamed(String topic) {
        return Calls.tolerating(code -> true, () -> cluster.mayHaveUnnamedSchedules(topic))
                .thenAccept(found -> {
                    if (found.orElse(true)) {
                        withUnnamedSchedules.add(topic);
                    }
                });
    }

    /** A cluster that does not use AMQP gets neither of its sections, so that older tools can read the document. */
    private Definitions document(@Nullable List<Acl> acls, ExchangeState exchanges) {
        boolean usesAmqp = !exchanges.equals(ExchangeState.NONE);
        Map<String, String> defaults = new TreeMap<>(state.defaultSettings());
        defaults.keySet().retainAll(TopicSettings.WITH_CLUSTER_DEFAULT);
        List<QueueEntry> queues = state.queues().values().stream()
                .filter(queue -> !queue.belongsToShareGroup())
                .toList();
        List<ScheduleEntry> named = state.topics().values().stream()
                .flatMap(topic -> schedules.getOrDefault(topic.name(), List.of()).stream()
                        .map(schedule -> withoutImpliedPartition(schedule, topic)))
                .toList();
        Set<String> implicit = deadLetterTopicsOnly(queues, named);
        return new Definitions(
                partial,
                warnings(acls),
                defaults,
                state.topics().values().stream()
                        .map(this::entry)
                        .filter(topic -> !(implicit.contains(topic.name()) && isAsBrokersCreateIt(topic)))
                        .toList(),
                queues,
                List.copyOf(state.routes().values()),
                named,
                acls,
                Map.of(),
                usesAmqp ? exchanges.exchanges() : null,
                usesAmqp ? exchanges.bindings() : null);
    }

    private static ScheduleEntry withoutImpliedPartition(ScheduleEntry schedule, Topic topic) {
        ScheduleEntry implied = schedule.withPartition(null);
        return implied.partitionIn(topic.partitions()) == schedule.partitionIn(topic.partitions()) ? implied : schedule;
    }

    private TopicEntry entry(Topic topic) {
        Map<String, String> config = new TreeMap<>(topic.config());
        state.impliedSettings(Map.of(), state.holdsJobs(topic.name())).forEach(config::remove);
        Topic defaults = state.defaults();
        boolean usualReplicas = defaults != null && defaults.replicas() == topic.replicas();
        return new TopicEntry(topic.name(), topic.partitions(), usualReplicas ? 0 : topic.replicas(), config);
    }

    /** Returns the dead-letter topics that no other definition needs, and which may therefore be created last. */
    private Set<String> deadLetterTopicsOnly(List<QueueEntry> queues, List<ScheduleEntry> named) {
        Set<String> topics = new HashSet<>();
        state.queues().values().forEach(queue -> topics.add(queue.policy().deadLetterTopic()));
        state.routes().values().forEach(route -> topics.add(route.definition().deadLetterTopic()));
        queues.forEach(queue -> topics.remove(queue.topic()));
        state.routes().values().forEach(route -> route.requiredTopics().forEach(topics::remove));
        named.forEach(schedule -> topics.remove(schedule.topic()));
        return topics;
    }

    private static boolean isAsBrokersCreateIt(TopicEntry topic) {
        return topic.partitions() == 1
                && topic.replicas() == 0
                && topic.config().isEmpty();
    }

    private List<String> warnings(@Nullable List<Acl> acls) {
        List<String> warnings = new ArrayList<>();
        if (partial) {
            warnings.add("This export has only what its user may see, so it cannot be used to prune.");
        }
        if (acls == null) {
            warnings.add("ACLs are not included, because listing them requires a login with Describe on the cluster.");
        }
        withoutSchedules(true)
                .ifPresent(names ->
                        warnings.add("The queues and schedules of topics that are still being loaded are not included: "
                                + names + "."));
        withoutSchedules(false)
                .ifPresent(names -> warnings.add(
                        "The schedules of topics that the user may not read are not included: " + names + "."));
        topics(topic -> withUnnamedSchedules.contains(topic.name()))
                .ifPresent(names -> warnings.add(
                        "Schedules without a name are not included, and these topics may have some: " + names + "."));
        return warnings;
    }

    private Optional<String> withoutSchedules(boolean loading) {
        return topics(topic -> topic.loading() == loading && !schedules.containsKey(topic.name()));
    }

    private Optional<String> topics(Predicate<Topic> selected) {
        List<String> names = state.topics().values().stream()
                .filter(selected)
                .map(Topic::name)
                .toList();
        String shown = String.join(", ", names.subList(0, Math.min(names.size(), NAMES_SHOWN)));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        shown + (names.size() > NAMES_SHOWN ? " and " + (names.size() - NAMES_SHOWN) + " more" : ""));
    }
}
