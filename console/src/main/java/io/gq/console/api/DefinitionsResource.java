package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.definitions.Change;
import io.gq.core.definitions.ClusterAccess;
import io.gq.core.definitions.DocumentWriter;
import io.gq.core.definitions.Export;
import io.gq.core.definitions.Plan;
import io.gq.core.definitions.Planner;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Exports and applies the cluster's definitions. */
final class DefinitionsResource {

    private static final int APPLIED_SHOWN = 20;

    private record ChangeView(
            String action,
            String kind,
            String name,
            List<Change.Difference> differences,
            @Nullable String dataLoss) {}

    private record PlanView(boolean dryRun, List<ChangeView> changes, int unchanged, List<String> warnings) {}

    private final Cluster cluster;
    private final ScheduleDefinitions schedules;

    DefinitionsResource(Cluster cluster) {
        this.cluster = cluster;
        this.schedules = new ScheduleDefinitions(cluster);
    }

    void register(Routes routes) {
        routes.get("/definitions", this::export, "partial");
        routes.change("POST", "/definitions/apply", this::apply);
    }

    private ClusterAccess access(Request request) {
        return new ServiceAccess(cluster, schedules, request.principal());
    }

    private CompletableFuture<?> export(Request request) {
        boolean partial = request.choice("partial", "true", "false").equals("true");
        return Export.of(access(request), partial, "partial=true").thenApply(DocumentWriter::write);
    }

    private CompletableFuture<?> apply(Request request) {
        DefinitionsBody body = DefinitionsBody.of(request);
        ClusterAccess access = access(request);
        return Planner.plan(access, body.definitions(), body.prune())
                .thenCompose(plan -> body.dryRun()
                        ? completedFuture(view(plan, true))
                        : plan.apply(access, change -> {}).thenApply(outcome -> result(plan, outcome)));
    }

    private static PlanView result(Plan plan, Plan.Outcome outcome) {
        BrokerException error = outcome.error();
        if (error == null) {
            return view(plan, false);
        }
        List<Change> applied = outcome.applied();
        String list =
                applied.stream().limit(APPLIED_SHOWN).map(Change::toString).collect(Collectors.joining(", "))
                        + (applied.size() > APPLIED_SHOWN ? " and " + (applied.size() - APPLIED_SHOWN) + " more" : "");
        throw new BrokerException(
                error.code(),
                plan.explain(outcome, error).getMessage()
                        + (applied.isEmpty() ? "" : " Applied: " + list + ". A dry run lists what remains."),
                error);
    }

    private static PlanView view(Plan plan, boolean dryRun) {
        List<ChangeView> changes = plan.changes().stream()
                .map(change -> new ChangeView(
                        change.action().label(),
                        change.kind().label(),
                        change.name(),
                        change.differences(),
                        Texts.orNull(change.dataLoss())))
                .toList();
        return new PlanView(dryRun, changes, plan.unchanged(), plan.warnings());
    }
}
