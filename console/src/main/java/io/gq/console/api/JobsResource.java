package io.gq.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.gq.console.api.QueueChanges.Action;
import io.gq.console.http.Inputs;
import io.gq.console.http.Json;
import io.gq.console.http.Payload;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.StepValue;
import io.gq.core.record.Murmur2;
import io.gq.core.service.Identity;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists jobs, and finds, awaits and changes single ones. */
final class JobsResource {

    private static final long POLL_FIRST_MS = 20;
    private static final long POLL_MAX_MS = 500;

    private record NewSignal(
            @Nullable String name,

            @JsonDeserialize(using = Json.NullablePayloadReader.class) @Nullable
            Payload value) {}

    private record SendSignal(String queue, JobSignal signal) {}

    private final Cluster cluster;
    private final QueueChanges changes;
    private final Call<QueueScan, QueueScan.Step<JobView>> scan;
    private final Call<QueueScan, QueueScan.Step<JobView>> scanNewest;
    private final Call<SendSignal, Void> signal;

    JobsResource(Cluster cluster, QueueChanges changes) {
        this.cluster = cluster;

        this.changes = changes;
        scan = cluster.defineRead("jobs.scan", QueueScan.class, new TypeReference<>() {}, new LocalJobs(cluster)::scan);
        scanNewest = cluster.defineRead(
                "jobs.scan-newest", QueueScan.class, new TypeReference<>() {}, new LocalJobs(cluster)::scanNewest);
        signal = cluster.defineWrite(
                "jobs.signal",
                SendSignal.class,
                new TypeReference<>() {},
                (principal, request) -> cluster.local().queues().signal(principal, request.queue(), request.signal()));
    }

    void register(Routes routes) {

        routes.get("/queues/{queue}/jobs", this::list, "limit", "after", "q", "state", "type", "key", "batch", "order");
        routes.get("/queues/{queue}/jobs/{job}", this::get, "key", "wait_ms");
        routes.change(
                "POST",
                "/queues/{queue}/jobs/{job}/cancel",
                request -> change(request, Action.CANCEL),
                "key",
                Request.EXPECTED_ID);
        routes.change(
                "POST",
                "/queues/{queue}/jobs/{job}/retry",
                request -> change(request, Action.REDRIVE),
                "key",
                Request.EXPECTED_ID);
        routes.change(
                "POST",
                "/queues/{queue}/jobs/{job}/run-now",
                request -> change(request, Action.RUN_NOW),
                "key",
                Request.EXPECTED_ID);
        routes.change("POST", "/queues/{queue}/jobs/{job}/signal", this::signal, "key", Request.EXPECTED_ID);
    }

    private CompletableFuture<?> list(Request request) {
        QueueFilter.of(request).checkSupported(cluster);
        return request.choice("order", "oldest", "newest").equals("newest")
                ? new NewestJobs(cluster, request, scanNewest).run()
                : new QueuePager<>(cluster, request, scan).run();
    }

    /** Returns the job that was enqueued with this id and without a key. */
    CompletableFuture<Optional<JobView>> withoutKey(Request request, Queue queue, String id) {
        int partition = Murmur2.partition(UTF_8.encode(id), queue.partitions());
        return lookUp(request, queue, partition, QueueFilter.job(id, id), false)
                .thenApply(found -> found.stream().findFirst());
    }

    private CompletableFuture<?> get(Request request) {
        Deadline deadline = cluster.deadline(Duration.ofMillis(request.number("wait_ms", 0, Request.WAIT_MS_MAX)));
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        return find(request, queue)
                .thenCompose(job -> awaitEnd(request, queue, job, deadline, POLL_FIRST_MS))
                .thenCompose(job -> refresh(request, queue, job, true));
    }

    private CompletableFuture<JobView> awaitEnd(
            Request request, Queue queue, JobView job, Deadline deadline, long pauseMs) {
        if (!job.active() || deadline.passed() || request.closed().isDone()) {
            return completedFuture(job);
        }
        return cluster.delay(Duration.ofMillis(Math.min(pauseMs, deadline.remainingMs())))
                .thenCompose(none -> Async.orDuringOutage(refresh(request, queue, job, false), job))
                .thenCompose(
                        current -> awaitEnd(request, queue, current, deadline, Math.min(POLL_MAX_MS, 2 * pauseMs)));
    }

    /** Without a key, selects the job that was enqueued without one, or else the only job with the id. */
    private CompletableFuture<JobView> find(Request request, Queue queue) {
        String id = request.path("job");
        String key = request.query("key", id);
        return lookUp(
                        request,
                        queue,
                        Murmur2.partition(UTF_8.encode(key), queue.partitions()),
                        QueueFilter.job(id, key),
                        false)
                .thenCompose(found -> !found.isEmpty()
                        ? completedFuture(found)
                        : Async.mapRange(
                                        queue.partitions(),
                                        partition -> lookUp(
                                                request,
                                                queue,
                                                partition,
                                                QueueFilter.job(id, request.query("key")),
                                                false))
                                .thenApply(all ->
                                        all.stream().flatMap(List::stream).toList()))
                .thenApply(found -> only(id, found));
    }

    private CompletableFuture<JobView> refresh(Request request, Queue queue, JobView job, boolean payload) {
        return lookUp(request, queue, job.partition(), filter(request, job), payload)
                .thenApply(found -> only(job.id(), found));
    }

    private CompletableFuture<List<JobView>> lookUp(
            Request request, Queue queue, int partition, QueueFilter filter, boolean payload) {
        return cluster.atLeader(
                        request.principal(),
                        queue.topic(),
                        partition,
                        scan,
                        new QueueScan(queue.name(), partition, filter, "", 2, payload))
                .thenApply(QueueScan.Step::items);
    }

    private static QueueFilter filter(Request request, JobView job) {
        return QueueFilter.job(job.id(), Texts.orNull(request.query("key", job.key())));
    }

    private static JobView only(String id, List<JobView> found) {
        if (found.isEmpty()) {
            throw Failures.notFound("Job", id);
        }
        Inputs.check(
                found.size() == 1,
                "Several jobs have the id " + Failures.quote(id) + ". Select one with the parameter key.");
        return found.get(0);
    }

    private Queue expectedQueue(Request request) {
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        request.expecting(Identity.Kind.QUEUE, queue.name())
                .requireExpected(Identity.Kind.QUEUE.of(queue.name(), queue.id()));
        return queue;
    }

    private CompletableFuture<?> signal(Request request) {
        cluster.require(Feature.WORKFLOWS, "A signal");
        NewSignal body = request.body(NewSignal.class);
        String name = Inputs.required("name", body.name());
        StepValue value =
                body.value() == null ? StepValue.TRUE : StepsResource.stored(body.value(), StringFormat.of(request));
        Queue queue = expectedQueue(request);
        return find(request, queue)
                .thenCompose(job -> cluster.atLeader(
                        request.principal(),
                        queue.topic(),
                        job.partition(),
                        signal,
                        new SendSignal(
                                queue.name(),
                                new JobSignal(
                                        job.partition(), job.id(), request.query("key", job.key()), name, value))));
    }

    private CompletableFuture<?> change(Request request, Action action) {
        request.requireNoBody();
        Queue queue = expectedQueue(request);
        return cluster.retry(() -> find(request, queue).thenCompose(job -> {
            if (!action.appliesTo(job)) {
                throw Failures.conflict("Job " + Failures.quote(job.id()) + " " + job.describeState() + ".");
            }
            QueueFilter filter = job.deadLetter() != null && action.onLetters()
                    ? QueueFilter.letters(List.of(job.deadLetter()))
                    : filter(request, job);
            return changes.total(
                            request,
                            queue,
                            new QueueChanges.Selection(queue.id().toString(), action, filter, null),
                            job.partition(),
                            true)
                    .thenAccept(changed -> {
                        if (changed == 0 && (job.deadLetter() != null || job.in(Job.State.ENDED))) {
                            throw Failures.conflict("The job's dead letter no longer exists.");
                        }
                        // Its delay has just ended, or its dead letter is still being written.
                        if (changed == 0) {
                            throw new BrokerException(ErrorCode.NOT_READY, "The job's state is changing.");
                        }
                    });
        }));
    }
}
