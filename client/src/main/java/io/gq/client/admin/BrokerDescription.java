package io.gq.client.admin;

/**
 * The metadata and status of a broker.
 *
 * @param address the client endpoint, as {@code host:port}
 * @param incarnation the random id assigned when its data directory was formatted
 * @param version its gq version, or empty if unknown
 * @param featureLevel the highest feature level it supports, or 0 if unknown
 * @param diskFull whether it is rejecting appends for lack of disk space; false if it is down
 * @param corruptReplicas how many of its replicas were found corrupt and are not being rebuilt yet; 0 if it is down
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
        int featureLevel,
        boolean diskFull,
        int corruptReplicas) {

    /** Describes a broker without corrupt replicas. */
    public BrokerDescription(
            int node,
            String address,
            String rack,
            boolean alive,
            String incarnation,
            int replicas,
            int leaders,
            String version,
            int featureLevel,
            boolean diskFull) {
        this(node, address, rack, alive, incarnation, replicas, leaders, version, featureLevel, diskFull, 0);
    }

    /** Describes a broker whose disk is not full. */
    public BrokerDescription(
            int node,
            String address,
            String rack,
            boolean alive,
            String incarnation,
            int replicas,
            int leaders,
            String version,
            int featureLevel) {
        this(node, address, rack, alive, incarnation, replicas, leaders, version, featureLevel, false);
    }

    /** Describes a broker whose version is unknown. */
    public BrokerDescription(
            int node, String address, String rack, boolean alive, String incarnation, int replicas, int leaders) {
        this(node, address, rack, alive, incarnation, replicas, leaders, "", 0);
    }
}
