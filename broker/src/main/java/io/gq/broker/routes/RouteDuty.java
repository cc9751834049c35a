package io.gq.broker.routes;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import io.gq.core.route.Route;
import io.gq.core.route.RouteId;
import io.gq.core.route.RouteProgress;
import io.gq.partition.leader.route.RoutePump;
import io.gq.partition.state.route.RouteCommand;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps a {@link RoutePump} for each route that reads a partition, and removes the partition's cursors and marks of deleted routes. */
final class RouteDuty implements LeaderDuty {

    private static final long DROP_RETRY_MS = 1_000;

    private record Running(Route route, RoutePump pump) {}

    private final LedRoutes routes;
    private final RouteCluster cluster;
    private final HostedPartition replica;
    private final long term;
    private final Map<RouteId, Running> pumps = new ConcurrentHashMap<>();
    private final AtomicBoolean dropping = new AtomicBoolean();

    RouteDuty(LedRoutes routes, RouteCluster cluster, HostedPartition replica, long term) {
        this.routes = routes;
        this.cluster = cluster;
        this.replica = replica;
        this.term = term;
    }

    long term() {
        return term;
    }

    /** Returns empty unless the route has a pump here that has started. Thread-safe. */
    Optional<RouteProgress> progress(RouteId route) {
        return Optional.ofNullable(pumps.get(route))
                .flatMap(running -> running.pump().progress());
    }

    /** Thread-safe. */
    Set<RouteId> routes() {
        return pumps.keySet();
    }

    @Override
    public void onImage(ClusterImage image) {
        Set<RouteId> deleted = new HashSet<>(pumps.keySet());
        image.group(replica.id()).filter(group -> !group.topic().loading()).ifPresent(group -> {
            for (Route route : image.routes()) {
                if (route.source().equals(group.topic().name())) {
                    deleted.remove(route.id());
                    configure(image, route);
                }
            }
        });
        deleted.forEach(id -> pumps.remove(id).pump().close());
    }

    private void configure(ClusterImage image, Route route) {
        Running running = pumps.get(route.id());
        if (running == null || !running.route().equals(route)) {
            RoutePump.Wanted wanted = routes.wanted(image, route);
            RoutePump pump = running == null ? routes.pump(replica, wanted) : running.pump();
            pumps.put(route.id(), new Running(route, pump));
            pump.configure(wanted);
        }
    }

    /** The pumps wake themselves, so only deleted routes are left to handle. */
    @Override
    public long run(long nowMs) {
        // The rows are found before the barrier, so their routes were created before it, and the latest image knows
        // them.
        Set<RouteId> suspects = orphans(cluster.images().image());
        if (!suspects.isEmpty() && dropping.compareAndSet(false, true)) {
            var unused = cluster.latestImage()
                    .get()
                    .thenCompose(image -> CompletableFuture.allOf(orphans(image).stream()
                            .filter(suspects::contains)
                            .map(id -> replica.routes().propose(new RouteCommand.Drop(id)))
                            .toArray(CompletableFuture[]::new)))
                    .whenComplete((done, failure) -> dropping.set(false));
        }
        return suspects.isEmpty() ? NEVER : nowMs + DROP_RETRY_MS;
    }

    private Set<RouteId> orphans(ClusterImage image) {
        Set<RouteId> ids = new HashSet<>(replica.routes().table().ids());
        // A restore loads the rows of a route before it creates the route.
        if (ids.isEmpty()
                || image.group(replica.id())
                        .filter(group -> !group.topic().loading())
                        .isEmpty()) {
            return Set.of();
        }
        image.routes().forEach(route -> ids.remove(route.id()));
        return ids;
    }

    @Override
    public void close() {
        pumps.values().forEach(running -> running.pump().close());
    }
}
