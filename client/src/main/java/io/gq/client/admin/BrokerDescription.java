package io.gq.client.admin;

/**
 * The metadata and status of a broker.
 *
 * @param address the client endpoint, as {@code host:port}
 * @param incarnation the random id assigned when its data directory was formatted
 * @param version its gq version, or empty if unknown
 * @param featureLevel the highest feature level it supports, or 0 if unknown
 */
public record BrokerDescription(
        int node,
        String address,
        String rack,
        boolean alive,
        String incarnation,
        int replicas,
        int leaders,
        String version,
        int featureLevel) {

    /** Describes a broker whose version is unknown. */
    public BrokerDescription(
            int node, String address, String rack, boolean alive, String incarnation, int replicas, int leaders) {
        this(node, address, rack, alive, incarnation, replicas, leaders, "", 0);
    }
}
