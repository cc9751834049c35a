package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement.Kind;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.queues.LeaseId;
import io.gq.gateway.queues.Leases;
import io.gq.gateway.queues.Leases.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests of workers. */
record LeasesResource(Cluster cluster, Leases leases) {

    private static final int ITEMS_MAX = QueueService.PAGE_MAX;
    private static final long LEASE_MS_MAX = Duration.ofDays(1).toMillis();

    private record Wanted(
            @Nullable String worker,
            @Nullable Integer max,
            long waitMs,
            @Nullable Set<String> tags,
            @Nullable Set<String> types) {}

    private record Extension(long leaseMs, @Nullable String progress) {

        Report report(String lease) {
            return new Report(
                    LeaseId.parse(lease),
                    Kind.EXTEND,
                    Inputs.range("lease_ms", leaseMs, 0, LEASE_MS_MAX),
                    requireNonNullElse(progress, ""));
        }
    }

    private record Completion(
            @Nullable Payload result, @Nullable String resultDropped) {

        Report report(String lease, JobFormat strings) {
            Inputs.check(result == null || resultDropped == null, "Send either result or result_dropped.");
            Inputs.check(!"".equals(resultDropped), "The field result_dropped must state the reason.");
            return Report.completion(
                    LeaseId.parse(lease),
                    JobResult.of(
                            requireNonNullElse(Payload.textOf(result), ""),
                            result != null && result.isString() && strings == JobFormat.TEXT,
                            requireNonNullElse(resultDropped, "")));
        }
    }

    private record Failure(
            @Nullable String cause,
            @Nullable Boolean retry,
            @Nullable Long delayMs) {

        Report report(String lease) {
            boolean retries = requireNonNullElse(retry, true);
            Inputs.check(retries || delayMs == null, "The field delay_ms requires a retry.");
            // To the service, a delay of zero means the queue's backoff.
            long backoffMs = delayMs == null ? 0 : Math.max(1, checkDelay(delayMs));
            return new Report(
                    LeaseId.parse(lease),
                    retries ? Kind.RETRY : Kind.REJECT,
                    backoffMs,
                    Inputs.required("cause", cause));
        }
    }

    private record Release(long delayMs) {

        Report report(String lease) {
            return new Report(LeaseId.parse(lease), Kind.RELEASE, checkDelay(delayMs), "");
        }
    }

    /** One of the four requests above, under the name of its operation. */
    private record Settlement(
            @Nullable String lease,
            @Nullable Completion complete,
            @Nullable Failure fail,
            @Nullable Release release,
            @Nullable Extension extend) {

        Report report(JobFormat strings) {
            String id = Inputs.required("lease", lease);
            List<Report> given = Stream.of(
                            complete == null ? null : complete.report(id, strings),
                            fail == null ? null : fail.report(id),
                            release == null ? null : release.report(id),
                            extend == null ? null : extend.report(id))
                    .filter(Objects::nonNull)
                    .toList();
            Inputs.check(given.size() == 1, "Send exactly one of complete, fail, release and extend.");
            return given.get(0);
        }
    }

    private record Settlements(@Nullable List<Settlement> items) {}

    void register(Routes routes) {
        routes.data("/queues/{queue}/leases", this::lease);
        routes.data("/queues/{queue}/settlements", this::settleAll);
        routes.data(
                "/queues/{queue}/leases/{lease}/extend",
                request -> settle(request, request.body(Extension.class)::report));
        routes.data("/queues/{queue}/leases/{lease}/complete", this::complete);
        routes.data(
                "/queues/{queue}/leases/{lease}/fail", request -> settle(request, request.body(Failure.class)::report));
        routes.data(
                "/queues/{queue}/leases/{lease}/release",
                request -> settle(request, request.body(Release.class)::report));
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
        return leases.await(request.principal(), queue, poll, request.closed()).thenApply(Page::of);
    }

    private CompletableFuture<?> complete(Request request) {
        Completion completion = request.body(Completion.class);
        return settle(request, lease -> completion.report(lease, StringFormat.of(request)));
    }

    private CompletableFuture<?> settle(Request request, Function<String, Report> report) {
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        return leases.settle(request.principal(), queue, report.apply(request.path("lease")));
    }

    private CompletableFuture<?> settleAll(Request request) {
        List<Settlement> items =
                Inputs.required("items", request.body(Settlements.class).items());
        Inputs.range("number of items", items.size(), 0, ITEMS_MAX);
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        JobFormat strings = StringFormat.of(request);
        List<Report> reports = new ArrayList<>();
        for (Settlement item : items) {
            try {
                reports.add(item.report(strings));
            } catch (BrokerException e) {
                throw Failures.inItem(reports.size(), e);
            }
        }
        return leases.settleAll(request.principal(), queue, reports).thenApply(Page::of);
    }

    private static long checkDelay(long delayMs) {
        return Inputs.range("delay_ms", delayMs, 0, QueuePolicy.DELAY_MAX.toMillis());
    }
}
