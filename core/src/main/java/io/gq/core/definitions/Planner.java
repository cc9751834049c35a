package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.definitions.ClusterAccess.Topic;
import io.gq.core.security.AccessDeniedException;
import io.gq.core.security.Acl;
import io.gq.core.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Compares a document with a cluster. */
public final class Planner {

    private Planner() {}

    /**
     * Returns the plan, and changes nothing. Fails with INVALID_REQUEST for changes that are impossible, and with the cluster's error for
     * one that it would reject.
     *
     * @param prune whether to delete what is missing from a section of the document
     */
    public static CompletableFuture<Plan> plan(ClusterAccess cluster, Definitions document, boolean prune) {
        return (prune ? checkPruning(cluster, document) : completedFuture(true))
                .thenCompose(allowed -> ClusterState.read(cluster))
                .thenCompose(state -> schedules(cluster, document, state, prune)
                        .thenCompose(schedules -> acls(cluster, document, prune)
                                .thenCompose(acls -> exchanges(cluster, document)
                                        .thenCompose(exchanges -> {
                                            Comparison comparison = new Comparison(document, state, schedules, prune);
                                            Draft draft = new Draft(document);
                                            new TopicPlanner(comparison, draft).plan();
                                            new QueuePlanner(comparison, draft).plan();
                                            new ExchangePlanner(comparison, draft, exchanges).plan();
                                            new RoutePlanner(comparison, draft).plan();
                                            new SchedulePlanner(comparison, draft, cluster.now()).plan();
                                            new AclPlanner(comparison, draft).plan(acls);
                                            return draft.finish(cluster);
                                        }))));
    }

    private static CompletableFuture<Boolean> checkPruning(ClusterAccess cluster, Definitions document) {
        if (document.partial()) {
            return CompletableFuture.failedFuture(
                    new BrokerException(
                            ErrorCode.INVALID_REQUEST,
                            "These definitions are a partial export, so pruning would delete everything that their user could not see."));
        }
        return ClusterState.fullyVisible(cluster).thenApply(complete -> {
            if (!complete) {
                throw new AccessDeniedException(
                        ResourceType.CLUSTER,
                        "Only a superuser may prune, because other users may not see every definition.");
            }
            return true;
        });
    }

    /** Reads only the topics that matter, so that a topic without a leader does not prevent unrelated changes. */
    private static CompletableFuture<Map<String, ScheduleEntry>> schedules(
            ClusterAccess cluster, Definitions document, ClusterState state, boolean prune) {
        Set<String> scheduled =
                orNone(document.schedules()).stream().map(ScheduleEntry::topic).collect(Collectors.toSet());
        Set<String> listed =
                orNone(document.topics()).stream().map(TopicEntry::name).collect(Collectors.toSet());
        List<String> topics = state.topics().values().stream()
                .filter(topic -> !topic.loading())
                .map(Topic::name)
                .filter(topic -> scheduled.contains(topic)
                        || (prune && document.schedules() != null)
                        || (prune && document.topics() != null && !listed.contains(topic)))
                .toList();
        Map<String, ScheduleEntry> found = new ConcurrentHashMap<>();
        return Calls.forEach(
                        topics,
                        Calls.PARALLEL,
                        topic -> Calls.attempt(() -> cluster.schedules(topic))
                                .exceptionally(failure -> {
                                    throw Calls.prefixed("Cannot read the schedules of topic " + topic + ": ", failure);
                                })
                                .thenAccept(all -> all.forEach(schedule -> found.put(schedule.id(), schedule))))
                .thenApply(done -> ClusterState.byName(found.values(), ScheduleEntry::id));
    }

    private static CompletableFuture<List<Acl>> acls(ClusterAccess cluster, Definitions document, boolean prune) {
        List<Acl> wanted = document.acls();
        if (wanted == null || (wanted.isEmpty() && !prune)) {
            return completedFuture(List.of());
        }
        return Calls.attempt(cluster::acls).exceptionally(failure -> {
            throw Calls.prefixed("Cannot compare the section acls: ", failure);
        });
    }

    private static CompletableFuture<ExchangeState> exchanges(ClusterAccess cluster, Definitions document) {
        return document.exchanges() == null && document.bindings() == null
                ? completedFuture(ExchangeState.NONE)
                : ExchangeState.read(cluster);
    }
}
