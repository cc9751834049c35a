package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists and shows dead letters. */
final class DeadLettersResource {

    private final Cluster cluster;
    private final Call<QueueScan, QueueScan.Step<LocalLetters.DeadLetter>> scan;

    DeadLettersResource(Cluster cluster) {
        this.cluster = cluster;
        scan = cluster.defineRead(
                "letters.scan", QueueScan.class, new TypeReference<>() {}, new LocalLetters(cluster)::scan);
    }

    void register(Routes routes) {
        routes.get(
                "/queues/{queue}/dead-letters",
                request -> new QueuePager<>(cluster, request, scan).run(),
                "limit",
                "after",
                "cause",
                "key",
                "job_id");
        routes.get("/queues/{queue}/dead-letters/{letter}", this::get);
    }

    private CompletableFuture<?> get(Request request) {
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        String id = request.path("letter");
        return Async.mapRange(
                        queue.partitions(),
                        partition -> cluster.atLeader(
                                request.principal(),
                                queue.topic(),
                                partition,
                                scan,
                                new QueueScan(queue.name(), partition, QueueFilter.letters(List.of(id)), "", 1, true)))
                .thenApply(steps -> steps.stream()
                        .flatMap(step -> step.items().stream())
                        .findFirst()
                        .orElseThrow(() -> Failures.notFound("Dead letter", id)));
    }
}
