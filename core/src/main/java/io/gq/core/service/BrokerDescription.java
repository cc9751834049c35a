package io.gq.core.service;

import io.gq.core.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A broker, as the node that answers knows it.
 *
 * @param incarnation of its storage
 * @param address of the listener asked for; null if the broker has none of that name
 * @param listeners every advertised address by the listener's name
 * @param rack empty if none is configured
 * @param replicas partitions of which it holds one
 * @param leaders partitions it leads
 * @param version of its gq; empty if it was not heard of lately
 * @param featureLevel the highest it knows; 0 if it was not heard of lately
 * @param diskFull whether it is rejecting appends for lack of disk space; false if it is down
 * @param corruptReplicas how many of its replicas were found corrupt and are not being rebuilt yet; 0 if it is down
 */
public record BrokerDescription(
        NodeId node,
        String incarnation,
        @Nullable Address address,
        Map<String, Address> listeners,
        String rack,
        boolean alive,
        int replicas,
        int leaders,
        String version,
        int featureLevel,
        boolean diskFull,
        int corruptReplicas) {
    public BrokerDescription {
        listeners = Map.copyOf(listeners);
    }

    /** Describes a broker without corrupt replicas. */
    public BrokerDescription(
            NodeId node,
            String incarnation,
            @Nullable Address address,
            Map<String, Address> listeners,
            String rack,
            boolean alive,
            int replicas,
            int leaders,
            String version,
            int featureLevel,
            boolean diskFull) {
        this(node, incarnation, address, listeners, rack, alive, replicas, leaders, version, featureLevel, diskFull, 0);
    }

    /** Describes a broker with free disk space and without corrupt replicas. */
    public BrokerDescription(
            NodeId node,
            String incarnation,
            @Nullable Address address,
            Map<String, Address> listeners,
            String rack,
            boolean alive,
            int replicas,
            int leaders,
            String version,
            int featureLevel) {
        this(node, incarnation, address, listeners, rack, alive, replicas, leaders, version, featureLevel, false, 0);
    }
}
