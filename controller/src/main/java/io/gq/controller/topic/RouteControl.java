package io.gq.controller.topic;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.RouteWire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.proto.v1.ChangeRoute;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates, alters and deletes routes. Route names are unique in the cluster, routes form no cycle, and a topic that a route writes to
 * cannot be deleted. Deleting a source deletes its routes. Conditions are parsed before a command is proposed, so that replicas of two
 * versions reach the same verdict.
 */
public final class RouteControl {
    public static final int ROUTES_MAX = 1_000;
    public static final int ROUTES_PER_SOURCE_MAX = 32;

    private RouteControl() {}

    /** Every command is harmless when it is repeated. */
    public static Decision decide(ClusterImage image, ChangeRoute command, long timestampMs) {
        return Decision.of(image, () -> switch (command.getChangeCase()) {
            case CREATE -> create(image, RouteWire.fromRecord(command.getCreate()), timestampMs);
            case ALTER -> alter(image, find(image, command), RouteWire.definition(command.getAlter()), timestampMs);
            case PAUSED -> store(image, find(image, command).withPaused(command.getPaused()), timestampMs);
            case DELETE ->
                present(image, command)
                        .map(route -> image.change(timestampMs)
                                .deleteRoute(route.name())
                                .build())
                        .orElse(image);
            case CHANGE_NOT_SET -> throw new BrokerException(ErrorCode.INVALID_REQUEST, "The route command is empty.");
        });
    }

    /** Returns why the topic cannot be deleted, if a route writes to it. */
    static Optional<String> userOf(ClusterImage image, String topic) {
        return image.routes().stream()
                .filter(route -> route.definition().destinations().contains(topic))
                .findFirst()
                .map(route ->
                        "Topic '" + topic + "' cannot be deleted, because route '" + route.name() + "' writes to it.");
    }

    private static ClusterImage create(ClusterImage image, Route route, long timestampMs) {
        if (image.route(route.name())
                .filter(present -> present.id().equals(route.id()))
                .isPresent()) {
            return image;
        }
        checkNew(image, route);
        requireTopic(image, route.definition().deadLetterTopic());
        return store(image, route, timestampMs);
    }

    /**
     * Checks a new route, except that its dead-letter topic may still be missing.
     *
     * @throws BrokerException ROUTE_EXISTS, INVALID_ROUTE or UNKNOWN_TOPIC
     */
    public static void checkNew(ClusterImage image, Route route) {
        List<Route> routes = image.routes();
        for (Route other : routes) {
            if (other.name().equals(route.name()) || other.id().equals(route.id())) {
                throw new BrokerException(ErrorCode.ROUTE_EXISTS, "Route '" + other.name() + "' already exists.");
            }
        }
        if (routes.size() >= ROUTES_MAX) {
            throw invalid("The cluster already has the maximum of " + ROUTES_MAX + " routes.");
        }
        if (routes.stream()
                        .filter(other -> other.source().equals(route.source()))
                        .count()
                >= ROUTES_PER_SOURCE_MAX) {
            throw invalid("Topic '" + route.source() + "' is already the source of " + ROUTES_PER_SOURCE_MAX
                    + " routes, which is the maximum. Add rules to one of them instead.");
        }
        checkTopics(image, route);
    }

    /** Checks that the source and the targets exist, and that the route closes no cycle. */
    public static void checkTopics(ClusterImage image, Route route) {
        requireTopic(image, route.source());
        route.definition().targets().forEach(target -> requireTopic(image, target));
        Map<String, List<String>> edges = new HashMap<>();
        for (Route other : image.routes()) {
            edges.computeIfAbsent(other.source(), source -> new ArrayList<>())
                    .addAll(other.definition().destinations());
        }
        // A breadth-first search from the destinations, which remembers how it reached each topic.
        Map<String, String> reachedFrom = new HashMap<>();
        Deque<String> open = new ArrayDeque<>(route.definition().destinations());
        open.forEach(topic -> reachedFrom.put(topic, route.source()));
        while (!open.isEmpty()) {
            String topic = open.remove();
            if (topic.equals(route.source())) {
                throw invalid("Route '" + route.name() + "' would copy records in a cycle: " + cycle(topic, reachedFrom)
                        + ".");
            }
            for (String next : edges.getOrDefault(topic, List.of())) {
                if (reachedFrom.putIfAbsent(next, topic) == null) {
                    open.add(next);
                }
            }
        }
    }

    private static String cycle(String source, Map<String, String> reachedFrom) {
        Deque<String> path = new ArrayDeque<>(List.of(source));
        do {
            path.addFirst(reachedFrom.get(path.getFirst()));
        } while (!path.getFirst().equals(source));
        return String.join(" -> ", path);
    }

    private static ClusterImage alter(ClusterImage image, Route route, RouteDefinition definition, long timestampMs) {
        if (definition.equals(route.definition())) {
            return image;
        }
        Route revised = route.revised(definition);
        checkTopics(image, revised);
        requireTopic(image, definition.deadLetterTopic());
        boolean notesAdditions = image.featureLevel() >= Feature.NAMED_IDENTITIES.level();
        return store(image, notesAdditions ? revised.addedSince(route) : revised, timestampMs);
    }

    private static ClusterImage store(ClusterImage image, Route route, long timestampMs) {
        return image.route(route.name()).filter(route::equals).isPresent()
                ? image
                : image.change(timestampMs).route(route).build();
    }

    private static Optional<Route> present(ClusterImage image, ChangeRoute command) {
        return image.route(command.getName())
                .filter(route -> route.id().toString().equals(command.getRouteId()));
    }

    private static Route find(ClusterImage image, ChangeRoute command) {
        return present(image, command).orElseThrow(() -> Route.unknown(command.getName()));
    }

    private static void requireTopic(ClusterImage image, String topic) {
        if (image.topic(topic).isEmpty()) {
            throw new BrokerException(
                    ErrorCode.UNKNOWN_TOPIC, "Topic '" + topic + "' does not exist; create it before the route.");
        }
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_ROUTE, message);
    }
}
