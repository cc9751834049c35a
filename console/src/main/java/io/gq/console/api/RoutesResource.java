package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteProgress;
import io.gq.core.service.Identity;
import io.gq.core.service.RouteService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Manages content routes, and tries their rules on recent records. */
record RoutesResource(Cluster cluster) {
    private static final int SAMPLE_DEFAULT = 20;

    private record Rule(String condition, String target) {
        Rule {
            Inputs.required("rules.condition", condition);
            Inputs.required("rules.target", target);
        }
    }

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
            String id,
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
                    status.route().id().toString(),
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

    /** The first three components are only for a new route. */
    private record Draft(
            @Nullable String name,
            @Nullable String source,
            @Nullable Boolean fromBeginning,
            @Nullable List<Rule> rules,
            boolean allMatches,
            @Nullable String defaultTarget,
            @Nullable String deadLetterTopic,
            boolean dryRun,
            @Nullable Integer sample) {
        RouteDefinition definition() {
            Inputs.check(sample == null || dryRun, "sample needs dry_run.");
            return new RouteDefinition(
                    requireNonNullElse(rules, List.<Rule>of()).stream()
                            .map(rule -> new RouteDefinition.Rule(rule.condition(), rule.target()))
                            .toList(),
                    allMatches,
                    requireNonNullElse(defaultTarget, ""),
                    requireNonNullElse(deadLetterTopic, ""));
        }
    }

    /** @param records only in a dry run */
    private record Outcome(
            String deadLetterTopic,
            List<String> warnings,
            @Nullable List<RouteService.Sample> records) {}

    void register(Routes routes) {
        routes.get("/routes", this::list, "limit", "after", "q", "sort");
        routes.change("POST", "/routes", this::create);
        routes.get("/routes/{route}", this::describe);
        routes.change("PUT", "/routes/{route}", this::alter, Request.EXPECTED_ID);
        routes.change("PATCH", "/routes/{route}", this::change, Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/routes/{route}",
                request -> service()
                        .delete(request.expecting(Identity.Kind.ROUTE, request.path("route")), request.path("route")),
                Request.EXPECTED_ID);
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

    private CompletableFuture<?> create(Request request) {
        Draft draft = request.body(Draft.class);
        RouteService.NewRoute route = new RouteService.NewRoute(
                Inputs.required("name", draft.name()),
                Inputs.required("source", draft.source()),
                draft.definition(),
                Boolean.TRUE.equals(draft.fromBeginning()));
        return outcome(request, draft, service().create(request.principal(), route, draft.dryRun()))
                .thenApply(outcome -> Response.created(!draft.dryRun(), outcome));
    }

    private CompletableFuture<?> alter(Request request) {
        Draft draft = request.body(Draft.class);
        Inputs.check(
                draft.name() == null && draft.source() == null && draft.fromBeginning() == null,
                "The name, source and from_beginning of a route cannot be changed.");
        return outcome(
                request,
                draft,
                service()
                        .alter(
                                request.expecting(Identity.Kind.ROUTE, request.path("route")),
                                request.path("route"),
                                draft.definition(),
                                draft.dryRun()));
    }

    private CompletableFuture<Outcome> outcome(Request request, Draft draft, CompletableFuture<Route> change) {
        return cluster.onWorker(change)
                .thenCompose(route -> (draft.dryRun()
                                ? service()
                                        .preview(
                                                request.principal(),
                                                route.source(),
                                                route.definition(),
                                                requireNonNullElse(draft.sample(), SAMPLE_DEFAULT))
                                : CompletableFuture.<List<RouteService.Sample>>completedFuture(null))
                        .thenApply(records -> new Outcome(
                                route.definition().deadLetterTopic(),
                                service().warnings(route.definition()),
                                records)));
    }

    private CompletableFuture<?> change(Request request) {
        boolean paused = Inputs.required("paused", request.body(Change.class).paused());
        return service()
                .setPaused(request.expecting(Identity.Kind.ROUTE, request.path("route")), request.path("route"), paused)
                .thenCompose(route -> describe(request));
    }
}
