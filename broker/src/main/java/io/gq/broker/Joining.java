package io.gq.broker;

import io.gq.broker.data.DataDirectory;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.host.NodeHost;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.ClusterSearch;
import io.gq.broker.peer.Founding;
import io.gq.broker.peer.FoundingRule;
import io.gq.broker.peer.MeshChannels;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.PeerEndpoint;
import io.gq.broker.peer.PeerSnapshots;
import io.gq.broker.repair.OlderCopy;
import io.gq.controller.membership.RosterControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.time.Waits;
import io.gq.proto.v1.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How a node finds the other brokers and becomes a member of their cluster, or founds one with them. */
final class Joining {

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(6);
    /** On a busy machine a controller does not answer at once: it is asked again after this, after twice as long, and so on. */
    private static final Duration CHECK_AGAIN = Duration.ofSeconds(1);

    private static final Duration CHECK_AGAIN_MAX = Duration.ofSeconds(32);

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final NodeStorage storage;
    private final NodeAddresses addresses;
    private final Supplier<Map<String, Endpoint>> listeners;
    private final PeerClients clients;
    private final OlderCopy copy;
    private final KnownRoster roster;
    private final Founding founding;
    private final PeerEndpoint endpoint;
    private Founding.@Nullable Membership membership;
    private boolean checked;
    private volatile @Nullable MeshChannels meshChannels;
    private volatile @Nullable BrokerException fatal;

    /** @param listeners where this node is reached, by listener name */
    Joining(
            BrokerRuntime runtime,
            NodeState state,
            NodeStorage storage,
            NodeAddresses addresses,
            Supplier<Map<String, Endpoint>> listeners) {
        DataDirectory directory = storage.directory();
        this.runtime = runtime;
        this.state = state;
        this.storage = storage;
        this.addresses = addresses;
        this.listeners = listeners;
        clients = new PeerClients(
                state.peers(),
                runtime.nanoClock(),
                runtime.network().peers(runtime.threads().calls()));
        Waits waits = runtime.threads().waits();
        roster = new KnownRoster(runtime.config(), directory, state.images(), state.peers());
        copy = new OlderCopy(
                directory,
                runtime.random(),
                addresses::brokers,
                clients,
                state.member()::controllerLeader,
                runtime.scheduler(),
                runtime.threads().calls(),
                waits);
        founding = new Founding(
                directory.peer(),
                addresses.controllers(),
                new ClusterSearch(directory.peer(), addresses.seeds(), clients, waits),
                listeners,
                clients,
                state.peers(),
                runtime.ids(),
                m -> {
                    // First, so that a broker that crashes now can find its cluster without the configured addresses.
                    addresses.store(directory);
                    directory.found(m.clusterId(), m.founders(), m.featureLevel());
                },
                directory::featureLevel,
                directory
                        .clusterId()
                        .map(id -> new Founding.Membership(id, directory.founders(), directory.featureLevel())),
                waits);
        endpoint = new PeerEndpoint(
                directory.peer(),
                founding,
                copy.exchange(),
                runtime.clock(),
                runtime.threads().calls());
    }

    PeerId self() {
        return storage.directory().peer();
    }

    /** Valid once {@link #join} has returned. */
    Founding.Membership membership() {
        return Objects.requireNonNull(membership);
    }

    Map<String, Endpoint> listeners() {
        return listeners.get();
    }

    KnownRoster roster() {
        return roster;
    }

    PeerClients clients() {
        return clients;
    }

    /** What other brokers call. It answers those that found a cluster before this node is in one. */
    PeerEndpoint endpoint() {
        return endpoint;
    }

    PeerSnapshots snapshots() {
        return new PeerSnapshots(runtime.node(), storage::clusterId, clients, SNAPSHOT_TIMEOUT);
    }

    /** Whether the data directory is an older copy, as far as is known. */
    boolean olderCopy() {
        return copy.found();
    }

    /**
     * Returns when this node belongs to a cluster. The endpoint has to be reachable by now.
     *
     * @return false if the data directory is an older copy, of which no group may be opened: see {@link #awaitEnd}
     * @throws BrokerException CLUSTER_MISMATCH if the data directory belongs to another cluster than the controllers
     */
    boolean join(NodeHost host) throws InterruptedException {
        if (roster.removed().contains(self())) {
            throw RosterControl.removed(self());
        }
        copy.ask();
        membership = founding.await();
        checked = checkCluster();
        return copy.mayOpen(host);
    }

    MeshChannels openMeshChannels() {
        MeshChannels channels = new MeshChannels(runtime.network().mesh());
        meshChannels = channels;
        return channels;
    }

    /** The other brokers report that this one was removed from the cluster. */
    void removed() {
        fail(RosterControl.removed(self()));
    }

    /** Keeps checking the cluster id in the background if a controller did not respond during {@link #join}. */
    void checkLateControllers() {
        if (!checked) {
            checkLater(CHECK_AGAIN);
        }
    }

    /**
     * Another cluster's controllers at the configured addresses: this disk is not theirs.
     *
     * @return whether every controller has answered
     */
    private boolean checkCluster() {
        String clusterId = membership().clusterId();
        Map<NodeId, FoundingRule.Answer> answers = new HashMap<>(founding.probeControllers());
        answers.putAll(founding.probeSeeds());
        // The machine of a removed broker may serve another cluster by now.
        List<NodeId> removed = roster.removed().stream().map(PeerId::node).toList();
        removed.forEach(answers::remove);
        answers.forEach((controller, answer) -> answer.clusterId()
                .filter(id -> !id.equals(clusterId))
                .ifPresent(id -> {
                    throw new BrokerException(
                            ErrorCode.CLUSTER_MISMATCH,
                            "data_dir " + runtime.config().dataDir() + " belongs to cluster " + clusterId
                                    + ", but controller node " + controller + " belongs to cluster " + id);
                }));
        Set<NodeId> others = new HashSet<>(addresses.controllers().keySet());
        others.remove(runtime.node());
        removed.forEach(others::remove);
        return answers.keySet().containsAll(others) && (addresses.seeds().isEmpty() || !answers.isEmpty());
    }

    private void fail(BrokerException cause) {
        fatal = cause;
        copy.stop();
    }

    private void checkLater(Duration wait) {
        Runnable check = () -> {
            try {
                if (!state.stopping() && !checkCluster() && wait.compareTo(CHECK_AGAIN_MAX) < 0) {
                    checkLater(wait.multipliedBy(2));
                }
            } catch (BrokerException e) {
                fail(e);
            }
        };
        runtime.scheduler().after(wait, () -> runtime.threads().calls().execute(check));
    }

    /**
     * Returns when the node is to be closed: its data directory is an older copy, or {@link #stop} was called.
     *
     * @throws BrokerException CLUSTER_MISMATCH as {@link #join}, if a controller responded late; BROKER_REMOVED
     */
    void awaitEnd() {
        copy.awaitEnd();
        if (fatal != null) {
            throw fatal;
        }
    }

    /** After the member has stopped. */
    void stop() {
        copy.stop();
    }

    /** Closes the connections to other brokers, after the groups that use them. */
    void close() {
        clients.close();
        if (meshChannels != null) {
            meshChannels.close();
        }
    }
}
