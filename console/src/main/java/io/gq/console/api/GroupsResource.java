package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.TopicPartition;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists, describes and deletes consumer groups, and computes their lag. */
record GroupsResource(Cluster cluster, Coordinators coordinators, Logs logs, RecordScanner scanner) {

    /** Lag in time costs a read per partition. What is not read within this time is left out. */
    private static final Duration AGE_BUDGET = Duration.ofSeconds(5);

    private record Summary(
            String name,
            int members,
            int topics,
            @Nullable Long lag,
            @Nullable Long lagMs) {}

    private record Details(
            String name,
            String currentId,
            int epoch,
            int rebalancing,
            @Nullable Long lag,
            @Nullable Long lagMs,
            List<Coordinators.Member> members,
            List<Offset> offsets) {}

    private record Offset(
            String topic,
            int partition,
            @Nullable Long committed,
            @Nullable Long endOffset,
            @Nullable Long lag,
            @Nullable Long lagMs,
            @Nullable String member) {}

    void register(Routes routes) {
        routes.get("/groups", this::list, "limit", "after", "q", "sort");
        routes.get(
                "/groups/{group}",
                request -> details(request.principal(), request.path("group"), cluster.deadline(AGE_BUDGET)));
        routes.change(
                "DELETE",
                "/groups/{group}",
                request -> coordinators.delete(
                        request.expecting(Identity.Kind.GROUP, request.path("group")), request.path("group")),
                Request.EXPECTED_ID);
    }

    private CompletableFuture<?> list(Request request) {
        Deadline deadline = cluster.deadline(AGE_BUDGET);
        return coordinators
                .list(request)
                .thenCompose(page -> Async.map(page.items(), group -> summary(request.principal(), group, deadline))
                        .thenApply(page::withItems));
    }

    /** A group is listed without its lag if it cannot be described, whose own page then shows the error. */
    private CompletableFuture<Summary> summary(Principal principal, Coordinators.Listed group, Deadline deadline) {
        return details(principal, group.name(), deadline)
                .handle((found, failure) -> new Summary(
                        group.name(),
                        group.members(),
                        group.topics(),
                        found == null ? null : found.lag(),
                        found == null ? null : found.lagMs()));
    }

    private CompletableFuture<Details> details(Principal principal, String name, Deadline deadline) {
        return coordinators
                .describe(principal, name)
                .thenCompose(group -> logs.of(
                                principal,
                                group.positions().stream()
                                        .map(Coordinators.Position::topic)
                                        .distinct()
                                        .toList())
                        .thenCompose(found -> Async.map(
                                group.positions(),
                                position -> offset(
                                        principal,
                                        position,
                                        found.get(new TopicPartition(position.topic(), position.partition())),
                                        deadline)))
                        .thenApply(offsets -> new Details(
                                name,
                                group.identity().id(),
                                group.epoch(),
                                group.rebalancing(),
                                total(offsets, Offset::lag, Long::sum),
                                total(offsets, Offset::lagMs, Long::max),
                                group.members(),
                                offsets)));
    }

    private CompletableFuture<Offset> offset(
            Principal principal, Coordinators.Position position, Logs.@Nullable Log log, Deadline deadline) {
        Long committed = position.committed();
        Long lag = log == null || committed == null ? null : Math.max(0, log.end() - committed);
        CompletableFuture<@Nullable Long> age = completedFuture(null);
        if (lag != null && lag == 0) {
            age = completedFuture(0L);
        } else if (lag != null && !deadline.passed()) {
            // The caller may be allowed to describe the group but not to read its topics.
            age = scanner.first(principal, log, committed, log.end(), 0)
                    .handle((first, failure) -> failure != null
                            ? null
                            : first.map(record -> Math.max(
                                            0, cluster.backend().clock().millis() - record.timestampMs()))
                                    .orElse(null));
        }
        return age.thenApply(lagMs -> new Offset(
                position.topic(),
                position.partition(),
                committed,
                log == null ? null : log.end(),
                lag,
                lagMs,
                position.member()));
    }

    /** Returns null if the value is unknown for any committed offset. */
    private static @Nullable Long total(
            List<Offset> offsets, Function<Offset, @Nullable Long> value, BinaryOperator<Long> combine) {
        List<Long> values = offsets.stream()
                .filter(offset -> offset.committed() != null)
                .map(value)
                .toList();
        return values.stream().anyMatch(Objects::isNull)
                ? null
                : values.stream().reduce(combine).orElse(null);
    }
}
