package io.gq.broker.routes;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.core.route.RouteProgress;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The metrics of content routes. A route has them on the brokers that lead a partition of its source. */
final class RouteMeters {
    private RouteMeters() {}

    public static void register(BrokerMetrics metrics, LedRoutes routes) {
        metrics.gauges(
                "gq_route_lag_records",
                "Source offsets that a route has not processed yet, in the partitions that this broker leads",
                () -> each(
                        routes,
                        route -> route.partitions().stream()
                                .mapToLong(RouteProgress::lag)
                                .sum()));
        metrics.gauges(
                "gq_route_stalled_partitions",
                "Source partitions led by this broker that repeatedly fail to write to a target of the route",
                () -> each(
                        routes,
                        route -> route.partitions().stream()
                                .filter(RouteProgress::stalled)
                                .count()));
        metrics.gauges(
                "gq_route_paused",
                "1 if the route is paused, otherwise 0",
                () -> each(routes, route -> route.route().paused() ? 1 : 0));
        metrics.counters(
                "gq_route_copies",
                "Records that a route has written to its targets, as confirmed to this broker",
                () -> each(routes, route -> route.counters().copied().sumThenReset()));
        metrics.counters(
                "gq_route_dead_letters",
                "Records that a route has written to its dead-letter topic, as confirmed to this broker",
                () -> each(routes, route -> route.counters().deadLetters().sumThenReset()));
        metrics.counters(
                "gq_route_unparsable_records",
                "Records whose value was not valid JSON although a condition of the route needed it",
                () -> each(routes, route -> route.counters().unparsable().sumThenReset()));
    }

    private static List<Labelled> each(LedRoutes routes, ToLongFunction<LedRoutes.Report> value) {
        return routes.reports().stream()
                .map(route -> new Labelled(Map.of("route", route.route().name()), (double) value.applyAsLong(route)))
                .toList();
    }
}
