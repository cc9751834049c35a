package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService.Position;
import io.gq.core.service.SortedPage;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists delayed records and schedules. */
final class ScheduleLists {

    private record ScheduledTopic(String name, long waiting) {}

    private record Query(String topic, Position after, int limit) {}

    private record Found(List<Schedule> items, List<Integer> partitions, long waiting, boolean more) {}

    private final Cluster cluster;
    private final Call<Query, Found> list;
    private final Call<Void, Map<String, Long>> counts;

    ScheduleLists(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead("schedules.list", Query.class, new TypeReference<>() {}, this::localList);
        counts = cluster.defineRead(
                "schedules.counts",
                Void.class,
                new TypeReference<>() {},
                (principal, none) ->
                        completedFuture(cluster.backend().operations().delayedRecords(principal)));
    }

    void register(Routes routes) {
        routes.get("/schedules", this::topics, "limit", "after", "q");
        routes.get("/topics/{topic}/schedules", this::schedules, "limit", "after");
    }

    private CompletableFuture<?> topics(Request request) {
        return cluster.gather(request.principal(), counts, null).thenApply(gathered -> {
            Map<String, Long> sums = new HashMap<>();
            gathered.results()
                    .values()
                    .forEach(part -> part.forEach((topic, count) -> sums.merge(topic, count, Long::sum)));
            return Page.byName(
                            request,
                            sums.entrySet().stream()
                                    .map(sum -> new ScheduledTopic(sum.getKey(), sum.getValue()))
                                    .toList(),
                            ScheduledTopic::name)
                    .withUnavailableBrokers(gathered.unavailable());
        });
    }

    private CompletableFuture<?> schedules(Request request) {
        TopicDescription topic = cluster.topic(request.principal(), request.path("topic"));
        return cluster.gather(
                        request.principal(),
                        list,
                        new Query(topic.name(), position(request.query("after")), request.limit()))
                .thenApply(gathered -> {
                    Collection<Found> parts = gathered.results().values();
                    SortedPage<Schedule> merged = SortedPage.merge(
                            parts.stream()
                                    .map(part -> new SortedPage<>(part.items(), part.more()))
                                    .toList(),
                            Comparator.comparing(Schedule::position),
                            request.limit());
                    return Page.first(
                                    merged.items().stream(),
                                    request.limit(),
                                    merged.more(),
                                    item -> item.dueMs() + ":" + item.partition() + ":" + item.offset())
                            .withTotal(parts.stream().mapToLong(Found::waiting).sum())
                            .withUnavailablePartitions(Page.missing(
                                    topic.partitions().size(),
                                    parts.stream().flatMap(part -> part.partitions().stream())));
                });
    }

    private static Position position(@Nullable String cursor) {
        if (cursor == null) {
            return Position.START;
        }
        if (!cursor.matches("\\d{1,18}:\\d{1,9}:\\d{1,18}")) {
            throw Failures.invalidCursor(cursor);
        }
        String[] parts = cursor.split(":", -1);
        return new Position(Long.parseLong(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    private CompletableFuture<Found> localList(Principal principal, Query query) {
        TopicId topic = cluster.topic(principal, query.topic()).id();
        return cluster.local()
                .schedules()
                .list(principal, TopicSpec.named(query.topic()), query.after(), query.limit())
                .thenApply(page -> new Found(
                        page.records().stream()
                                .map(listed -> Schedule.of(topic, listed))
                                .toList(),
                        page.partitions(),
                        page.waiting(),
                        page.more()));
    }
}
