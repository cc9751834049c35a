package io.gq.simulation.network;

import io.gq.simulation.world.SimulatedProcess;
import io.grpc.BindableService;
import io.grpc.CompressorRegistry;
import io.grpc.DecompressorRegistry;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Collects what a broker configures on a gRPC server. */
public final class SimulatedServerBuilder extends ServerBuilder<SimulatedServerBuilder> {

    final SimulatedProcess process;
    final Host host;
    final int port;
    final boolean tls;
    final List<ServerServiceDefinition> services = new ArrayList<>();
    final List<ServerInterceptor> interceptors = new ArrayList<>();
    final List<ServerTransportFilter> filters = new ArrayList<>();
    final List<ServerStreamTracer.Factory> tracers = new ArrayList<>();

    @Nullable
    ServerCallExecutorSupplier executors;

    /** @param tls whether connections count as encrypted, and show the caller's certificate */
    public SimulatedServerBuilder(SimulatedProcess process, Host host, int port, boolean tls) {
        this.process = process;
        this.host = host;
        this.port = port;
        this.tls = tls;
    }

    @Override
    public SimulatedServerBuilder addService(ServerServiceDefinition service) {
        services.add(service);
        return this;
    }

    @Override
    public SimulatedServerBuilder addService(BindableService service) {
        services.add(service.bindService());
        return this;
    }

    @Override
    public SimulatedServerBuilder intercept(ServerInterceptor interceptor) {
        interceptors.add(interceptor);
        return this;
    }

    @Override
    public SimulatedServerBuilder addTransportFilter(ServerTransportFilter filter) {
        filters.add(filter);
        return this;
    }

    @Override
    public SimulatedServerBuilder addStreamTracerFactory(ServerStreamTracer.Factory factory) {
        tracers.add(factory);
        return this;
    }

    @Override
    public SimulatedServerBuilder callExecutor(ServerCallExecutorSupplier supplier) {
        executors = supplier;
        return this;
    }

    @Override
    public Server build() {
        return new SimulatedServer(this);
    }

    @Override
    public SimulatedServerBuilder directExecutor() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SimulatedServerBuilder executor(@Nullable Executor executor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SimulatedServerBuilder fallbackHandlerRegistry(@Nullable HandlerRegistry registry) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SimulatedServerBuilder useTransportSecurity(File certChain, File privateKey) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SimulatedServerBuilder decompressorRegistry(@Nullable DecompressorRegistry registry) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SimulatedServerBuilder compressorRegistry(@Nullable CompressorRegistry registry) {
        throw new UnsupportedOperationException();
    }
}
