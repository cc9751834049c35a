package io.gq.broker.routes;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.route.Route;
import io.gq.core.service.RouteService;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks the brokers how far their routes are. Thread-safe. */
record RouteSurvey(RouteCluster cluster) {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    /** @param complete whether every live broker responded */
    record Result(Map<String, SortedMap<Integer, RouteProgressResponse.Led>> byRoute, boolean complete) {
        RouteService.Status status(ClusterImage image, Route route) {
            return new RouteService.Status(
                    route,
                    image.topic(route.source()).orElseThrow().partitions().size(),
                    byRoute.getOrDefault(route.id().toString(), Collections.emptySortedMap()).values().stream()
                            .map(led -> RouteMessages.fromProto(led.getPartition()))
                            .toList());
        }
    }

    /** @param route null for all routes */
    CompletableFuture<Result> ask(ClusterImage image, @Nullable Route route, long imageVersion) {
        RouteProgressRequest request = RouteProgressRequest.newBuilder()
                .setClusterId(image.clusterId())
                .setRouteId(route == null ? "" : route.id().toString())
                .setImageVersion(imageVersion)
                .build();
        List<CompletableFuture<RouteProgressResponse>> calls = image.brokers().stream()
                .map(BrokerImage::node)
                .filter(cluster.alive())
                .map(node -> cluster.peers().progress(node, request, CALL_TIMEOUT))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).handle((done, failure) -> {
            Map<String, SortedMap<Integer, RouteProgressResponse.Led>> byRoute = new HashMap<>();
            calls.stream()
                    .filter(call -> !call.isCompletedExceptionally())
                    .flatMap(call -> call.join().getPartitionsList().stream())
                    .forEach(led -> byRoute.computeIfAbsent(led.getRouteId(), id -> new TreeMap<>())
                            .merge(
                                    led.getPartition().getPartition(),
                                    led,
                                    (one, other) -> one.getTerm() >= other.getTerm() ? one : other));
            return new Result(byRoute, failure == null);
        });
    }

    /** Completes with true once every live broker has applied the image and the result is as wanted, or with false after the timeout. */
    CompletableFuture<Boolean> await(ClusterImage image, Route route, Predicate<Result> wanted) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Scheduler.Cancellable timer = cluster.scheduler().after(cluster.timeout(), () -> outcome.complete(false));
        poll(image, route, wanted, outcome);
        return outcome.whenComplete((done, failure) -> timer.cancel());
    }

    private void poll(ClusterImage image, Route route, Predicate<Result> wanted, CompletableFuture<Boolean> outcome) {
        var unused = ask(image, route, image.version()).thenAccept(result -> {
            if (result.complete() && wanted.test(result)) {
                outcome.complete(true);
            } else if (!outcome.isDone()) {
                cluster.scheduler().after(POLL_INTERVAL, () -> poll(image, route, wanted, outcome));
            }
        });
    }
}
