package io.gq.simulation.network;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A gRPC channel to one simulated listener. It connects again for the first call after its connection broke. */
final class SimulatedChannel extends ManagedChannel {

    private final Caller caller;
    private final Host target;
    private final int port;
    private final List<Connection> connections = new ArrayList<>();
    private @Nullable Connection current;
    private boolean shutdown;

    SimulatedChannel(Caller caller, Host target, int port) {
        this.caller = caller;
        this.target = target;
        this.port = port;
        caller.process().onExit(this::shutdownNow);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (current == null || (current.brokenForClient() && !shutdown)) {
            connections.removeIf(Connection::brokenForClient);
            current = new Connection(caller, target, port);
            connections.add(current);
        }
        if (shutdown || !caller.process().alive()) {
            current.closeByClient();
        }
        return new OutgoingCall<>(current, method, options.getDeadline());
    }

    @Override
    public void enterIdle() {
        current = null;
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return shutdown ? ConnectivityState.SHUTDOWN : ConnectivityState.READY;
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        shutdown = true;
        connections.forEach(Connection::closeByClient);
        connections.clear();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return shutdown;
    }

    @Override
    public String authority() {
        return target.address() + ":" + port;
    }
}
