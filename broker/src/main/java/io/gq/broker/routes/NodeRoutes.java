package io.gq.broker.routes;

import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.RoutePeerClient;
import io.gq.broker.routes.rules.RuleSet;
import io.gq.core.service.RouteService;
import io.gq.core.service.TopicService;
import io.gq.partition.leader.route.RouteMemory;
import io.gq.partition.leader.route.RoutePump;

/** Assembles a node's content routing. */
public final class NodeRoutes {
    private static final long ROUTED_BYTES_MAX = 32 << 20;

    private NodeRoutes() {}

    /** Starts to run routes. */
    public static Wired<RouteService> wire(
            FeatureContext node, TopicService authorizedTopics, TopicService dryRunTopics) {
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        RouteCluster cluster = cluster(node);
        RouteForwarder forwarder = new RouteForwarder(cluster, node.room(), state.tenants());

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
        FeatureContext dryRun = node.dryRun();
        return Wired.of(
                service(node, cluster, authorizedTopics),
                service(dryRun, cluster(dryRun), dryRunTopics),
                RoutesEndpoint::new,
                new RoutePeerEndpoint(cluster.images(), forwarder, led, sampler(node, cluster)));
    }

    private static RouteCluster cluster(FeatureContext node) {
        NodeState state = node.state();
        return new RouteCluster(
                node.runtime().node(),
                state.images(),
                state.leaders(),
                node.hosted(),
                node.router(),
                state.member()::latestImage,
                state::heardLately,
                node.proposals()::configInForce,
                new RoutePeerClient(node.clients().separate()),
                node.runtime().scheduler(),
                node.requestTimeout());
    }

    private static RouteSampler sampler(FeatureContext node, RouteCluster cluster) {
        return new RouteSampler(cluster, node.runtime().threads().letterScans());
    }

    private static RouteService service(FeatureContext node, RouteCluster cluster, TopicService authorizedTopics) {
        return new AuthorizedRoutes(
                node.permissions().authorizer(),
                node.runtime().audit(),
                cluster.images()::current,
                new ClusterRouteService(
                        cluster, node.proposals(), node.changes(), authorizedTopics, sampler(node, cluster)));
    }
}
