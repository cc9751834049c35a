package io.gq.simulation.network;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A machine on the network. */
public final class Host {

    private final Network network;
    private final String address;
    private final Map<String, Link> links = new LinkedHashMap<>();
    private final Map<Integer, SimulatedServer> servers = new HashMap<>();
    private boolean powered = true;

    @Nullable
    ServiceDoor door;

    Host(Network network, String address) {
        this.network = network;
        this.address = address;
    }

    /** An IPv4 literal. */
    public String address() {
        return address;
    }

    public Link linkTo(Host other) {
        return links.computeIfAbsent(other.address, unused -> new Link(network.world(), this, other));
    }

    public boolean powered() {
        return powered;
    }

    /** Without power the host is silent: its peers notice that connections are gone only when it is back. */
    public void powered(boolean on) {
        powered = on;
        network.hosts().forEach(host -> host.links.values().forEach(Link::retransmit));
    }

    /** Breaks the gRPC connections that another host has opened to this one. */
    public void resetConnectionsFrom(Host client) {
        servers.values().forEach(server -> server.resetConnectionsFrom(client));
    }

    Network network() {
        return network;
    }

    /** By port. */
    Map<Integer, SimulatedServer> servers() {
        return servers;
    }
}
