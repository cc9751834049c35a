package io.gq.controller.image;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteId;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.RouteRule;
import io.gq.proto.v1.RouteSpec;
import java.util.TreeSet;

/** Converts routes to and from their protocol messages. Reading throws a {@link BrokerException} for invalid content. */
public final class RouteWire {
    private RouteWire() {}

    public static RouteRecord toRecord(Route route) {
        return RouteRecord.newBuilder()
                .setName(route.name())
                .setRouteId(route.id().toString())
                .setSpec(toSpec(route.source(), route.definition()))
                .setFromStart(route.fromStart())
                .setFirstPartitions(route.firstPartitions())
                .setRevision(route.revision())
                .setPaused(route.paused())
                .addAllFormerDestinations(route.formerDestinations())
                .putAllAddedAt(route.addedAt())
                .build();
    }

    public static Route fromRecord(RouteRecord stored) {
        return new Route(
                id(stored.getRouteId()),
                stored.getName(),
                stored.getSpec().getSource(),
                definition(stored.getSpec()),
                stored.getFromStart(),
                stored.getFirstPartitions(),
                stored.getRevision(),
                stored.getPaused(),
                new TreeSet<>(stored.getFormerDestinationsList()),
                stored.getAddedAtMap());
    }

    public static RouteSpec toSpec(String source, RouteDefinition definition) {
        RouteSpec.Builder spec = RouteSpec.newBuilder()
                .setSource(source)
                .setAllMatches(definition.allMatches())
                .setDefaultTarget(definition.defaultTarget())
                .setDeadLetterTopic(definition.deadLetterTopic());
        definition
                .rules()
                .forEach(rule -> spec.addRules(
                        RouteRule.newBuilder().setCondition(rule.condition()).setTarget(rule.target())));
        return spec.build();
    }

    public static RouteDefinition definition(RouteSpec spec) {
        return new RouteDefinition(
                spec.getRulesList().stream()
                        .map(rule -> new RouteDefinition.Rule(rule.getCondition(), rule.getTarget()))
                        .toList(),
                spec.getAllMatches(),
                spec.getDefaultTarget(),
                spec.getDeadLetterTopic());
    }

    public static RouteId id(String text) {
        try {
            return new RouteId(Wire.uuid("route id", text));
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, e.getMessage(), e);
        }
    }
}
