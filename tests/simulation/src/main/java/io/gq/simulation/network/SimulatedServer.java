package io.gq.simulation.network;

import io.gq.simulation.world.SimulatedProcess;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A gRPC listener that passes calls through the broker's real filters, interceptors and endpoints. */
final class SimulatedServer extends Server {

    private final SimulatedServerBuilder setup;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Set<Connection> connections = new LinkedHashSet<>();
    private boolean shutdown;

    SimulatedServer(SimulatedServerBuilder setup) {
        this.setup = setup;
        for (ServerServiceDefinition service : setup.services) {
            ServerInterceptors.intercept(service, setup.interceptors)
                    .getMethods()
                    .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        }
    }

    SimulatedProcess process() {
        return setup.process;
    }

    Set<Connection> connections() {
        return connections;
    }

    Attributes accept(Caller caller) {
        Attributes.Builder transport = Attributes.newBuilder()
                .set(
                        Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                        new InetSocketAddress(caller.host().address(), 0));
        if (setup.tls) {
            transport.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session(caller.certificate()));
        }
        Attributes attributes = transport.build();
        for (ServerTransportFilter filter : setup.filters) {
            attributes = filter.transportReady(attributes);
        }
        return attributes;
    }

    /** The result of a handshake, of which a broker reads only the peer's certificate. */
    private static SSLSession session(Optional<X509Certificate> certificate) {
        return (SSLSession) Proxy.newProxyInstance(
                SimulatedServer.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> {
                    if (!method.getName().equals("getPeerCertificates")) {
                        throw new UnsupportedOperationException(method.getName());
                    }
                    return new X509Certificate[] {
                        certificate.orElseThrow(() -> new SSLPeerUnverifiedException("peer not authenticated"))
                    };
                });
    }

    void terminated(Attributes attributes) {
        setup.filters.forEach(filter -> filter.transportTerminated(attributes));
    }

    /** Returns null if the call was rejected. */
    @Nullable
    IncomingCall<?, ?> start(Connection connection, String name, Metadata headers, OutgoingCall<?, ?> remote) {
        ServerMethodDefinition<?, ?> method = methods.get(name);
        if (method == null || shutdown) {
            connection.reply(() -> remote.closed(shutdown ? Status.UNAVAILABLE : Status.UNIMPLEMENTED, new Metadata()));
            return null;
        }
        Context context = Context.ROOT;
        for (ServerStreamTracer.Factory tracer : setup.tracers) {
            context = tracer.newServerStreamTracer(name, headers).filterContext(context);
        }
        IncomingCall<?, ?> call = new IncomingCall<>(connection, method, remote, process(), context);
        call.start(Objects.requireNonNull(setup.executors).getExecutor(call, headers), headers);
        return call;
    }

    void resetConnectionsFrom(Host client) {
        List.copyOf(connections).stream()
                .filter(connection -> connection.caller().host().equals(client))
                .forEach(Connection::reset);
    }

    @Override
    public Server start() {
        if (process().alive()) {
            setup.host.servers().put(setup.port, this);
            process().onExit(this::shutdownNow);
        }
        return this;
    }

    @Override
    public int getPort() {
        return setup.port;
    }

    @Override
    public Server shutdown() {
        shutdown = true;
        setup.host.servers().remove(setup.port, this);
        return this;
    }

    @Override
    public Server shutdownNow() {
        shutdown();
        List.copyOf(connections).forEach(Connection::closeByServer);
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown
                && connections.stream()
                        .allMatch(connection -> connection.incoming().isEmpty());
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        if (!isTerminated()) {
            process().pause(Duration.ofNanos(unit.toNanos(timeout)));
        }
        return isTerminated();
    }

    @Override
    public void awaitTermination() {
        throw new UnsupportedOperationException();
    }
}
