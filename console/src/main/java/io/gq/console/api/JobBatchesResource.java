package io.gq.console.api;

import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.record.BatchHeaders;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Seals batches of jobs and counts their jobs. */
record JobBatchesResource(Cluster cluster, EnqueueResource enqueue, JobsResource jobs) {

    private record Batch(
            String name,
            long open,
            long completed,
            long dead,
            long cancelled,
            @Nullable JobView completion) {}

    void register(Routes routes) {
        routes.get("/queues/{queue}/batches/{batch}", this::get);
        routes.data("/queues/{queue}/batches/{batch}/seal", this::seal);
    }

    private CompletableFuture<?> seal(Request request) {
        String name = name(request);
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        NewJob job = request.body(NewJob.class);
        return enqueue.write(
                request,
                queue,
                job.completionDraft(cluster, queue, name, StringFormat.of(request)),
                job.known(BatchHeaders.completionId(name)));
    }

    private CompletableFuture<?> get(Request request) {
        String name = name(request);
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        // In this order, a completion job that has started never appears beside counts from before the end.
        return jobs.withoutKey(request, queue, BatchHeaders.completionId(name))
                .thenCompose(completion -> cluster.retry(() -> cluster.onWorker(
                                cluster.local().queues().batch(request.principal(), queue.name(), name)))
                        .thenApply(tally -> {
                            if (completion.isEmpty() && tally.open() == 0 && tally.changes() == 0) {
                                throw Failures.notFound("Batch", name);
                            }
                            return new Batch(
                                    name,
                                    tally.open(),
                                    tally.completed(),
                                    tally.dead(),
                                    tally.cancelled(),
                                    completion.orElse(null));
                        }));
    }

    private static String name(Request request) {
        return Failures.parsed(() -> BatchHeaders.checkName(request.path("batch")));
    }
}
