package io.gq.broker.admin;

import io.gq.broker.audit.AuditReader;
import io.gq.broker.groups.GroupLag;
import io.gq.broker.grpc.Requests;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.metrics.FlowHistory;
import io.gq.broker.node.NodeState;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.NodeId;
import io.gq.core.activity.AuditFilter;
import io.gq.core.activity.AuditSlice;
import io.gq.core.activity.ConnectionDescription;
import io.gq.core.activity.FlowSample;
import io.gq.core.route.Route;
import io.gq.core.security.AccessDeniedException;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ActivityService;
import io.gq.core.service.Principal;
import io.gq.partition.machine.PartitionStateMachine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@link ActivityService}, and authorizes each call.
 *
 * @param reads may block on the disk
 */
public record BrokerActivity(
        NodeId node,
        Authorizer authorizer,
        NodeState state,
        Supplier<List<GroupLag>> lags,
        AuditReader log,
        Executor reads)
        implements ActivityService {

    @Override
    public List<ConnectionDescription> connections(Principal principal) {
        new OperatorAccess(authorizer).read(principal);
        ClusterImage image = state.images().image();
        return state.connections()
                .describe(
                        node.value(),
                        topic -> topic.id()
                                .map(image::topic)
                                .orElseGet(() -> image.topic(topic.name()))
                                .map(TopicImage::name));
    }

    @Override
    public CompletableFuture<AuditSlice> audit(Principal principal, AuditFilter filter, String position, int limit) {
        new OperatorAccess(authorizer).read(principal);
        if (limit < 1 || limit > AuditSlice.LIMIT_MAX) {
            throw Requests.invalid("limit", limit, "1 to " + AuditSlice.LIMIT_MAX);
        }
        return CompletableFuture.supplyAsync(() -> log.read(filter, position, limit), reads);
    }

    @Override
    public List<FlowSample> flow(Principal principal, FlowSample.Subject subject, String name) {
        ClusterImage image = state.images().ready();
        Resource resource = switch (subject) {
            case TOPIC -> Resource.topic(name);
            case QUEUE, GROUP -> Resource.group(name);
            case ROUTE ->
                Resource.topic(
                        image.route(name).orElseThrow(() -> Route.unknown(name)).source());
        };
        try {
            authorizer.check(principal, Operation.DESCRIBE, resource);
        } catch (AccessDeniedException e) {
            // The caller may not know which topic a route reads.
            throw subject == FlowSample.Subject.ROUTE
                    ? new AccessDeniedException(
                            e.resourceType(),
                            "Principal " + principal + " is not allowed to describe the source of route '" + name
                                    + "'.")
                    : e;
        }
        Optional<?> id = switch (subject) {
            case TOPIC -> image.topic(name).map(TopicImage::id);
            case QUEUE -> image.queue(name).map(placed -> placed.queue().id());
            case GROUP -> Optional.of(name);
            case ROUTE -> image.route(name).map(Route::id);
        };
        return id.map(found -> state.flows().samples(new FlowHistory.Key(subject, found.toString())))
                .orElse(List.of());
    }

    @Override
    public Map<String, Long> groupLags(Principal principal, String topic) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.topic(topic));
        return lags.get().stream()
                .filter(lag -> lag.topic().equals(topic)
                        && authorizer.allows(principal, Operation.DESCRIBE, Resource.group(lag.group())))
                .collect(Collectors.toMap(GroupLag::group, GroupLag::records, Long::sum));
    }

    @Override
    public List<Hold> holds(Principal principal, String topic) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.topic(topic));
        return state.images().ready().topic(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .flatMap(partition -> state.hosted().find(partition.group()).stream())
                .filter(replica -> replica.serving() && replica.leaderTerm() != PartitionStateMachine.NOT_LEADING)
                .flatMap(BrokerActivity::holds)
                .toList();
    }

    private static Stream<Hold> holds(HostedPartition replica) {
        long startOffset = replica.view().logStartOffset();
        long endOffset = replica.view().highWatermark();
        return replica.holds().entrySet().stream()
                .map(hold -> new Hold(
                        hold.getKey(), replica.name().partition(), endOffset - Math.max(startOffset, hold.getValue())))
                .filter(hold -> hold.records() > 0);
    }
}
