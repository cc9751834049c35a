package io.gq.broker.routes;

import io.gq.broker.host.Duties;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LedPartitions;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.route.Route;
import io.gq.core.route.RouteId;
import io.gq.core.route.RouteProgress;
import io.gq.partition.leader.route.RouteCounters;
import io.gq.partition.leader.route.RoutePump;
import io.gq.partition.state.route.RouteVersion;
import io.gq.proto.v1.RouteProgressRequest;
import io.gq.proto.v1.RouteProgressResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The routes in the partitions that this broker leads. Thread-safe. */
final class LedRoutes {

    /** A route in the partitions that this broker leads. */
    public record Report(Route route, List<RouteProgress> partitions, RouteCounters counters) {}

    private final RouteCluster cluster;
    private final RoutePump.Environment env;
    private final Map<RouteId, RouteCounters> counters = new ConcurrentHashMap<>();
    private final Duties<RouteDuty> duties;

    /** Must be created before the first replica opens. */
    LedRoutes(RouteCluster cluster, RoutePump.Environment env, LedPartitions led) {
        this.cluster = cluster;
        this.env = env;
        this.duties = led.add("routes", (replica, term) -> new RouteDuty(this, cluster, replica, term));
        cluster.images().onImage(image -> forgetDeleted());
    }

    /** Returns the routes that have a pump here. Does not block. */
    public List<Report> reports() {
        List<Report> reports = new ArrayList<>();
        ClusterImage image = cluster.images().image();
        for (Route route : image.routes()) {
            List<RouteDuty> led = sources(image, route)
                    .flatMap(group -> duties.find(group).stream())
                    .filter(duty -> duty.routes().contains(route.id()))
                    .toList();
            if (!led.isEmpty()) {
                reports.add(new Report(
                        route,
                        led.stream()
                                .flatMap(duty -> duty.progress(route.id()).stream())
                                .toList(),
                        counters(route)));
            }
        }
        return reports;
    }

    /** Serves {@code RoutePeer.Progress}, once the pumps follow the current metadata. */
    public CompletableFuture<RouteProgressResponse> progress(RouteProgressRequest request) {
        ClusterImage image = cluster.images().image();
        if (image.version() < request.getImageVersion()) {
            throw new BrokerException(ErrorCode.NOT_READY, "This broker has not applied the change yet.");
        }
        List<Route> routes = image.routes().stream()
                .filter(route -> request.getRouteId().isEmpty()
                        || request.getRouteId().equals(route.id().toString()))
                .toList();
        return duties.refresh(routes.stream().flatMap(route -> sources(image, route)))
                .thenApply(done -> {
                    RouteProgressResponse.Builder response = RouteProgressResponse.newBuilder();
                    for (Route route : routes) {
                        sources(image, route)
                                .flatMap(group -> duties.find(group).stream())
                                .forEach(duty -> duty.progress(route.id())
                                        .ifPresent(progress ->
                                                response.addPartitions(RouteProgressResponse.Led.newBuilder()
                                                        .setRouteId(route.id().toString())
                                                        .setTerm(duty.term())
                                                        .setPartition(RouteMessages.toProto(progress)))));
                    }
                    return response.build();
                });
    }

    private static Stream<GroupId> sources(ClusterImage image, Route route) {
        return image.topic(route.source()).orElseThrow().partitions().stream().map(PartitionImage::group);
    }

    RoutePump.Wanted wanted(ClusterImage image, Route route) {
        Map<String, RouteVersion.Destination> destinations = new HashMap<>();
        for (String topic : route.definition().destinations()) {
            destinations.put(topic, cluster.destination(image.topic(topic).orElseThrow()));
        }
        return new RoutePump.Wanted(route, new RouteVersion(route.revision(), route.definition(), destinations));
    }

    RoutePump pump(HostedPartition replica, RoutePump.Wanted wanted) {
        return new RoutePump(env, replica.routes(), replica.name(), wanted, counters(wanted.route()));
    }

    private RouteCounters counters(Route route) {
        return counters.computeIfAbsent(route.id(), id -> new RouteCounters());
    }

    private void forgetDeleted() {
        // The ids are read first, so that none is newer than the image.
        Set<RouteId> deleted = new HashSet<>(counters.keySet());
        cluster.images().image().routes().forEach(route -> deleted.remove(route.id()));
        counters.keySet().removeAll(deleted);
    }
}
