package io.gq.simulation.sockets;

import io.gq.simulation.network.Host;
import io.gq.simulation.network.Network;
import io.gq.simulation.world.SimulatedProcess;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/** The listeners and open sockets of all hosts of a run. */
public final class Sockets {

    /** Sees the bytes of one connection at the moment at which they are sent. */
    public interface Wiretap {

        Wiretap NONE = new Wiretap() {};

        default void fromClient(byte[] bytes) {}

        default void fromServer(byte[] bytes) {}
    }

    /** The process and the machine that a socket belongs to. */
    record Owner(Sockets all, SimulatedProcess process, Host host) {}

    record Address(String host, int port) {}

    final Network network;
    final IntFunction<Wiretap> wiretaps;
    final Map<Address, SimulatedListener> listeners = new HashMap<>();
    final Set<SimulatedSocket> open = new LinkedHashSet<>();
    private long created;

    /** @param wiretaps makes one for a connection to the port */
    public Sockets(Network network, IntFunction<Wiretap> wiretaps) {
        this.network = network;
        this.wiretaps = wiretaps;
    }

    Owner owner(SimulatedProcess process, Host host) {
        process.onExit(() -> {
            listeners.keySet().removeIf(address -> address.host().equals(host.address()));
            List.copyOf(open).stream().filter(socket -> socket.isOn(host)).forEach(SimulatedSocket::hangUp);
        });
        return new Owner(this, process, host);
    }

    SocketId nextId() {
        return new SocketId(++created);
    }

    /** Both ends lose the connections between the hosts at once, with whatever is in flight. */
    public void reset(Host one, Host other) {
        List.copyOf(open).stream()
                .filter(socket -> socket.joins(one, other) || socket.joins(other, one))
                .forEach(SimulatedSocket::reset);
    }
}
