package io.gq.it.cluster;

import java.util.HashMap;
import java.util.Map;

/** Where a cluster's brokers run, and whether they may change its leaders by themselves. */
public enum Profile {
    /** For tests that need no failover. The brokers run in the test's JVM, on a clock that it can advance, and no partition changes its leader by itself. */
    EMBEDDED,

    /** For tests that kill or restart a broker. The others notice its broken connections, but take no slow broker for a dead one. */
    PROCESSES,

    /** For tests of balancing and failure detection, which keep their defaults. The brokers are processes. */
    SHIPPED;

    private static final Map<String, String> STEADY = Map.of(
            "balance.enabled", "false",
            "mesh.silence", "1m",
            "mesh.silence_max", "1m",
            "mesh.disk_stall", "1m");

    /** A cluster needs the shipped values of these to recover quickly after a restart. */
    private static final Map<String, String> NO_RESTARTS = Map.of(
            "cluster.broker_session_timeout", "1m",
            "raft.election_timeout_min", "30s",
            "raft.election_timeout_max", "1m",
            "raft.request_timeout", "5s",
            "shutdown.transfer_timeout", "0s",
            "shutdown.timeout", "1s");

    Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>();
        if (this != SHIPPED) {
            settings.putAll(STEADY);
        }
        if (this == EMBEDDED) {
            settings.putAll(NO_RESTARTS);
        }
        return settings;
    }
}
