package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.KeyPlacement;
import io.gq.core.TopicPartition;
import io.gq.core.service.ClusterService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TieringSettings;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists, creates, changes and deletes topics. */
record TopicsResource(Cluster cluster, Logs logs) {

    private record Topic(
            String name,
            String id,
            int partitions,
            int replicas,
            long leaderlessPartitions,
            boolean loading,
            @Nullable String source,
            @Nullable Long records,
            @Nullable Long bytes,
            @Nullable TierSizes tier,
            @Nullable Map<String, String> config,
            @Nullable List<String> queues,
            @Nullable String addPartitionsWarning) {}

    private record TierSizes(long localBytes, long remoteBytes, long uploadLagBytes) {}

    private record NewTopic(
            int partitions, int replicas, @Nullable Map<String, String> config, boolean dryRun) {}

    private record Change(
            @Nullable Integer partitions,
            @Nullable Map<String, String> set,
            @Nullable List<String> unset) {}

    void register(Routes routes) {
        routes.get(
                "/topics",
                request -> names(request).thenCompose(names -> list(request, names)),
                "limit",
                "after",
                "q",
                "sort",
                "dead_letter_topics",
                MetadataCheck.LAST_KNOWN);
        routes.get(
                "/topics/{topic}",
                request -> details(request.principal(), cluster.topic(request.principal(), request.path("topic"))));
        routes.change("PUT", "/topics/{topic}", this::create);
        routes.change("PATCH", "/topics/{topic}", this::alter, Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/topics/{topic}",
                request -> topics().delete(
                                request.expecting(Identity.Kind.TOPIC, request.path("topic")),
                                request.path("topic"),
                                Cluster.RESPONSE_TIMEOUT),
                Request.EXPECTED_ID);
    }

    private TopicService topics() {
        return cluster.local().topics();
    }

    private CompletableFuture<List<String>> names(Request request) {
        Principal principal = request.principal();
        List<String> names = cluster.local().cluster().leaders(principal, ClusterResource.LISTENER, List.of()).stream()
                .map(ClusterService.TopicLeaders::name)
                .toList();
        if (!request.choice("dead_letter_topics", "true", "false").equals("false")) {
            return completedFuture(names);
        }
        return cluster.onWorker(cluster.local().routes().list(principal)).thenApply(routes -> {
            Set<String> hidden = new HashSet<>();
            routes.forEach(status -> hidden.add(status.route().definition().deadLetterTopic()));
            cluster.local()
                    .queues()
                    .list(principal)
                    .forEach(queue -> hidden.add(queue.policy().deadLetterTopic()));
            return names.stream().filter(name -> !hidden.contains(name)).toList();
        });
    }

    private CompletableFuture<Page<Topic>> list(Request request, List<String> names) {
        String sort = request.choice("sort", "name", "-name", "-records", "-bytes");
        if (!sort.equals("-records") && !sort.equals("-bytes")) {
            Page<String> page = Page.byName(request, names, name -> name);
            return rows(request.principal(), page.items()).thenApply(page::withItems);
        }
        Function<Topic, @Nullable Long> size = sort.equals("-bytes") ? Topic::bytes : Topic::records;
        return rows(
                        request.principal(),
                        names.stream()
                                .filter(name -> Page.contains(name, request.query("q", "")))
                                .toList())
                .thenApply(rows -> Page.byRank(
                        request,
                        rows,
                        Comparator.comparing(size, Comparator.nullsLast(Comparator.<Long>reverseOrder()))
                                .thenComparing(Topic::name)));
    }

    private CompletableFuture<List<Topic>> rows(Principal principal, List<String> names) {
        return logs.of(principal, names)
                .thenApply(found -> names.stream()
                        .flatMap(name -> cluster.findTopic(principal, name).stream())
                        .map(topic -> view(topic, found, null))
                        .toList());
    }

    private CompletableFuture<Topic> details(Principal principal, TopicDescription topic) {
        CompletableFuture<List<String>> queues =
                Async.attempt(() -> completedFuture(cluster.local().queues().list(principal).stream()
                        .filter(queue -> queue.topicId().equals(topic.id()))
                        .map(QueueService.Queue::name)
                        .toList()));
        return logs.of(principal, List.of(topic.name()))
                .thenCombine(Async.orDuringOutage(queues, List.of()), (found, names) -> view(topic, found, names));
    }

    /** @param queues null for a row of the list */
    private static Topic view(
            TopicDescription topic, Map<TopicPartition, Logs.Log> found, @Nullable List<String> queues) {
        List<Logs.Log> own = topic.partitions().stream()
                .map(partition -> found.get(new TopicPartition(topic.name(), partition.partition())))
                .filter(Objects::nonNull)
                .toList();
        boolean complete = own.size() == topic.partitions().size();
        return new Topic(
                topic.name(),
                topic.id().toString(),
                topic.partitions().size(),
                topic.partitions().get(0).replicas().size(),
                topic.partitions().stream()
                        .filter(partition -> partition.leader() == null)
                        .count(),
                topic.loading(),
                Texts.orNull(topic.source()),
                complete
                        ? own.stream().mapToLong(log -> log.end() - log.start()).sum()
                        : null,
                complete ? own.stream().mapToLong(Logs.Log::bytes).sum() : null,
                complete ? tier(topic, own) : null,
                queues == null ? null : topic.config(),
                queues,
                queues == null
                        ? null
                        : KeyPlacement.addPartitionsWarning(topic.name(), topic.config())
                                .orElse(null));
    }

    private static @Nullable TierSizes tier(TopicDescription topic, List<Logs.Log> logs) {
        boolean tiered = TieringSettings.isTiered(topic.config());
        long remoteBytes = logs.stream().mapToLong(Logs.Log::remoteBytes).sum();
        if (!tiered && remoteBytes == 0) {
            return null;
        }
        return new TierSizes(
                logs.stream().mapToLong(Logs.Log::localBytes).sum(),
                remoteBytes,
                tiered ? logs.stream().mapToLong(Logs.Log::bytes).sum() - remoteBytes : 0);
    }

    private CompletableFuture<?> create(Request request) {
        Principal principal = request.principal();
        NewTopic body = request.body(NewTopic.class);
        var wanted = new TopicService.NewTopic(
                request.path("topic"), body.partitions(), body.replicas(), requireNonNullElse(body.config(), Map.of()));
        if (body.dryRun()) {
            return completedFuture(view(topics().preview(principal, wanted), Map.of(), List.of()));
        }
        return cluster.onWorker(Async.attempt(() -> topics().create(principal, wanted, Cluster.COMMIT_TIMEOUT)))
                .handle((created, failure) -> {
                    if (failure != null) {
                        Failures.tolerate(failure, ErrorCode.TOPIC_EXISTS);
                    }
                    return failure == null;
                })
                .thenCompose(created -> cluster.awaitMetadata(() -> cluster.topic(principal, wanted.name()))
                        .thenCompose(topic -> {
                            if (!created && !matches(principal, topic, wanted)) {
                                throw new BrokerException(
                                        ErrorCode.TOPIC_EXISTS,
                                        "Topic " + topic.name() + " exists with other settings.");
                            }
                            return details(principal, topic).thenApply(view -> Response.created(created, view));
                        }));
    }

    private boolean matches(Principal principal, TopicDescription topic, TopicService.NewTopic wanted) {
        return (wanted.partitions() == 0
                        || wanted.partitions() == topic.partitions().size())
                && (wanted.replicas() == 0
                        || wanted.replicas()
                                == topic.partitions().get(0).replicas().size())
                && hasConfig(principal, topic, wanted.config());
    }

    private boolean hasConfig(Principal principal, TopicDescription topic, Map<String, String> wanted) {
        if (topic.config().entrySet().containsAll(wanted.entrySet())) {
            return true;
        }
        // A preview under an unused name converts values such as 7d to their stored form.
        Map<String, String> merged = new HashMap<>(topic.config());
        merged.putAll(wanted);
        String unused = "%.200s-%s".formatted(topic.name(), cluster.randomId());
        return topics().preview(principal, new TopicService.NewTopic(unused, 1, 1, merged))
                .config()
                .equals(topic.config());
    }

    private CompletableFuture<?> alter(Request request) {
        Principal principal = request.expecting(Identity.Kind.TOPIC, request.path("topic"));
        Change change = request.body(Change.class);
        TopicDescription topic = cluster.topic(principal, request.path("topic"));
        Map<String, String> set = requireNonNullElse(change.set(), Map.of());
        List<String> unset = requireNonNullElse(change.unset(), List.of());
        boolean resizes = change.partitions() != null
                && change.partitions() != topic.partitions().size();
        CompletableFuture<TopicDescription> changed = completedFuture(topic);
        if (!set.isEmpty() || !unset.isEmpty()) {
            Inputs.check(
                    !resizes, "Change the settings and the partitions in separate requests, because either can fail.");
            changed = topics().alter(principal, topic.name(), set, unset);
        } else if (resizes) {
            changed = topics().addPartitions(principal, topic.name(), change.partitions(), Cluster.COMMIT_TIMEOUT);
        }
        return cluster.onWorker(changed).thenCompose(after -> details(principal, after));
    }
}
