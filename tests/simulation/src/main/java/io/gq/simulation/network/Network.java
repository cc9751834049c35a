package io.gq.simulation.network;

import io.gq.simulation.world.World;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The hosts of a run. */
public final class Network {

    private final World world;
    private final Map<String, Host> hosts = new LinkedHashMap<>();

    public Network(World world) {
        this.world = world;
    }

    /** Adds the host if it is new. */
    public Host host(String address) {
        return hosts.computeIfAbsent(address, unused -> new Host(this, address));
    }

    public Collection<Host> hosts() {
        return Collections.unmodifiableCollection(hosts.values());
    }

    World world() {
        return world;
    }
}
