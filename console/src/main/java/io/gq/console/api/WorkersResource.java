package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the workers of a queue, merging what each leader knows of them. */
final class WorkersResource {

    private record Worker(
            String name,
            long leased,
            boolean waiting,
            @Nullable Long idleMs,
            List<String> tags,
            List<String> types) {

        static Worker of(QueueService.Worker worker) {
            return new Worker(
                    worker.name(),
                    worker.leased(),
                    worker.waiting(),
                    worker.sinceLastPoll() == null
                            ? null
                            : worker.sinceLastPoll().toMillis(),
                    worker.tags().stream().sorted().toList(),
                    worker.types().stream().sorted().toList());
        }

        Worker merge(Worker other) {
            Worker recent = idleMs == null || (other.idleMs != null && other.idleMs < idleMs) ? other : this;
            return new Worker(
                    name, leased + other.leased, waiting || other.waiting, recent.idleMs, recent.tags, recent.types);
        }
    }

    private record Query(String queue, String after, int limit) {}

    private record Found(
            List<Worker> workers,
            List<Integer> partitions,
            boolean more,
            @Nullable List<UnmatchedJobs> unmatched) {}

    private record Unmatched(String type, List<String> tags, long jobs, boolean atLeast, String summary) {}

    private final Cluster cluster;
    private final Call<Query, Found> workers;

    WorkersResource(Cluster cluster) {
        this.cluster = cluster;
        workers = cluster.defineRead("queues.workers", Query.class, new TypeReference<>() {}, this::localWorkers);
    }

    void register(Routes routes) {
        routes.get("/queues/{queue}/workers", this::list, "limit", "after");
        routes.get(
                "/queues/{queue}/unmatched",
                request -> unmatched(request.principal(), cluster.queue(request.principal(), request.path("queue")))
                        .thenApply(groups -> Page.of(groups.stream()
                                .map(one -> new Unmatched(
                                        one.type(), one.tags(), one.jobs(), one.atLeast(), one.describe()))
                                .toList())));
    }

    /**
     * Reports nothing while it is unknown what one of the workers accepts, as after a change of leader, or while a leader does not respond,
     * because it may be the only one that knows a busy worker.
     */
    CompletableFuture<List<UnmatchedJobs>> unmatched(Principal principal, QueueService.Queue queue) {
        return cluster.gather(principal, workers, new Query(queue.name(), "", QueueService.PAGE_MAX))
                .thenApply(gathered -> {
                    Collection<Found> parts = gathered.results().values();
                    Collection<Worker> all = merged(parts).values();
                    long led = parts.stream()
                            .flatMap(part -> part.partitions().stream())
                            .distinct()
                            .count();
                    return led < queue.partitions() || all.stream().anyMatch(worker -> worker.idleMs() == null)
                            ? List.of()
                            : UnmatchedJobs.merge(
                                    parts.stream()
                                            .flatMap(part -> Stream.ofNullable(part.unmatched())
                                                    .flatMap(List::stream))
                                            .toList(),
                                    all.stream()
                                            .map(worker -> new UnmatchedJobs.Abilities(worker.tags(), worker.types()))
                                            .toList());
                });
    }

    private static Map<String, Worker> merged(Collection<Found> parts) {
        Map<String, Worker> merged = new TreeMap<>();
        parts.forEach(part -> part.workers().forEach(worker -> merged.merge(worker.name(), worker, Worker::merge)));
        return merged;
    }

    private CompletableFuture<?> list(Request request) {
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        return cluster.gather(
                        request.principal(),
                        workers,
                        new Query(queue.name(), request.query("after", ""), request.limit()))
                .thenApply(gathered -> {
                    Collection<Found> parts = gathered.results().values();
                    return Page.first(
                                    merged(parts).values().stream(),
                                    request.limit(),
                                    parts.stream().anyMatch(Found::more),
                                    Worker::name)
                            .withUnavailablePartitions(Page.missing(
                                    queue.partitions(), parts.stream().flatMap(part -> part.partitions().stream())));
                });
    }

    private CompletableFuture<Found> localWorkers(Principal principal, Query query) {
        return cluster.local()
                .queues()
                .workers(principal, query.queue(), query.after(), query.limit())
                .thenApply(page -> new Found(
                        page.workers().stream().map(Worker::of).toList(),
                        page.partitions(),
                        page.more(),
                        page.unmatched()));
    }
}
