package io.gq.client.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.client.GqException;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.client.internal.NamedObject;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.AlterRouteRequest;
import io.gq.proto.v1.CreateRouteRequest;
import io.gq.proto.v1.DeleteRouteRequest;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.PreviewRouteRequest;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.RouteRule;
import io.gq.proto.v1.RouteSpec;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.SetRoutePausedRequest;
import java.time.Instant;
import java.util.List;

/**
 * Manages content routes, which copy a topic's records to other topics exactly once; obtained from {@link Admin#routes()}. This class is
 * thread-safe, and its calls block.
 *
 * <p>Changes fail with UNSUPPORTED_VERSION below feature level 3, and with INVALID_ROUTE for a malformed condition or a cycle. After a
 * TIMEOUT a change may have been recorded, and then takes effect in each source partition as soon as that has a leader.
 */
public final class Routes {
    private final Admin admin;

    Routes(Admin admin) {
        this.admin = admin;
    }

    /**
     * Creates a route, and its dead-letter topic if that is missing. Every record that is appended after this call returns is routed.
     *
     * @throws GqException ROUTE_EXISTS, or UNKNOWN_TOPIC if the source or a target is missing
     */
    public RouteDescription create(NewRoute route) {
        try {
            return description(
                    admin.call(RoutesGrpc.getCreateMethod(), creation(route).build())
                            .value());
        } catch (CallFailed e) {
            if (e.uncertain() && e.reason().code() == ErrorCode.ROUTE_EXISTS) {
                RouteDescription present = describe(route.name()).route();
                RouteRules rules = route.rules().deadLetterTopic().isEmpty()
                        ? present.rules().deadLettersTo("")
                        : present.rules();
                if (new NewRoute(present.name(), present.source(), rules, present.fromBeginning()).equals(route)) {
                    // An earlier attempt created it. Changing nothing waits until every partition has started it.
                    return alter(route.name(), route.rules());
                }
            }
            throw e.reason();
        }
    }

    /** Returns what {@link #create} would, without changing anything. */
    public RouteDescription validate(NewRoute route) {
        return description(admin.plain(
                RoutesGrpc.getCreateMethod(),
                creation(route).setValidateOnly(true).build()));
    }

    /** Replaces the rules for the records that are appended after this call returns. Earlier records keep their rules. Safe to retry. */
    public RouteDescription alter(String name, RouteRules rules) {
        return alter(name, rules, false);
    }

    /** Returns what {@link #alter} would, without changing anything. */
    public RouteDescription validateAlter(String name, RouteRules rules) {
        return alter(name, rules, true);
    }

    /** Stops copying, and waits for the records in flight. The source retains what has not been routed. Safe to retry. */
    public RouteDescription pause(String name) {
        return setPaused(name, true);
    }

    /** Continues where the route was paused. Safe to retry. */
    public RouteDescription resume(String name) {
        return setPaused(name, false);
    }

    /** Deletes a route. Records that it has not copied yet are not copied. Its topics are kept. */
    public void delete(String name) {
        try {
            admin.call(
                    admin.bound(RoutesGrpc.getDeleteMethod(), NamedObject.route(name)),
                    DeleteRouteRequest.newBuilder().setName(name).build());
        } catch (CallFailed e) {
            if (!e.deletedEarlier(ErrorCode.UNKNOWN_ROUTE)) {
                throw e.reason();
            }
        }
    }

    /** Returns the routes that the caller may describe, sorted by name. */
    public List<RouteStatus> list() {
        return list("");
    }

    /** @throws GqException UNKNOWN_ROUTE */
    public RouteStatus describe(String name) {
        if (name.isEmpty()) {
            throw new GqException(ErrorCode.UNKNOWN_ROUTE, "route: '' (expected: a route name)");
        }
        return list(name).get(0);
    }

    /**
     * Evaluates rules on the most recent committed records of a topic, and returns them oldest first. Changes nothing.
     *
     * @param recordsMax 1 to 1,000
     */
    public List<RouteSample> preview(String source, RouteRules rules, int recordsMax) {
        PreviewRouteRequest request = PreviewRouteRequest.newBuilder()
                .setSpec(spec(source, rules))
                .setRecordsMax(recordsMax)
                .build();
        return admin.plain(RoutesGrpc.getPreviewMethod(), request).getRecordsList().stream()
                .map(sample -> new RouteSample(
                        sample.getPartition(),
                        sample.getOffset(),
                        Instant.ofEpochMilli(sample.getTimestampMs()),
                        sample.hasKey() ? sample.getKey() : null,
                        sample.hasValue() ? sample.getValue() : null,
                        sample.getTargetsList(),
                        sample.getUnparsable(),
                        sample.getRejection(),
                        sample.getMismatchesList()))
                .toList();
    }

    /** Returns a sentence for each likely mistake in valid rules, such as a wildcard. Brokers before 0.4.0 report none. */
    public List<String> warnings(RouteRules rules) {
        try {
            return admin.plain(RoutesGrpc.getCheckMethod(), spec("", rules)).getWarningsList();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return List.of();
        }
    }

    /**
     * Recreates a route of a backup, which then continues from its restored cursors. All its topics must still be loading. Safe to retry.
     *
     * @param stored the serialized {@code gq.v1.RouteRecord} from the backup
     */
    public RouteDescription restore(byte[] stored) {
        try {
            return description(admin.plain(RoutesGrpc.getRestoreMethod(), RouteRecord.parseFrom(stored)));
        } catch (InvalidProtocolBufferException e) {
            throw new GqException(ErrorCode.INVALID_REQUEST, "The stored route cannot be parsed: " + e.getMessage(), e);
        }
    }

    private RouteDescription alter(String name, RouteRules rules, boolean validateOnly) {
        return description(admin.plain(
                admin.bound(RoutesGrpc.getAlterMethod(), NamedObject.route(name)),
                AlterRouteRequest.newBuilder()
                        .setName(name)
                        .setSpec(spec("", rules))
                        .setValidateOnly(validateOnly)
                        .build()));
    }

    private RouteDescription setPaused(String name, boolean paused) {
        return description(admin.plain(
                admin.bound(RoutesGrpc.getSetPausedMethod(), NamedObject.route(name)),
                SetRoutePausedRequest.newBuilder()
                        .setName(name)
                        .setPaused(paused)
                        .build()));
    }

    private List<RouteStatus> list(String name) {
        return admin
                .plain(
                        RoutesGrpc.getListMethod(),
                        ListRoutesRequest.newBuilder().setName(name).build())
                .getRoutesList()
                .stream()
                .map(report -> new RouteStatus(
                        description(report.getRoute()),
                        report.getState(),
                        report.getSourcePartitions(),
                        report.getPartitionsList().stream()
                                .map(p -> new RouteStatus.Partition(
                                        p.getPartition(), p.getOffset(), p.getEndOffset(), p.getError()))
                                .toList()))
                .toList();
    }

    private static CreateRouteRequest.Builder creation(NewRoute route) {
        return CreateRouteRequest.newBuilder()
                .setName(route.name())
                .setSpec(spec(route.source(), route.rules()))
                .setFromStart(route.fromBeginning());
    }

    private static RouteSpec spec(String source, RouteRules rules) {
        RouteSpec.Builder spec = RouteSpec.newBuilder()
                .setSource(source)
                .setAllMatches(rules.everyMatch())
                .setDefaultTarget(rules.defaultTarget())
                .setDeadLetterTopic(rules.deadLetterTopic());
        rules.rules()
                .forEach(rule -> spec.addRules(
                        RouteRule.newBuilder().setCondition(rule.condition()).setTarget(rule.target())));
        return spec.build();
    }

    private static RouteDescription description(RouteRecord route) {
        RouteSpec spec = route.getSpec();
        RouteRules rules = new RouteRules(
                spec.getRulesList().stream()
                        .map(rule -> new RouteRules.Rule(rule.getCondition(), rule.getTarget()))
                        .toList(),
                spec.getAllMatches(),
                spec.getDefaultTarget(),
                spec.getDeadLetterTopic());
        return new RouteDescription(
                route.getName(), spec.getSource(), rules, route.getFromStart(), route.getRevision(), route.getPaused());
    }
}
