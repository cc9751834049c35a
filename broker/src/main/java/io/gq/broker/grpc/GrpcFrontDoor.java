package io.gq.broker.grpc;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.HostPort;
import io.gq.broker.config.Listener;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.config.ServerConfig;
import io.gq.broker.security.Logins;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.activity.ClientConnections;
import io.gq.core.security.Authorizer;
import io.gq.core.service.Address;
import io.gq.core.service.FrontDoor;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC servers of a node, one for each gRPC listener, with the same services. Every call passes the authorizer.
 *
 * <pre>
 *   new --start--> not serving --serving(true)--> serving --stop--> stopped
 * </pre>
 */
public final class GrpcFrontDoor implements FrontDoor {

    private static final Logger log = LoggerFactory.getLogger(GrpcFrontDoor.class);

    private static final Duration STOP_LOOK = Duration.ofMillis(20);

    private final LongSupplier nanoTime;
    private final BrokerConfig config;
    private final LiveConfig live;
    private final Function<Listener, ServerBuilder<?>> transports;
    private final Executor executor;
    private final FrontDoorMetrics metrics;
    private final BrokerEndpoint clients;
    private final List<BindableService> services;
    private final List<String> serviceNames;
    private final Map<String, Executor> apart;
    private final HealthStatusManager health = new HealthStatusManager();
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private final Logins logins;
    private final ClientConnections connections;
    private final CallGate gate;
    private final QuotaInterceptor quotas;
    private final RequestSizes sizes;

    /**
     * @param nanoTime monotonic, nanoseconds
     * @param transports returns a builder with a listener's address, TLS and connection limits
     * @param executor runs calls; they do not block
     * @param clients what producers and consumers call; drained with this door
     * @param others beside it, and beside health and reflection, which are always there
     * @param apart executors of methods that run apart from the others, by full method name
     */
    public GrpcFrontDoor(
            LongSupplier nanoTime,
            LiveConfig live,
            Function<Listener, ServerBuilder<?>> transports,
            Executor executor,
            Logins logins,
            ClientConnections connections,
            Authorizer authorizer,
            QuotaInterceptor quotas,
            FrontDoorMetrics metrics,
            BrokerEndpoint clients,
            List<BindableService> others,
            Map<String, Executor> apart) {
        this.nanoTime = nanoTime;
        this.config = live.current();
        this.live = live;
        this.transports = transports;
        this.executor = executor;
        this.logins = logins;
        this.connections = connections;
        this.quotas = quotas;
        this.gate = new CallGate(authorizer, metrics);
        this.metrics = metrics;
        this.clients = clients;
        this.sizes = new RequestSizes(config.maxMessageSize().toIntExact(), clients.produceBudget(), metrics);
        this.services = Stream.concat(Stream.of(clients), others.stream()).toList();
        this.serviceNames = services.stream()
                .map(service -> service.bindService().getServiceDescriptor().getName())
                .toList();
        this.apart = Map.copyOf(apart);
        serving(false);
    }

    /** The health service answers NOT_SERVING until {@link #serving}. */
    @Override
    public void start() {
        try {
            for (Listener listener : config.grpcListeners()) {
                Server server = server(listener);
                servers.put(listener.name(), server);
                start(listener, server);
                log.info(
                        "listening listener={} address={} protocol={}",
                        listener.name(),
                        listener.bind().withPort(server.getPort()),
                        listener.protocol());
            }
        } catch (BrokerException e) {
            servers.values().forEach(Server::shutdownNow);
            throw e;
        }
    }

    /** With the port the system picked if 0 was configured. */
    @Override
    public Map<String, Address> advertised() {
        Map<String, Address> addresses = new LinkedHashMap<>();
        for (Listener listener : config.grpcListeners()) {
            Server server = servers.get(listener.name());
            HostPort address = listener.advertised();
            int port = server != null && address.port() == 0 ? server.getPort() : address.port();
            addresses.put(listener.name(), new Address(address.host(), port));
        }
        return addresses;
    }

    /** What the health service answers, for the server and for each service. */
    @Override
    public void serving(boolean serving) {
        ServingStatus status = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        serviceNames.forEach(name -> health.setStatus(name, status));
    }

    @Override
    public void drain() {
        clients.drain();
    }

    /** Waits for calls of clients only: streams between brokers end with the connection. */
    @Override
    public void stop(Duration timeout) throws InterruptedException {
        health.enterTerminalState();
        servers.values().forEach(Server::shutdown);
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        while (gate.underWay() > 0 && nanoTime.getAsLong() < deadline && !terminated(STOP_LOOK)) {
            log.debug("waiting for calls to finish underWay={}", gate.underWay());
        }
        int cutOff = gate.underWay();
        for (Server server : servers.values()) {
            server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
        }
        log.info("stopped listening listeners={} callsCutOff={}", servers.keySet(), cutOff);
    }

    /** Waits so long at most for all servers to have ended. */
    private boolean terminated(Duration patience) throws InterruptedException {
        for (Server server : servers.values()) {
            if (!server.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }

    private Server server(Listener listener) {
        ServerConfig limits = config.server();
        CallSlots slots = new CallSlots(limits.callsPerConnectionMax());
        ServerBuilder<?> builder = transports
                .apply(listener)
                .intercept(new MetadataInterceptor(clients.cluster()))
                .intercept(sizes)
                .intercept(quotas)
                .intercept(gate)
                .intercept(slots) // runs first
                .addTransportFilter(slots)
                .addTransportFilter(quotas)
                .addTransportFilter(new ConnectionTracker(
                        listener.name(),
                        limits.connectionsMax(),
                        () -> live.current().produce().connectionBytesMax().bytes(),
                        () -> live.current().fetch().connectionBytesMax().bytes(),
                        logins,
                        connections,
                        metrics))
                .addStreamTracerFactory(sizes)
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance());
        services.forEach(builder::addService);
        builder.callExecutor(new ServerCallExecutorSupplier() {
            @Override
            public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata metadata) {
                return apart.getOrDefault(call.getMethodDescriptor().getFullMethodName(), executor);
            }
        });
        return builder.build();
    }

    private static void start(Listener listener, Server server) {
        try {
            server.start();
        } catch (IOException e) {
            throw bindFailure(listener, e);
        }
    }

    /** What a listener's failure to bind means; also for the other listeners of the node. */
    public static BrokerException bindFailure(Listener listener, IOException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if ((cause instanceof BindException && message.contains("in use"))
                    || message.contains("Address already in use")) {
                return new BrokerException(
                        ErrorCode.ADDRESS_IN_USE,
                        "cannot listen on " + listener.bind() + " (listeners." + listener.name() + ".bind): port "
                                + listener.bind().port() + " is already in use",
                        e);
            }
        }
        return new BrokerException(
                ErrorCode.INVALID_CONFIG,
                "listeners." + listener.name() + ".bind: " + listener.bind()
                        + " (expected: an address of this machine): " + e.getMessage(),
                e);
    }
}
