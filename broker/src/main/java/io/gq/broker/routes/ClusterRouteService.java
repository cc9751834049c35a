package io.gq.broker.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.routes.rules.RuleSet;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.RouteWire;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.CompactionRules;
import io.gq.controller.topic.RouteControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteProgress;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.RouteService;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.ChangeRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Implements {@link RouteService} with the controller and the leaders of the source partitions. Authorizes only the creation of topics. */
final class ClusterRouteService implements RouteService {
    private final RouteCluster cluster;
    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final TopicService topics;
    private final RouteSampler sampler;
    private final RouteSurvey survey;

    /** @param topics checks that the caller may create the dead-letter topic */
    ClusterRouteService(
            RouteCluster cluster,
            ControllerProposals proposals,
            MetadataChanges changes,
            TopicService topics,
            RouteSampler sampler) {
        this.cluster = cluster;
        this.proposals = proposals;
        this.changes = changes;
        this.topics = topics;
        this.sampler = sampler;
        this.survey = new RouteSurvey(cluster);
    }

    @Override
    public CompletableFuture<Route> create(Principal principal, NewRoute wanted, boolean validateOnly) {
        return latestImage().thenCompose(image -> {
            TopicImage source = cluster.router().topic(TopicSpec.named(wanted.source()));
            Route route = new Route(
                    proposals.newRouteId(),
                    wanted.name(),
                    wanted.source(),
                    wanted.definition(),
                    wanted.fromStart(),
                    source.partitions().size(),
                    1,
                    false);
            if (source.loading()) {
                throw new BrokerException(
                        ErrorCode.TOPIC_LOADING,
                        "Topic '" + source.name() + "' is still being loaded, so no route can read it yet.");
            }
            RouteControl.checkNew(image, route);
            return store(
                    principal,
                    image,
                    route,
                    validateOnly,
                    ChangeRoute.newBuilder().setCreate(RouteWire.toRecord(route)));
        });
    }

    @Override
    public CompletableFuture<Route> alter(
            Principal principal, String name, RouteDefinition definition, boolean validateOnly) {
        return latestImage().thenCompose(image -> {
            Route present = expected(principal, image, name);
            Route route = present.revised(
                    definition.orDeadLetterTopic(present.definition().deadLetterTopic()));
            RouteControl.checkTopics(image, route);
            return store(
                    principal,
                    image,
                    route,
                    validateOnly,
                    ChangeRoute.newBuilder().setAlter(RouteWire.toSpec(route.source(), route.definition())));
        });
    }

    private CompletableFuture<Route> store(
            Principal principal, ClusterImage image, Route route, boolean validateOnly, ChangeRoute.Builder change) {
        checkConditions(route.definition());
        String deadLetterTopic = route.definition().deadLetterTopic();
        CompactionRules.checkDeadLetterTopic(image, deadLetterTopic);
        return ensureTopic(principal, image, ClusterLetterTopic.newTopic(deadLetterTopic), validateOnly)
                .thenCompose(exists -> validateOnly
                        ? completedFuture(route)
                        : propose(route, change).thenCompose(newer -> confirmed(newer, route.name())));
    }

    private CompletableFuture<?> ensureTopic(
            Principal principal, ClusterImage image, TopicService.NewTopic topic, boolean validateOnly) {
        if (image.topic(topic.name()).isPresent()) {
            return completedFuture(topic);
        }
        if (validateOnly) {
            return completedFuture(topics.preview(principal, topic));
        }
        return completedFuture(topic)
                .thenCompose(missing -> topics.create(principal, missing, Duration.ZERO))
                .handle((created, failure) -> {
                    if (failure != null
                            && ErrorMapping.toBrokerException(failure).code() != ErrorCode.TOPIC_EXISTS) {
                        throw ErrorMapping.toBrokerException(failure);
                    }
                    return topic;
                });
    }

    @Override
    public CompletableFuture<Route> setPaused(Principal principal, String name, boolean paused) {
        return latestImage()
                .thenCompose(image -> propose(
                        expected(principal, image, name),
                        ChangeRoute.newBuilder().setPaused(paused)))
                .thenCompose(image -> confirmed(image, name));
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        return latestImage()
                .thenApply(image -> expected(principal, image, name))
                .thenCompose(route -> propose(route, ChangeRoute.newBuilder().setDelete(true))
                        .thenCompose(image -> survey.await(image, route, result -> true))
                        .thenAccept(applied -> {}));
    }

    @Override
    public CompletableFuture<Route> restore(Principal principal, Route route) {
        checkConditions(route.definition());
        return latestImage().thenCompose(image -> {
            Optional<Route> restored =
                    image.route(route.name()).filter(present -> present.id().equals(route.id()));
            if (restored.isPresent()) {
                return completedFuture(restored.get());
            }
            // Once a topic is open, it drops the rows of routes that do not exist.
            Stream.concat(Stream.of(route.source()), route.definition().destinations().stream())
                    .forEach(topic -> {
                        if (!cluster.router().topic(TopicSpec.named(topic)).loading()) {
                            throw new BrokerException(
                                    ErrorCode.INVALID_ROUTE,
                                    "Route '" + route.name() + "' cannot be restored, because topic '" + topic
                                            + "' is not being loaded.");
                        }
                    });
            Route kept = route.withoutFormerDestinations(
                    topic -> !image.topic(topic).map(TopicImage::loading).orElse(false));
            if (image.featureLevel() < Feature.NAMED_IDENTITIES.level()) {
                kept = kept.withAddedAt(Map.of()); // older replicas of the controller would not store it
            }
            return propose(kept, ChangeRoute.newBuilder().setCreate(RouteWire.toRecord(kept)))
                    .thenApply(newer -> find(newer, route.name()));
        });
    }

    @Override
    public CompletableFuture<List<Status>> list(Principal principal) {
        ClusterImage image = cluster.images().current();
        return image.routes().isEmpty()
                ? completedFuture(List.of())
                : survey.ask(image, null, 0)
                        .thenApply(result -> image.routes().stream()
                                .map(route -> result.status(image, route))
                                .toList());
    }

    @Override
    public CompletableFuture<Status> describe(Principal principal, String name) {
        ClusterImage image = cluster.images().current();
        Route route = find(image, name);
        return survey.ask(image, route, 0).thenApply(result -> result.status(image, route));
    }

    @Override
    public CompletableFuture<List<Sample>> preview(
            Principal principal, String source, RouteDefinition definition, int recordsMax) {
        checkConditions(definition);
        return latestImage()
                .thenCompose(image -> sampler.preview(source, definition, recordsMax))
                .thenApply(found -> found.getRecordsList().stream()
                        .map(RouteMessages::fromProto)
                        .toList());
    }

    @Override
    public List<String> warnings(RouteDefinition definition) {
        return new RuleSet(definition).warnings();
    }

    /** The caller may just have created a topic through another broker. */
    private CompletableFuture<ClusterImage> latestImage() {
        return cluster.latestImage().get().thenApply(image -> {
            if (image.featureLevel() < Feature.ROUTES.level()) {
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "Routes need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
            }
            return image;
        });
    }

    private CompletableFuture<ClusterImage> propose(Route route, ChangeRoute.Builder change) {
        return changes.propose(proposals.changeRoute(
                cluster.images().ready(),
                change.setName(route.name()).setRouteId(route.id().toString()).build()));
    }

    private CompletableFuture<Route> confirmed(ClusterImage image, String name) {
        Route route = find(image, name);
        Predicate<RouteProgress> applied =
                partition -> partition.revision() >= route.revision() && !(route.paused() && partition.copying());
        return survey.await(image, route, result -> {
                    Status status = result.status(image, route);
                    return status.partitions().stream().filter(applied).count() >= status.sourcePartitions();
                })
                .thenApply(confirmed -> {
                    if (!confirmed) {
                        throw new BrokerException(
                                ErrorCode.TIMEOUT,
                                "The change of route '" + name + "' was recorded, but not every partition of topic '"
                                        + route.source() + "' has confirmed it yet; see gq-admin describe-route.");
                    }
                    return route;
                });
    }

    private static void checkConditions(RouteDefinition definition) {
        RuleSet unused = new RuleSet(definition);
    }

    private static Route expected(Principal principal, ClusterImage image, String name) {
        Route route = find(image, name);
        principal.requireExpected(Identity.Kind.ROUTE.of(name, route.id()));
        return route;
    }

    private static Route find(ClusterImage image, String name) {
        return image.route(name).orElseThrow(() -> Route.unknown(name));
    }
}
