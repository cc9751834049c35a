package io.gq.console.api;

import io.gq.console.cluster.Cluster;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteProgress;
import io.gq.core.service.RouteService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists content routes with their lag, and pauses, resumes and deletes them. */
record RoutesResource(Cluster cluster) {
    private record Rule(String condition, String target) {}

    private record Partition(
            int partition,
            long offset,
            long endOffset,
            long lag,
            @Nullable String error) {
        static Partition of(RouteProgress progress) {
            return new Partition(
                    progress.partition(),
                    progress.offset(),
                    progress.endOffset(),
                    progress.lag(),
                    progress.stalled() ? progress.error() : null);
        }
    }

    private record View(
            String name,
            String source,
            List<Rule> rules,
            boolean allMatches,
            @Nullable String defaultTarget,
            String deadLetterTopic,
            String state,
            long lag,
            List<Partition> partitions,
            List<Integer> unavailablePartitions) {
        static View of(RouteService.Status status) {
            RouteDefinition definition = status.route().definition();
            return new View(
                    status.route().name(),
                    status.route().source(),
                    definition.rules().stream()
                            .map(rule -> new Rule(rule.condition(), rule.target()))
                            .toList(),
                    definition.allMatches(),
                    definition.defaultTarget().isEmpty() ? null : definition.defaultTarget(),
                    definition.deadLetterTopic(),
                    Texts.label(status.state()),
                    status.lag(),
                    status.partitions().stream().map(Partition::of).toList(),
                    Page.missing(
                            status.sourcePartitions(),
                            status.partitions().stream().map(RouteProgress::partition)));
        }
    }

    private record Change(@Nullable Boolean paused) {}

    void register(Routes routes) {
        routes.get("/routes", this::list, "limit", "after", "q", "sort");
        routes.get("/routes/{route}", this::describe);
        routes.change("PATCH", "/routes/{route}", this::change);
        routes.change(
                "DELETE", "/routes/{route}", request -> service().delete(request.principal(), request.path("route")));
    }

    private RouteService service() {
        return cluster.local().routes();
    }

    private CompletableFuture<?> list(Request request) {
        return cluster.onWorker(service().list(request.principal()))
                .thenApply(
                        all -> Page.byName(request, all.stream().map(View::of).toList(), View::name));
    }

    private CompletableFuture<View> describe(Request request) {
        return service().describe(request.principal(), request.path("route")).thenApply(View::of);
    }

    private CompletableFuture<?> change(Request request) {
        boolean paused = Inputs.required("paused", request.body(Change.class).paused());
        return service()
                .setPaused(request.principal(), request.path("route"), paused)
                .thenCompose(route -> describe(request));
    }
}
