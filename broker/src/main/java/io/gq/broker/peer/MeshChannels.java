package io.gq.broker.peer;

import io.gq.proto.v1.Endpoint;
import io.grpc.ManagedChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The mesh's own connections. */
public final class MeshChannels implements AutoCloseable {

    private final Connector connector;
    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();

    public MeshChannels(Connector connector) {
        this.connector = connector;
    }

    /** A channel that tries to connect anew at once, however often it failed before. */
    ManagedChannel channel(Endpoint endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(endpoint, connector::connect);
        channel.resetConnectBackoff();
        return channel;
    }

    /** Keeps the channel no longer: the next one has a connection of its own, and the caller shuts this one down. */
    void letGo(ManagedChannel channel) {
        channels.values().remove(channel);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
        connector.close();
    }
}
