package io.gq.simulation.network;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection with its calls. Each side learns over the link that the other one has closed it. */
final class Connection {

    private final Caller caller;
    private final Host target;
    private final Link up;
    private final Link down;
    private final Set<OutgoingCall<?, ?>> outgoing = new LinkedHashSet<>();
    private final Set<IncomingCall<?, ?>> incoming = new LinkedHashSet<>();
    private @Nullable SimulatedServer server;
    private Attributes attributes = Attributes.EMPTY;
    private boolean brokenForClient;
    private boolean brokenForServer;

    Connection(Caller caller, Host target, int port) {
        this.caller = caller;
        this.target = target;
        this.up = caller.host().linkTo(target);
        this.down = target.linkTo(caller.host());
        up.send(() -> connect(port));
    }

    private void connect(int port) {
        SimulatedServer listening = target.servers().get(port);
        if (listening == null) {
            brokenForServer = true;
            Status refused = Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"));
            toClient(() -> failCalls(refused.withDescription("connection refused")));
            return;
        }
        server = listening;
        listening.connections().add(this);
        listening.process().dispatch(() -> attributes = listening.accept(caller));
    }

    Caller caller() {
        return caller;
    }

    Attributes attributes() {
        return attributes;
    }

    boolean brokenForClient() {
        return brokenForClient;
    }

    Set<OutgoingCall<?, ?>> outgoing() {
        return outgoing;
    }

    Set<IncomingCall<?, ?>> incoming() {
        return incoming;
    }

    void toServer(Consumer<SimulatedServer> delivery) {
        if (!brokenForClient) {
            up.send(() -> atServer(delivery));
        }
    }

    private void atServer(Consumer<SimulatedServer> delivery) {
        SimulatedServer accepted = server;
        if (accepted != null) {
            accepted.process().dispatch(() -> {
                if (!brokenForServer) {
                    delivery.accept(accepted);
                }
            });
        }
    }

    void reply(Runnable delivery) {
        if (!brokenForServer) {
            toClient(delivery);
        }
    }

    private void toClient(Runnable delivery) {
        down.send(() -> caller.process().dispatch(delivery));
    }

    void closeByClient() {
        toServer(unused -> cancelCalls());
        failCalls(Status.UNAVAILABLE.withDescription("channel shut down"));
    }

    void closeByServer() {
        reply(() -> failCalls(Status.UNAVAILABLE.withDescription("connection reset")));
        cancelCalls();
    }

    /** Both sides lose it at once, with whatever is in flight. */
    void reset() {
        failCalls(Status.UNAVAILABLE.withDescription("connection timed out"));
        cancelCalls();
    }

    private void failCalls(Status status) {
        brokenForClient = true;
        List.copyOf(outgoing).forEach(call -> call.end(status, new Metadata()));
    }

    private void cancelCalls() {
        SimulatedServer accepted = server;
        if (accepted != null && !brokenForServer) {
            brokenForServer = true;
            accepted.connections().remove(this);
            accepted.process().execute(() -> {
                List.copyOf(incoming).forEach(IncomingCall::cancelled);
                accepted.terminated(attributes);
            });
        }
    }
}
