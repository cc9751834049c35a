package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.cluster.Call;
import io.gq.console.cluster.Cluster;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

    private record Found(List<Worker> workers, List<Integer> partitions, boolean more) {}

    private final Cluster cluster;
    private final Call<Query, Found> workers;

    WorkersResource(Cluster cluster) {
        this.cluster = cluster;
        workers = cluster.defineRead("queues.workers", Query.class, new TypeReference<>() {}, this::localWorkers);
    }

    void register(Routes routes) {
        routes.get("/queues/{queue}/workers", this::list, "limit", "after");
    }

    private CompletableFuture<?> list(Request request) {
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        return cluster.gather(
                        request.principal(),
                        workers,
                        new Query(queue.name(), request.query("after", ""), request.limit()))
                .thenApply(gathered -> {
                    Collection<Found> parts = gathered.results().values();
                    Map<String, Worker> merged = new TreeMap<>();
                    parts.forEach(part ->
                            part.workers().forEach(worker -> merged.merge(worker.name(), worker, Worker::merge)));
                    return Page.first(
                                    merged.values().stream(),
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
                .thenApply(page ->
                        new Found(page.workers().stream().map(Worker::of).toList(), page.partitions(), page.more()));
    }
}
