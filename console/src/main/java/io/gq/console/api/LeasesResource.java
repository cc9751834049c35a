package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.cluster.Cluster;
import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement.Kind;
import io.gq.core.service.QueueService;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The requests of workers. */
record LeasesResource(Cluster cluster, Leases leases) {

    private static final int ITEMS_MAX = 100;
    private static final long LEASE_MS_MAX = Duration.ofDays(1).toMillis();

    private record Wanted(
            @Nullable String worker,
            @Nullable Integer max,
            long waitMs,
            @Nullable Set<String> tags,
            @Nullable Set<String> types) {}

    private record Extension(long leaseMs, @Nullable String progress) {}

    private record Completion(@Nullable Payload result) {}

    private record Failure(
            @Nullable String cause,
            @Nullable Boolean retry,
            @Nullable Long delayMs) {}

    private record Release(long delayMs) {}

    void register(Routes routes) {
        routes.data("/queues/{queue}/leases", this::lease);
        routes.data("/queues/{queue}/leases/{lease}/extend", this::extend);
        routes.data(
                "/queues/{queue}/leases/{lease}/complete",
                request -> settle(
                        request,
                        Kind.ACKNOWLEDGE,
                        0,
                        Payload.textOf(request.body(Completion.class).result())));
        routes.data("/queues/{queue}/leases/{lease}/fail", this::fail);
        routes.data(
                "/queues/{queue}/leases/{lease}/release",
                request -> settle(
                        request, Kind.RELEASE, request.body(Release.class).delayMs(), null));
    }

    private CompletableFuture<?> lease(Request request) {
        Wanted wanted = request.body(Wanted.class);
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        var poll = new Leases.Poll(
                queue.name(),
                0,
                Inputs.required("worker", wanted.worker()),
                (int) Inputs.range("max", requireNonNullElse(wanted.max(), 1), 1, ITEMS_MAX),
                Inputs.range("wait_ms", wanted.waitMs(), 0, Request.WAIT_MS_MAX),
                requireNonNullElse(wanted.tags(), Set.of()),
                requireNonNullElse(wanted.types(), Set.of()));
        return new LeaseWait(cluster, leases, request.principal(), queue, poll)
                .start(request.closed())
                .thenApply(Page::of);
    }

    private CompletableFuture<?> extend(Request request) {
        Extension extension = request.body(Extension.class);
        return settle(
                request,
                Kind.EXTEND,
                Inputs.range("lease_ms", extension.leaseMs(), 0, LEASE_MS_MAX),
                extension.progress());
    }

    private CompletableFuture<?> fail(Request request) {
        Failure failure = request.body(Failure.class);
        boolean retry = requireNonNullElse(failure.retry(), true);
        Inputs.check(retry || failure.delayMs() == null, "The field delay_ms requires a retry.");
        // To the service, a delay of zero means the queue's backoff.
        long delayMs = failure.delayMs() == null
                ? 0
                : Math.max(1, Inputs.range("delay_ms", failure.delayMs(), 0, QueuePolicy.DELAY_MAX.toMillis()));
        return settle(request, retry ? Kind.RETRY : Kind.REJECT, delayMs, Inputs.required("cause", failure.cause()));
    }

    private CompletableFuture<?> settle(Request request, Kind kind, long delayMs, @Nullable String text) {
        return leases.settle(
                request.principal(),
                cluster.queue(request.principal(), request.path("queue")),
                LeaseId.parse(request.path("lease")),
                kind,
                delayMs,
                requireNonNullElse(text, ""));
    }
}
