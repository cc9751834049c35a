package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.definitions.ClusterAccess;
import io.gq.core.definitions.ExchangeAccess;
import io.gq.core.definitions.QueueEntry;
import io.gq.core.definitions.RouteEntry;
import io.gq.core.definitions.ScheduleEntry;
import io.gq.core.definitions.TopicEntry;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.RouteService;
import io.gq.core.service.Services;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives the export and the planner of definitions this broker's services, as the caller of a request. */
record ServiceAccess(Cluster cluster, ScheduleDefinitions named, Principal principal) implements ClusterAccess {

    /** Each call takes its own turn on a worker, so that a large document does not keep other requests from running. */
    private <T> CompletableFuture<T> call(Function<Services, CompletableFuture<T>> call) {
        return cluster.onWorker(completedFuture(cluster.local())
                .thenComposeAsync(call, cluster.backend().workers()));
    }

    private <T> CompletableFuture<T> read(Supplier<T> read) {
        return CompletableFuture.supplyAsync(read, cluster.backend().workers());
    }

    private SecurityAdminService security() {
        return cluster.backend().security().admin();
    }

    @Override
    public CompletableFuture<Caller> caller() {
        return read(() ->
                new Caller(principal.toString(), security().status(principal).mode()));
    }

    @Override
    public CompletableFuture<List<UserDescription>> users() {
        return read(() -> security().users(principal));
    }

    @Override
    public CompletableFuture<List<Topic>> topics() {
        return read(() -> cluster.local().topics().list(principal).stream()
                .map(ServiceAccess::topic)
                .toList());
    }

    private static Topic topic(TopicDescription topic) {
        // A partition has one more replica while one of them moves.
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new Topic(topic.name(), topic.partitions().size(), replicas, topic.config(), topic.loading());
    }

    @Override
    public CompletableFuture<List<QueueEntry>> queues() {
        return read(() -> cluster.local().queues().list(principal).stream()
                .map(queue -> QueueEntry.existing(queue.name(), queue.topic(), queue.policy()))
                .toList());
    }

    @Override
    public CompletableFuture<List<RouteEntry>> routes() {
        return call(services -> services.routes().list(principal))
                .thenApply(all -> all.stream()
                        .map(RouteService.Status::route)
                        .map(route ->
                                new RouteEntry(route.name(), route.source(), route.definition(), false, route.paused()))
                        .toList());
    }

    @Override
    public CompletableFuture<List<ScheduleEntry>> schedules(String topic) {
        return named.list(principal, topic);
    }

    @Override
    public CompletableFuture<Boolean> mayHaveUnnamedSchedules(String topic) {
        return named.mayHaveUnnamed(principal, topic);
    }

    @Override
    public Instant now() {
        return cluster.backend().clock().instant();
    }

    @Override
    public CompletableFuture<List<Acl>> acls() {
        return read(() -> security().acls(principal, AclFilter.ANY));
    }

    @Override
    public CompletableFuture<Topic> previewTopic(TopicEntry topic) {
        return read(() -> topic(cluster.local().topics().preview(principal, newTopic(topic))));
    }

    /** The service reaches the conditions only if the route's topics exist. */
    @Override
    public CompletableFuture<?> checkRoute(RouteEntry route) {
        return call(services -> services.routes().create(principal, newRoute(route), true))
                .exceptionallyCompose(failure -> {
                    Failures.tolerate(failure, ErrorCode.ROUTE_EXISTS);
                    return call(services -> services.routes().alter(principal, route.name(), route.definition(), true));
                })
                .handle((checked, failure) -> {
                    if (failure != null && !dependsOnEarlierChanges(failure)) {
                        throw Failures.cause(failure);
                    }
                    return route;
                });
    }

    /** The planner has checked the topics and cycles against the state that the earlier changes leave. */
    private static boolean dependsOnEarlierChanges(Throwable failure) {
        ErrorCode code = Failures.cause(failure).code();
        return code == ErrorCode.UNKNOWN_TOPIC
                || code == ErrorCode.INVALID_CONFIG
                || (code == ErrorCode.INVALID_ROUTE
                        && String.valueOf(Failures.cause(failure).getMessage()).contains("in a cycle"));
    }

    @Override
    public CompletableFuture<?> createTopic(TopicEntry topic) {
        return call(services -> services.topics().create(principal, newTopic(topic), Cluster.COMMIT_TIMEOUT));
    }

    private static TopicService.NewTopic newTopic(TopicEntry topic) {
        return new TopicService.NewTopic(topic.name(), topic.partitions(), topic.replicas(), topic.config());
    }

    @Override
    public CompletableFuture<?> alterTopic(String name, Map<String, String> set, List<String> unset) {
        return call(services -> services.topics().alter(principal, name, set, unset));
    }

    @Override
    public CompletableFuture<?> addPartitions(String name, int partitions) {
        return call(services -> services.topics().addPartitions(principal, name, partitions, Cluster.COMMIT_TIMEOUT));
    }

    @Override
    public CompletableFuture<?> deleteTopic(String name) {
        return call(services -> services.topics().delete(principal, name, Duration.ZERO));
    }

    @Override
    public CompletableFuture<?> createQueue(QueueEntry queue) {
        var wanted = new QueueService.NewQueue(queue.name(), queue.topic(), queue.fromBeginning(), queue.policy());
        return call(services -> services.queues().create(principal, wanted));
    }

    @Override
    public CompletableFuture<?> alterQueue(QueueEntry queue) {
        return call(services -> services.queues()
                .alter(
                        principal,
                        queue.name(),
                        policy -> queue.policy()
                                .withOrder(policy.byKey(), queue.policy().priorities())
                                .withJobs(policy.jobs())
                                .withDeadLetterTopic(policy.deadLetterTopic())
                                .withPaused(policy.paused())));
    }

    @Override
    public CompletableFuture<?> pauseQueue(String name, boolean paused) {
        return call(services -> services.queues().alter(principal, name, policy -> policy.withPaused(paused)));
    }

    @Override
    public CompletableFuture<?> deleteQueue(String name) {
        return call(services -> services.queues().delete(principal, name));
    }

    @Override
    public CompletableFuture<?> createRoute(RouteEntry route) {
        return call(services -> services.routes().create(principal, newRoute(route), false));
    }

    private static RouteService.NewRoute newRoute(RouteEntry route) {
        return new RouteService.NewRoute(route.name(), route.source(), route.definition(), route.fromBeginning());
    }

    @Override
    public CompletableFuture<?> alterRoute(RouteEntry route) {
        return call(services -> services.routes().alter(principal, route.name(), route.definition(), false));
    }

    @Override
    public CompletableFuture<?> pauseRoute(String name, boolean paused) {
        return call(services -> services.routes().setPaused(principal, name, paused));
    }

    @Override
    public CompletableFuture<?> deleteRoute(String name) {
        return call(services -> services.routes().delete(principal, name));
    }

    @Override
    public CompletableFuture<?> putSchedule(ScheduleEntry schedule) {
        return named.put(principal, schedule);
    }

    @Override
    public CompletableFuture<?> pauseSchedule(String topic, String name, boolean paused) {
        return named.pause(principal, topic, name, paused);
    }

    @Override
    public CompletableFuture<?> deleteSchedule(String topic, String name) {
        return named.delete(principal, topic, name);
    }

    @Override
    public CompletableFuture<?> createAcls(List<Acl> acls) {
        return call(services -> security().createAcls(principal, acls));
    }

    @Override
    public CompletableFuture<?> deleteAcls(List<Acl> acls) {
        return call(services -> security()
                .deleteAcls(principal, acls.stream().map(AclFilter::of).toList()));
    }

    @Override
    public ExchangeAccess exchanges() {
        return new ExchangeAccess() {
            @Override
            public CompletableFuture<List<Exchange>> list() {
                return read(() -> cluster.backend().exchanges().list(principal));
            }

            @Override
            public CompletableFuture<List<Binding>> bindings() {
                return read(() -> cluster.backend().exchanges().bindings(principal, false, null, Integer.MAX_VALUE));
            }

            @Override
            public CompletableFuture<?> create(Exchange exchange) {
                return call(services -> cluster.backend().exchanges().create(principal, exchange));
            }

            @Override
            public CompletableFuture<?> delete(String name) {
                return call(services -> cluster.backend().exchanges().delete(principal, name));
            }

            @Override
            public CompletableFuture<?> bind(Binding binding) {
                return call(services -> cluster.backend().exchanges().bind(principal, binding));
            }

            @Override
            public CompletableFuture<?> unbind(Binding binding) {
                return call(services -> cluster.backend().exchanges().unbind(principal, binding));
            }
        };
    }
}
