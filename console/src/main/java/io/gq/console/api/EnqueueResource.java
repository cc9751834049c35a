package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.service.QueueService;
import io.gq.core.service.QueueService.KnownJob;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.records.BulkWriter;
import io.gq.gateway.records.RecordDraft;
import io.gq.gateway.records.RecordWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Enqueues jobs, one or many at a time. */
record EnqueueResource(Cluster cluster, RecordWriter writer, BulkWriter bulk, TypeConflicts conflicts) {

    /** @param knownType of the job that the queue already knew, if it differs */
    record Enqueued(String id, boolean created, @Nullable String knownType) {}

    private record NewJobs(@Nullable List<NewJob> items) {}

    void register(Routes routes) {
        routes.data("/queues/{queue}/jobs", this::enqueue);
        routes.data("/queues/{queue}/enqueue", this::enqueueAll);
    }

    private CompletableFuture<?> enqueue(Request request) {
        NewJob job = request.body(NewJob.class);
        String header = request.header("Idempotency-Key");
        Inputs.check(
                header == null || header.chars().allMatch(c -> c < 128),
                "The Idempotency-Key header must be ASCII. Use the field id instead.");
        Inputs.check(
                header == null || job.id() == null || header.equals(job.id()),
                "The Idempotency-Key header differs from the job's id.");
        String id = Objects.requireNonNullElseGet(job.id() == null ? header : job.id(), cluster::randomId);
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        return write(request, queue, job.draft(cluster, queue, id, StringFormat.of(request)), job.known(id));
    }

    CompletableFuture<Response> write(Request request, Queue queue, RecordDraft record, KnownJob job) {
        return writer.write(request.principal(), queue.topic(), record)
                .thenCompose(written -> outcomes(request, queue, List.of(job), written.known() ? Set.of(0) : Set.of()))
                .thenApply(all -> Response.created(all.get(0).created(), all.get(0)));
    }

    private CompletableFuture<?> enqueueAll(Request request) {
        List<NewJob> jobs = Inputs.required("items", request.body(NewJobs.class).items());
        Inputs.range("number of items", jobs.size(), 0, QueueService.PAGE_MAX);
        Inputs.check(
                request.header("Idempotency-Key") == null,
                "The Idempotency-Key header is for a single job. Give each job an id instead.");
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        List<KnownJob> named = jobs.stream()
                .map(job -> job.known(Objects.requireNonNullElseGet(job.id(), cluster::randomId)))
                .toList();
        JobFormat strings = StringFormat.of(request);
        List<RecordDraft> records = new ArrayList<>();
        for (int i = 0; i < jobs.size(); i++) {
            try {
                RecordDraft record =
                        jobs.get(i).draft(cluster, queue, named.get(i).id(), strings);
                var unused = Failures.parsed(() -> BrokerHeaders.of(record.headers()));
                records.add(record);
            } catch (BrokerException e) {
                throw Failures.inItem(i, e);
            }
        }
        return bulk.write(request.principal(), queue.topic(), records)
                .thenCompose(known -> outcomes(request, queue, named, known))
                .thenApply(Page::of);
    }

    /** @param known the indexes of the jobs that the queue already knew */
    private CompletableFuture<List<Enqueued>> outcomes(
            Request request, Queue queue, List<KnownJob> jobs, Set<Integer> known) {
        CompletableFuture<Map<KnownJob, String>> types = known.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : conflicts.among(
                        request.principal(),
                        queue,
                        known.stream().map(jobs::get).toList());
        return types.thenApply(other -> IntStream.range(0, jobs.size())
                .mapToObj(i -> known.contains(i)
                        ? new Enqueued(jobs.get(i).id(), false, other.get(jobs.get(i)))
                        : new Enqueued(jobs.get(i).id(), true, null))
                .toList());
    }
}
