package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.activity.RetentionHold;
import io.gq.core.service.ActivityService;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService.Queue;
import io.gq.core.service.RouteService;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Shows who reads a topic, which routes and queues write to it, and what keeps retention from deleting its records. */
final class ReadersResource {

    private record Reader(String kind, String name, long backlog) {}

    private record Hold(String kind, long partitions, long records) {}

    /** @param deadLetters whether it writes only its dead letters there */
    private record Writer(String kind, String name, boolean deadLetters) {}

    private record Readers(
            List<Reader> readers, List<Writer> writers, List<Hold> retentionHolds, List<Integer> unavailableBrokers) {}

    /** The groups that a broker coordinates, and the holds in the partitions that it leads. */
    private record Local(Map<String, Long> groups, List<ActivityService.Hold> holds) {}

    private final Cluster cluster;
    private final QueuesResource queues;
    private final Call<String, Local> local;

    ReadersResource(Cluster cluster, QueuesResource queues) {
        this.cluster = cluster;
        this.queues = queues;
        local = cluster.defineRead(
                "topics.readers",
                String.class,
                new TypeReference<>() {},
                (principal, topic) -> completedFuture(new Local(
                        cluster.backend().activity().groupLags(principal, topic),
                        cluster.backend().activity().holds(principal, topic))));
    }

    void register(Routes routes) {
        routes.get("/topics/{topic}/readers", this::describe);
    }

    private CompletableFuture<Readers> describe(Request request) {
        Principal principal = request.principal();
        TopicDescription topic = cluster.topic(principal, request.path("topic"));
        List<Queue> allQueues = cluster.local().queues().list(principal);
        CompletableFuture<List<RouteService.Status>> allRoutes =
                cluster.onWorker(cluster.local().routes().list(principal));
        CompletableFuture<Stream<Reader>> attached = queues(principal, allQueues, topic)
                .thenCombine(allRoutes, (own, routes) -> Stream.concat(own, routes(routes, topic)));
        return cluster.gather(principal, local, topic.name())
                .thenCompose(gathered -> attached.thenCombine(
                        allRoutes,
                        (readers, routes) -> new Readers(
                                Stream.concat(groups(gathered.results().values()), readers)
                                        .toList(),
                                writers(allQueues, routes, topic.name()),
                                holds(gathered.results().values()),
                                gathered.unavailable())));
    }

    private CompletableFuture<Stream<Reader>> queues(Principal principal, List<Queue> all, TopicDescription topic) {
        return queues.views(
                        principal,
                        all.stream()
                                .filter(queue -> queue.topicId().equals(topic.id()))
                                .toList())
                .thenApply(views -> views.stream()
                        .map(queue -> new Reader(
                                "queue",
                                queue.name(),
                                queue.depth().ready()
                                        + queue.depth().leased()
                                        + queue.depth().retrying())));
    }

    private static Stream<Reader> routes(List<RouteService.Status> all, TopicDescription topic) {
        return all.stream()
                .filter(status -> status.route().source().equals(topic.name()))
                .map(status -> new Reader("route", status.route().name(), status.lag()));
    }

    private static List<Writer> writers(List<Queue> queues, List<RouteService.Status> routes, String topic) {
        return Stream.concat(
                        queues.stream()
                                .filter(queue ->
                                        queue.policy().deadLetterTopic().equals(topic))
                                .map(queue -> new Writer("queue", queue.name(), true)),
                        routes.stream()
                                .map(RouteService.Status::route)
                                .filter(route ->
                                        route.definition().destinations().contains(topic))
                                .map(route -> new Writer(
                                        "route",
                                        route.name(),
                                        !route.definition().targets().contains(topic))))
                .toList();
    }

    private static Stream<Reader> groups(Collection<Local> brokers) {
        Map<String, Long> lags = new TreeMap<>();
        brokers.forEach(broker -> lags.putAll(broker.groups()));
        return lags.entrySet().stream().map(group -> new Reader("group", group.getKey(), group.getValue()));
    }

    private static List<Hold> holds(Collection<Local> brokers) {
        // Keyed by partition, because two brokers can report the same one during a leader change.
        Map<RetentionHold, Map<Integer, Long>> byKind = new EnumMap<>(RetentionHold.class);
        brokers.stream()
                .flatMap(broker -> broker.holds().stream())
                .forEach(hold -> byKind.computeIfAbsent(hold.kind(), kind -> new HashMap<>())
                        .put(hold.partition(), hold.records()));
        return byKind.entrySet().stream()
                .map(kind -> new Hold(
                        Texts.label(kind.getKey()),
                        kind.getValue().size(),
                        kind.getValue().values().stream()
                                .mapToLong(Long::longValue)
                                .sum()))
                .toList();
    }
}
