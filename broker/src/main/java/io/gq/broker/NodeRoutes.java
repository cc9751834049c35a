package io.gq.broker;

import io.gq.broker.metrics.RouteMeters;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.RoutePeerClient;
import io.gq.broker.routes.AuthorizedRoutes;
import io.gq.broker.routes.ClusterRouteService;
import io.gq.broker.routes.LedRoutes;
import io.gq.broker.routes.RouteCluster;
import io.gq.broker.routes.RouteForwarder;
import io.gq.broker.routes.RoutePeerEndpoint;
import io.gq.broker.routes.RouteSampler;
import io.gq.broker.routes.rules.RuleSet;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.ControllerProposals;
import io.gq.core.security.Authorizer;
import io.gq.core.service.RouteService;
import io.gq.core.service.TopicService;
import io.gq.partition.route.leader.RouteMemory;
import io.gq.partition.route.leader.RoutePump;

/** Assembles a node's content routing. */
final class NodeRoutes {
    private static final long ROUTED_BYTES_MAX = 32 << 20;

    private final BrokerRuntime runtime;
    private final ControllerProposals proposals;
    private final RouteCluster cluster;
    private final RouteForwarder forwarder;
    private final RouteSampler sampler;
    private final LedRoutes led;

    /** Starts to run routes. */
    NodeRoutes(
            BrokerRuntime runtime,
            NodeState state,
            Router router,
            PeerClients clients,
            ControllerProposals proposals,
            DiskRoom room,
            TenantStorage tenants) {
        this.runtime = runtime;
        this.proposals = proposals;
        cluster = new RouteCluster(
                runtime.node(),
                state.images(),
                state.leaders(),
                state.hosted(),
                router,
                state.member(),
                state::heardLately,
                proposals::configInForce,
                new RoutePeerClient(clients.separate()),
                runtime.scheduler(),
                runtime.config().cluster().requestTimeout());
        forwarder = new RouteForwarder(cluster, room, tenants);
        sampler = new RouteSampler(cluster, runtime.threads().letterScans());
        led = new LedRoutes(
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
    }

    /** Each call passes the authorizer. */
    RouteService service(Authorizer authorizer, MetadataChanges changes, TopicService authorizedTopics) {
        return new AuthorizedRoutes(
                authorizer,
                runtime.audit(),
                cluster.images()::current,
                new ClusterRouteService(cluster, proposals, changes, authorizedTopics, sampler));
    }

    RoutePeerEndpoint endpoint() {
        return new RoutePeerEndpoint(cluster.images(), forwarder, led, sampler);
    }
}
