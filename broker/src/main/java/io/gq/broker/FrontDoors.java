package io.gq.broker;

import io.gq.broker.admin.DiagnosticsEndpoint;
import io.gq.broker.amqp.NodeAmqp;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.grpc.BrokerEndpoint;
import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.grpc.FrontDoorMetrics;
import io.gq.broker.grpc.GrpcFrontDoor;
import io.gq.broker.grpc.LoginEndpoint;
import io.gq.broker.grpc.QuotaInterceptor;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.peer.ForwardingEndpoint;
import io.gq.broker.peer.PeerEndpoint;
import io.gq.broker.security.Logins;
import io.gq.console.HttpListener;
import io.gq.console.MonitoringPages;
import io.gq.core.activity.ClientConnections;
import io.gq.core.security.Authorizer;
import io.gq.core.service.Address;
import io.gq.core.service.FrontDoor;
import io.gq.core.service.HealthView;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.TransactionPeerGrpc;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The ways into a node. HTTP is open before the Raft groups and until after them, so that probes are answered all the time. Thread-safe.
 */
final class FrontDoors {

    private final BrokerRuntime runtime;
    private final List<FrontDoor> open = new CopyOnWriteArrayList<>();
    private volatile @Nullable HttpListener http;
    private volatile @Nullable NodeApi api;

    FrontDoors(BrokerRuntime runtime) {
        this.runtime = runtime;
    }

    /** Opens the HTTP port, if it is configured. */
    void startHttp(HealthView health) throws IOException {
        BrokerConfig config = runtime.config();
        if (!config.http().enabled()) {
            return;
        }
        Listener listener = config.listener(Listener.HTTP);
        try {
            http = HttpListener.start(
                    NodeApi.settings(config, runtime.certificates()),
                    new MonitoringPages(
                            runtime.threads().calls(),
                            health,
                            config.http().metricsEnabled()
                                    ? Map.of(config.http().metricsPath(), runtime.metrics()::scrape)
                                    : Map.of()),
                    runtime.metrics().frontDoor()::connectionRefused);
        } catch (IOException e) {
            throw GrpcFrontDoor.bindFailure(listener, e);
        }
    }

    /** Serves the REST API on the HTTP port, if that is open. */
    void serveApi(NodeApi node) {
        api = node;
        Optional.ofNullable(http).ifPresent(node::serveOn);
    }

    /** Opens gRPC, which serves clients, operators and the other brokers. */
    void openGrpc(
            Logins logins,
            ClientConnections connections,
            NodeServices node,
            PeerEndpoint peers,
            ForwardingEndpoint forwarding) {
        NodeThreads threads = runtime.threads();
        Authorizer authorizer = node.real().security().authorizer();
        BrokerEndpoint clients = records(node.real(), runtime.metrics().frontDoor());
        List<BindableService> real = new ArrayList<>(node.real().endpoints());
        real.addAll(node.otherEndpoints());
        real.addAll(List.of(
                new LoginEndpoint(logins, runtime.scheduler()),
                new DiagnosticsEndpoint(node.maintenance().inspection(), node.activity()),
                forwarding,
                peers));
        List<BindableService> dry = new ArrayList<>(node.dryRun().endpoints());
        dry.add(records(node.dryRun(), FrontDoorMetrics.NONE));
        List<BindableService> endpoints = new DryRunMethods(dry).serveWith(real);
        open(new GrpcFrontDoor(
                runtime.nanoClock(),
                runtime.live(),
                runtime.network()::grpcServer,
                threads.serving(),
                logins,
                connections,
                authorizer,
                new QuotaInterceptor(
                        node.quotas().rates(),
                        runtime.scheduler(),
                        runtime.metrics().frontDoor()),
                runtime.metrics().frontDoor(),
                clients,
                endpoints,
                Map.of(
                        PeerEndpoint.COPY_SNAPSHOT,
                        threads.calls(),
                        PeerEndpoint.MESH,
                        threads.mesh(),
                        // These do not wait, so a hand-off to another thread would be most of their cost.
                        BrokerEndpoint.FETCH,
                        threads.rounds(),
                        BrokerEndpoint.FETCH_STREAM,
                        threads.rounds(),
                        BrokerEndpoint.PRODUCE,
                        threads.rounds(),
                        NodeAmqp.LINK,
                        threads.rounds(),
                        QueuesGrpc.getSaveStepsMethod().getFullMethodName(),
                        threads.rounds(),
                        TransactionPeerGrpc.getEnlistMethod().getFullMethodName(),
                        threads.rounds(),
                        TransactionPeerGrpc.getWriteMarkerMethod().getFullMethodName(),
                        threads.rounds())));
    }

    private BrokerEndpoint records(OfferedServices offered, FrontDoorMetrics metrics) {
        return new BrokerEndpoint(
                runtime.nanoClock(),
                runtime.scheduler(),
                runtime.config().produce(),
                () -> runtime.live().current().fetch(),
                offered.services(),
                metrics);
    }

    void open(FrontDoor door) {
        door.start();
        open.add(door);
    }

    void serving(boolean serving) {
        open.forEach(door -> door.serving(serving));
    }

    /** Clients that wait are answered, and those that come are sent away. */
    void drain() {
        Optional.ofNullable(http).ifPresent(HttpListener::drain);
        open.forEach(FrontDoor::drain);
    }

    /** Closes the doors for clients, the last one first, all of them within the time. */
    void stop(Duration timeout) throws InterruptedException {
        long begin = runtime.nanoClock().getAsLong();
        List<FrontDoor> doors = new ArrayList<>(open);
        for (int i = doors.size() - 1; i >= 0; i--) {
            doors.get(i).stop(timeout.minusNanos(runtime.nanoClock().getAsLong() - begin));
        }
    }

    void stopHttp() {
        HttpListener present = http;
        if (present != null) {
            present.stop();
        }
        Optional.ofNullable(api).ifPresent(NodeApi::close);
    }

    /** Where clients are told to connect, by the listener's name. */
    Map<String, Address> advertised() {
        Map<String, Address> addresses = new HashMap<>();
        open.forEach(door -> addresses.putAll(door.advertised()));
        return addresses;
    }

    /** Empty if HTTP is not open. */
    OptionalInt httpPort() {
        HttpListener present = http;
        return present == null ? OptionalInt.empty() : OptionalInt.of(present.port());
    }
}
