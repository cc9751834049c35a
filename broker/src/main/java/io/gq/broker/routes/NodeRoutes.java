package io.gq.broker.routes;

import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.RoutePeerClient;
import io.gq.broker.routes.rules.RuleSet;
import io.gq.broker.service.DryRunService;
import io.gq.core.service.RouteService;
import io.gq.core.service.TopicService;
import io.gq.partition.leader.route.RouteMemory;
import io.gq.partition.leader.route.RoutePump;
import io.gq.proto.v1.RoutesGrpc;

/** Assembles a node's content routing. */
public final class NodeRoutes {
    private static final long ROUTED_BYTES_MAX = 32 << 20;

    private NodeRoutes() {}

    /** Starts to run routes. */
    public static Wired<RouteService> wire(
            FeatureContext node, TopicService authorizedTopics, TopicService dryRunTopics) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        RouteCluster cluster = new RouteCluster(
                runtime.node(),
                state.images(),
                state.leaders(),
                state.hosted(),
                node.router(),
                state.member(),
                state::heardLately,
                node.proposals()::configInForce,
                new RoutePeerClient(node.clients().separate()),
                runtime.scheduler(),
                node.requestTimeout());
        RouteForwarder forwarder = new RouteForwarder(cluster, node.room(), state.tenants());
        RouteSampler sampler = new RouteSampler(cluster, runtime.threads().letterScans());
        LedRoutes led = new LedRoutes(
                cluster,
                new RoutePump.Environment(
                        runtime.threads().routes(),
                        runtime.scheduler(),
                        new RouteMemory(ROUTED_BYTES_MAX),
                        state.pauseGate(),
                        forwarder,
                        RuleSet::new),
                state.led());
        RouteMeters.register(runtime.metrics(), led);
        state.flows().add(() -> RouteFlows.read(state.images().image(), led.reports()));
        AuthorizedRoutes service = service(node, cluster, authorizedTopics, sampler);
        return Wired.of(
                service,
                new RoutesEndpoint(service),
                DryRunMethods.of(
                        new RoutesEndpoint(DryRunService.of(
                                RouteService.class,
                                service(node.dryRun(), cluster, dryRunTopics, sampler),
                                "create",
                                "alter",
                                "setPaused",
                                "delete")),
                        RoutesGrpc.getCreateMethod(),
                        RoutesGrpc.getAlterMethod(),
                        RoutesGrpc.getSetPausedMethod(),
                        RoutesGrpc.getDeleteMethod()),
                new RoutePeerEndpoint(cluster.images(), forwarder, led, sampler));
    }

    private static AuthorizedRoutes service(
            FeatureContext node, RouteCluster cluster, TopicService authorizedTopics, RouteSampler sampler) {
        return new AuthorizedRoutes(
                node.permissions().authorizer(),
                node.runtime().audit(),
                cluster.images()::current,
                new ClusterRouteService(cluster, node.proposals(), node.changes(), authorizedTopics, sampler));
    }
}
