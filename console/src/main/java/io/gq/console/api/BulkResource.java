package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.api.QueueChanges.Action;
import io.gq.console.api.QueueChanges.Selection;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Plans bulk changes to a queue, and runs approved plans in the background. A plan holds all of its state. */
record BulkResource(Cluster cluster, Logs logs, QueueChanges changes, Operations operations) {

    private static final int RATE_MAX = 1_000_000;
    private static final int STEPS_PER_S = 5;

    private record Plan(String action, String queueId, QueueFilter filter, Long count, List<Long> endOffsets) {

        Plan {
            Inputs.required("approved.filter", filter);
            Inputs.required("approved.count", count);
            Inputs.required("approved.end_offsets", endOffsets);
        }
    }

    private record Change(
            @Nullable QueueFilter filter,
            boolean dryRun,
            @Nullable Plan approved,
            @Nullable Integer rate) {}

    void register(Routes routes) {
        for (Action action : Action.values()) {
            routes.change(
                    "POST",
                    "/queues/{queue}/" + action.label(),
                    request -> handle(request, action),
                    Request.EXPECTED_ID);
        }
    }

    private CompletableFuture<?> handle(Request request, Action action) {
        Change change = request.body(Change.class);
        Plan approved = change.approved();
        Inputs.dryRunOrApproved(change.dryRun(), approved);
        QueueFilter filter =
                approved == null ? requireNonNullElse(change.filter(), QueueFilter.ALL) : approved.filter();
        Inputs.check(
                change.filter() == null || change.filter().equals(filter),
                "The filter differs from the approved plan's.");
        switch (action) {
            case REDRIVE, DISCARD ->
                Inputs.check(
                        filter.state() == null && filter.type() == null && filter.q() == null && filter.batch() == null,
                        "Dead letters can be filtered only by ids, cause, job_id and key.");
            case CANCEL, RUN_NOW ->
                Inputs.check(
                        filter.ids() == null && filter.cause() == null,
                        "Jobs can be filtered only by job_id, key, state, type, batch and q.");
            case PURGE ->
                Inputs.check(
                        filter.equals(QueueFilter.ALL) && change.rate() == null, "A purge takes no filter or rate.");
        }
        int rate = (int) Inputs.range("rate", requireNonNullElse(change.rate(), RATE_MAX), 1, RATE_MAX);
        Queue queue = cluster.queue(request.principal(), request.path("queue"));
        request.expecting(Identity.Kind.QUEUE, queue.name())
                .requireExpected(Identity.Kind.QUEUE.of(queue.name(), queue.id()));
        if (action == Action.PURGE) {
            // Counting needs less, so the purge would otherwise be accepted and then fail in the background.
            cluster.backend()
                    .security()
                    .authorizer()
                    .check(request.principal(), Operation.DELETE, Resource.group(queue.name()));
        }
        return approved == null ? plan(request, queue, action, filter) : apply(request, queue, action, approved, rate);
    }

    private CompletableFuture<Plan> plan(Request request, Queue queue, Action action, QueueFilter filter) {
        String topic = action.onLetters() ? queue.policy().deadLetterTopic() : queue.topic();
        int partitions = action == Action.PURGE
                ? 0
                : cluster.findTopic(request.principal(), topic)
                        .map(found -> found.partitions().size())
                        .orElse(0);
        String id = queue.id().toString();
        return Async.mapRange(
                        partitions,
                        partition -> logs.offsets(request.principal(), topic, partition, null)
                                .thenApply(Logs.Offsets::end))
                .thenCompose(ends -> count(request, queue, new Selection(id, action, filter, ends))
                        .thenApply(count -> new Plan(action.label(), id, filter, count, ends)));
    }

    private CompletableFuture<Long> count(Request request, Queue queue, Selection selection) {
        return Async.mapRange(
                        queue.partitions(), partition -> changes.total(request, queue, selection, partition, false))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
    }

    private CompletableFuture<Response> apply(Request request, Queue queue, Action action, Plan plan, int rate) {
        if (!action.label().equals(plan.action()) || !queue.id().toString().equals(plan.queueId())) {
            throw Failures.conflict(
                    "The plan is for another action or queue, or the queue was recreated. Request a new plan.");
        }
        Principal principal = request.principal();
        Selection selection = new Selection(plan.queueId(), action, plan.filter(), plan.endOffsets());
        return count(request, queue, selection).thenApply(count -> {
            if (action != Action.PURGE && count > plan.count()) {
                throw Failures.conflict("The plan has a count of " + plan.count() + ", but " + count
                        + " items match now. Request a new plan.");
            }
            return operations.start(principal, action.label(), queue.name(), count, progress -> {
                Pacer pacer = new Pacer(cluster, progress, rate, action != Action.PURGE);
                AtomicInteger partition = new AtomicInteger();
                return changes.prepare(principal, queue, selection).thenCompose(cancelled -> {
                    progress.add(cancelled, null);
                    return Async.repeat(() -> changes.run(principal, queue, selection, partition.get(), true, pacer)
                            .thenApply(done -> partition.incrementAndGet() < queue.partitions()));
                });
            });
        });
    }

    /** @param bounded whether the operation stops at its planned count */
    private record Pacer(Cluster cluster, Operations.Progress progress, int rate, boolean bounded)
            implements QueueChanges.Observer {

        @Override
        public int allowance() {
            int step = Math.max(1, Math.min(QueueService.PAGE_MAX, rate / STEPS_PER_S));
            return progress.cancelled() ? 0 : (int) Math.min(step, bounded ? progress.remaining() : step);
        }

        @Override
        public CompletableFuture<Void> stepped(long count, @Nullable Problem error) {
            progress.add(count, error);
            return cluster.delay(Duration.ofSeconds(count).dividedBy(rate));
        }
    }
}
