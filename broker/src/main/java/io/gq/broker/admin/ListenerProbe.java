package io.gq.broker.admin;

import io.gq.broker.config.HostPort;
import io.gq.broker.config.Listener;
import io.gq.broker.metadata.PeerTable;
import io.gq.core.NodeId;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.UnreachableListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Tests whether this broker can open TCP connections to the listeners that the other brokers advertise. Thread-safe. */
public final class ListenerProbe {

    private static final int TIMEOUT_MS = 2_000;
    private static final List<String> LISTENERS =
            List.of(Listener.GRPC, Listener.RAFT, Listener.RAFT_REPLICATED, Listener.CONTROLLER);

    private final Supplier<Set<NodeId>> others;
    private final PeerTable peers;
    private final Executor executor;
    private CompletableFuture<List<UnreachableListener>> running = CompletableFuture.completedFuture(List.of());

    /** @param executor must be able to block on all connections at the same time */
    public ListenerProbe(Supplier<Set<NodeId>> others, PeerTable peers, Executor executor) {
        this.others = others;
        this.peers = peers;
        this.executor = executor;
    }

    /** Concurrent callers share one round, which bounds the number of threads. */
    synchronized CompletableFuture<List<UnreachableListener>> unreachable() {
        if (running.isDone()) {
            List<CompletableFuture<Optional<UnreachableListener>>> probes = new ArrayList<>();
            for (NodeId node : others.get()) {
                for (String listener : LISTENERS) {
                    peers.endpoint(node, listener)
                            .ifPresent(endpoint -> probes.add(
                                    CompletableFuture.supplyAsync(() -> connect(node, listener, endpoint), executor)));
                }
            }
            running = CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new))
                    .thenApply(done -> probes.stream()
                            .flatMap(probe -> probe.join().stream())
                            .toList());
        }
        return running.copy();
    }

    private static Optional<UnreachableListener> connect(NodeId node, String listener, Endpoint endpoint) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), TIMEOUT_MS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(UnreachableListener.newBuilder()
                    .setNodeId(node.value())
                    .setListener(listener)
                    .setAddress(new HostPort(endpoint.getHost(), endpoint.getPort()).toString())
                    .setCause(e instanceof UnknownHostException ? "Unknown host" : String.valueOf(e.getMessage()))
                    .build());
        }
    }
}
