package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.service.Principal;
import io.gq.core.service.ScalingService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Drains and removes brokers, and rebalances the cluster. The controller carries out the changes. */
record ScalingResource(Cluster cluster) {

    private static final String REBALANCE = "rebalance";

    private record Status(List<Broker> brokers, boolean rebalancing, int moves) {}

    private record Broker(
            int broker,
            String state,
            boolean voter,
            int replicas,
            @Nullable String blocked) {}

    record Move(String topic, int partition, List<Integer> from, List<Integer> to, long bytes) {}

    record LoadChange(int broker, ScalingService.Load before, ScalingService.Load after) {}

    record Plan(String action, List<Move> moves, List<LoadChange> brokers) {

        static Plan of(String action, ScalingService.Plan plan) {
            return new Plan(
                    action,
                    plan.moves().stream()
                            .map(move -> new Move(
                                    move.partition().topic(),
                                    move.partition().partition(),
                                    MovesResource.ids(move.from()),
                                    MovesResource.ids(move.to()),
                                    move.bytes()))
                            .toList(),
                    plan.brokers().stream()
                            .map(share -> new LoadChange(share.node().value(), share.before(), share.after()))
                            .toList());
        }

        /**
         * Whether approving this plan also approves the current one. Destinations, and the partitions that a rebalance chooses, are not
         * compared: they depend on sizes, which change with every write.
         */
        boolean covers(Plan current) {
            return current.action.equals(action)
                    && nodes().equals(current.nodes())
                    && replicaCount() == current.replicaCount()
                    && ((action.equals(REBALANCE) && !partitions().isEmpty())
                            || partitions().containsAll(current.partitions()));
        }

        private Set<Integer> nodes() {
            return Inputs.required("approved.brokers", brokers).stream()
                    .map(LoadChange::broker)
                    .collect(Collectors.toSet());
        }

        private long replicaCount() {
            return brokers.stream()
                    .mapToLong(load -> Inputs.required("approved.brokers.after", load.after())
                            .replicas())
                    .sum();
        }

        private Set<String> partitions() {
            return Inputs.required("approved.moves", moves).stream()
                    .map(move -> move.topic() + "-" + move.partition())
                    .collect(Collectors.toSet());
        }
    }

    private record BrokerChange(boolean dryRun, @Nullable Plan approved) {}

    private record Rebalance(boolean dryRun, @Nullable Plan approved, int replicasMin) {}

    void register(Routes routes) {
        routes.get("/scaling", request -> completedFuture(status(request.principal())));
        routes.change(
                "POST",
                "/brokers/{broker}/drain",
                request -> change(
                        request.body(BrokerChange.class),
                        "drain " + request.broker(),
                        dryRun -> scaling().drain(request.principal(), request.broker(), dryRun)));
        routes.change(
                "DELETE",
                "/brokers/{broker}/drain",
                request -> scaling().undrain(request.principal(), request.broker()));
        routes.change(
                "POST",
                "/brokers/{broker}/remove",
                request -> change(
                        request.body(BrokerChange.class),
                        "remove " + request.broker(),
                        dryRun -> scaling().remove(request.principal(), request.broker(), dryRun)));
        routes.change("POST", "/rebalance", this::rebalance);
        routes.change("DELETE", "/rebalance", request -> scaling().cancelRebalance(request.principal()));
    }

    private ScalingService scaling() {
        return cluster.local().scaling();
    }

    private Status status(Principal principal) {
        ScalingService.Status status = scaling().status(principal);
        return new Status(
                status.brokers().stream()
                        .map(member -> new Broker(
                                member.node().value(),
                                Texts.label(member.state()),
                                member.voter(),
                                member.replicas(),
                                Texts.orNull(member.blocked())))
                        .toList(),
                status.rebalancing(),
                status.moves());
    }

    private CompletableFuture<?> rebalance(Request request) {
        Rebalance body = request.body(Rebalance.class);
        return change(
                new BrokerChange(body.dryRun(), body.approved()),
                REBALANCE,
                dryRun -> scaling().rebalance(request.principal(), body.replicasMin(), dryRun));
    }

    /** @param service takes whether the call is a dry run */
    private CompletableFuture<Response> change(
            BrokerChange body, String action, Function<Boolean, CompletableFuture<ScalingService.Plan>> service) {
        Plan approved = body.approved();
        Inputs.dryRunOrApproved(body.dryRun(), approved);
        return cluster.onWorker(service.apply(true)).thenCompose(planned -> {
            Plan current = Plan.of(action, planned);
            if (approved == null) {
                return completedFuture(new Response(200, current));
            }
            if (!approved.covers(current)) {
                throw Failures.conflict("The approved plan differs from the current one. Request a new plan.");
            }
            return service.apply(false).thenApply(started -> new Response(202, Plan.of(action, started)));
        });
    }
}
