package io.gq.core.definitions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.ErrorCode;
import io.gq.core.definitions.ClusterAccess.Topic;
import io.gq.core.queue.JobTopics;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Principal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The topics, queues and routes that a caller may see, by name.
 *
 * @param defaults what a new topic would be like; null if the caller could not create one. It has 0 replicas if their default is unknown
 */
record ClusterState(
        SortedMap<String, Topic> topics,
        SortedMap<String, QueueEntry> queues,
        SortedMap<String, RouteEntry> routes,
        @Nullable Topic defaults) {

    private static final String PROBE_SUFFIX = ".gq-defaults";
    private static final int PROBE_PREFIX_MAX = 200;

    static CompletableFuture<ClusterState> read(ClusterAccess cluster) {
        return Calls.attempt(cluster::topics)
                .thenCompose(topics -> cluster.queues()
                        .thenCompose(queues -> cluster.routes()
                                .thenCompose(routes -> readDefaults(cluster, topics)
                                        .thenApply(defaults -> new ClusterState(
                                                byName(topics, Topic::name),
                                                byName(queues, QueueEntry::name),
                                                byName(routes, RouteEntry::name),
                                                defaults.orElse(null))))));
    }

    /** No call reports the defaults, but the preview of a topic without settings has them. */
    private static CompletableFuture<Optional<Topic>> readDefaults(ClusterAccess cluster, List<Topic> topics) {
        String probe = probeName(topics.isEmpty() ? "topic" : topics.get(0).name());
        return Calls.tolerating(
                code -> code.kind() == ErrorCode.Kind.FATAL,
                () -> Calls.tolerating(
                                code -> code == ErrorCode.INVALID_REPLICAS,
                                () -> cluster.previewTopic(new TopicEntry(probe, 1, 0, Map.of())))
                        .thenCompose(usual -> usual.map(CompletableFuture::completedFuture)
                                .orElseGet(() -> readSettings(cluster, probe))));
    }

    /** While a broker is down, a topic with the default number of replicas may be rejected. */
    private static CompletableFuture<Topic> readSettings(ClusterAccess cluster, String probe) {
        return cluster.previewTopic(new TopicEntry(probe, 1, 1, Map.of()))
                .thenApply(topic -> new Topic(probe, 1, 0, topic.config(), false));
    }

    /** Returns a name for a preview. It starts with an existing one, so that the same tenant and prefixed ACLs apply. */
    static String probeName(String topic) {
        return topic.substring(0, Math.min(topic.length(), PROBE_PREFIX_MAX)) + PROBE_SUFFIX;
    }

    /** Whether the cluster's lists are complete for the caller. They omit what an ACL or a tenant hides, without any sign. */
    static CompletableFuture<Boolean> fullyVisible(ClusterAccess cluster) {
        return Calls.attempt(cluster::caller).thenCompose(caller -> {
            boolean enforced = caller.mode() == SecurityMode.ENFORCED;
            if (caller.principal().startsWith(Principal.BROKER + ":")) {
                return completedFuture(true);
            }
            if (caller.principal().equals(Principal.ANONYMOUS.toString())) {
                return completedFuture(!enforced);
            }
            return Calls.tolerating(code -> code == ErrorCode.UNAUTHORIZED, cluster::users)
                    .thenApply(users -> users.orElse(List.of()).stream()
                            .filter(user -> caller.principal()
                                    .equals(Principal.USER + ":" + user.user().name()))
                            .findFirst()
                            .map(self -> seesEverything(self, enforced))
                            .orElse(!enforced));
        });
    }

    /** A tenant's administrator sees only the tenant's ACLs in every mode. */
    private static boolean seesEverything(UserDescription self, boolean enforced) {
        return self.user().superuser() || (!enforced && self.tenant().isEmpty());
    }

    static <T> SortedMap<String, T> byName(Collection<T> items, Function<T, String> name) {
        SortedMap<String, T> byName = new TreeMap<>();
        items.forEach(item -> byName.put(name.apply(item), item));
        return byName;
    }

    /** The default settings; empty if they are unknown. */
    Map<String, String> defaultSettings() {
        return defaults == null ? Map.of() : defaults.config();
    }

    /** Returns the settings of a topic that lists none of its own. */
    Map<String, String> impliedSettings(Map<String, String> documentDefaults, boolean jobs) {
        Map<String, String> settings = new TreeMap<>(defaultSettings());
        settings.putAll(documentDefaults);
        if (jobs) {
            settings.putAll(JobTopics.config(documentDefaults));
        }
        return settings;
    }

    boolean holdsJobs(String topic) {
        QueueEntry queue = queues.get(topic);
        return queue != null && queue.policy().jobs();
    }
}
