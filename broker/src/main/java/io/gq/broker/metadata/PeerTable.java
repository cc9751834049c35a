package io.gq.broker.metadata;

import io.gq.controller.membership.RosterControl;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.time.ClockAgreement;
import io.gq.proto.v1.BrokerLoad;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.HeartbeatRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * What the other brokers last said of themselves: where they listen, how loaded they are, when they were heard. Soft state. Safe for
 * use by many threads.
 */
public final class PeerTable {

    /** Older brokers report their clock only in their own heartbeats, where a delay on the way looks like a clock that is behind. */
    private static final int LEVEL_WITH_CLOCK_IN_RESPONSES = 4;

    /**
     * @param heardNanos {@link System#nanoTime} clock of the last heartbeat
     * @param stopping the broker is in a graceful stop
     * @param version of its gq; empty where it does not say
     * @param featureLevel the highest it knows
     */
    public record PeerState(
            NodeId node,
            String incarnation,
            long processEpoch,
            Map<String, Endpoint> listeners,
            BrokerLoad load,
            boolean stopping,
            String version,
            int featureLevel,
            long heardNanos) {}

    /** A node's endpoint changed or was learnt. */
    public record Address(NodeId node, String listener, Endpoint endpoint) {}

    private final ConcurrentHashMap<NodeId, PeerState> states = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<NodeId, ClockAgreement.Reading> clocks = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<NodeId, Map<String, Endpoint>> addresses = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<Address>> addressListeners = new CopyOnWriteArrayList<>();

    private volatile List<PeerId> removed = List.of();

    /**
     * Forgets the brokers that were removed, unless a new data directory is already joining under the same node id.
     *
     * @param absent the node ids of {@code peers} that have not registered again
     */
    public synchronized void removed(List<PeerId> peers, List<NodeId> absent) {
        removed = peers;
        for (NodeId node : absent) {
            if (state(node)
                    .map(state -> removal(node, state.incarnation()).isPresent())
                    .orElse(true)) {
                states.remove(node);
                clocks.remove(node);
                addresses.remove(node);
            }
        }
    }

    private Optional<PeerId> removal(NodeId node, String incarnation) {
        return removed.stream()
                .filter(peer -> peer.node().equals(node) && peer.incarnation().equals(incarnation))
                .findFirst();
    }

    /** Records a heartbeat, or throws BROKER_REMOVED. */
    public synchronized PeerState heard(HeartbeatRequest beat, long nowNanos) {
        NodeId node = new NodeId(beat.getNodeId());
        removal(node, beat.getIncarnation()).ifPresent(peer -> {
            throw RosterControl.removed(peer);
        });
        PeerState state = new PeerState(
                node,
                beat.getIncarnation(),
                beat.getProcessEpoch(),
                Map.copyOf(beat.getListenersMap()),
                beat.getLoad(),
                beat.getStopping(),
                beat.getVersion(),
                Math.max(Feature.LEVEL_FIRST, beat.getFeatureLevel()),
                nowNanos);
        states.put(node, state);
        if (beat.getWallClockMs() > 0 && state.featureLevel() < LEVEL_WITH_CLOCK_IN_RESPONSES) {
            clocks.put(node, new ClockAgreement.Reading(beat.getWallClockMs(), nowNanos));
        }
        learn(node, state.listeners());
        return state;
    }

    /**
     * Records the wall clock in a response to a heartbeat. It was read at an unknown moment of the round trip, so the estimate of that
     * clock, which starts as this broker's own, changes only as far as the response contradicts it.
     *
     * @param sent this broker's clock when it sent the heartbeat
     */
    public synchronized void responded(NodeId node, long wallMs, ClockAgreement.Reading sent, long nowNanos) {
        clocks.put(node, clocks.getOrDefault(node, sent).nearest(wallMs, sent.atNanos(), nowNanos));
    }

    /** Learns where a node listens, from a heartbeat, a probe, the image or the address file. */
    public void learn(NodeId node, Map<String, Endpoint> listeners) {
        if (listeners.isEmpty()) {
            return;
        }
        Map<String, Endpoint> before = addresses.put(node, Map.copyOf(listeners));
        listeners.forEach((name, endpoint) -> {
            if (before == null || !endpoint.equals(before.get(name))) {
                addressListeners.forEach(l -> l.accept(new Address(node, name, endpoint)));
            }
        });
    }

    /** Calls back for every endpoint already known and every one that changes. */
    public void onAddress(Consumer<Address> listener) {
        addressListeners.add(listener);
        addresses.forEach((node, listeners) ->
                listeners.forEach((name, endpoint) -> listener.accept(new Address(node, name, endpoint))));
    }

    public Optional<PeerState> state(NodeId node) {
        return Optional.ofNullable(states.get(node));
    }

    public Map<NodeId, PeerState> states() {
        return Map.copyOf(states);
    }

    /** The estimate of the node's wall clock, however long ago it was made. */
    public Optional<ClockAgreement.Reading> clock(NodeId node) {
        return Optional.ofNullable(clocks.get(node));
    }

    public Optional<Endpoint> endpoint(NodeId node, String listener) {
        return Optional.ofNullable(addresses.getOrDefault(node, Map.of()).get(listener));
    }

    /** Every endpoint known, by node and listener name. */
    public Map<NodeId, Map<String, Endpoint>> addresses() {
        return Map.copyOf(addresses);
    }

    /** Returns the number of corrupt replicas that the node last reported. */
    public int corruptReplicas(NodeId node) {
        PeerState state = states.get(node);
        return state == null ? 0 : state.load().getReplicasCorrupt();
    }

    /** True where the node last said that its disk takes no more appends. */
    public boolean diskFull(NodeId node) {
        PeerState state = states.get(node);
        return state != null && state.load().getDiskFull();
    }

    /** True where any node last said so. */
    public boolean anyDiskFull() {
        for (PeerState state : states.values()) {
            if (state.load().getDiskFull()) {
                return true;
            }
        }
        return false;
    }

    /** True where the node was heard within the span. */
    boolean heardWithin(NodeId node, long spanNanos, long nowNanos) {
        PeerState state = states.get(node);
        return state != null && nowNanos - state.heardNanos() <= spanNanos;
    }
}
