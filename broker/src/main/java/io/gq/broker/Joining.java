package io.gq.broker;

import io.gq.broker.data.DataDirectory;
import io.gq.broker.grpc.TlsContexts;
import io.gq.broker.host.ClusterMember;
import io.gq.broker.host.Failover;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.OlderCopy;
import io.gq.broker.metrics.CompactionMeters;
import io.gq.broker.metrics.MeshMeters;
import io.gq.broker.metrics.ScrubMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.RuntimeThreads;
import io.gq.broker.peer.ClusterSearch;
import io.gq.broker.peer.Founding;
import io.gq.broker.peer.FoundingRule;
import io.gq.broker.peer.MeshChannels;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.PeerEndpoint;
import io.gq.broker.peer.PeerSnapshots;
import io.gq.controller.ControllerProposals;
import io.gq.controller.membership.RosterControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.proto.v1.Endpoint;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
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
    private @Nullable MeshChannels meshChannels;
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
                state.peers(), runtime.nanoClock(), runtime.threads().calls(), peerTls());
        roster = new KnownRoster(runtime.config(), directory, state.images(), state.peers());
        copy = new OlderCopy(
                directory,
                runtime.random(),
                addresses::brokers,
                clients,
                state.member()::controllerLeader,
                runtime.scheduler(),
                runtime.threads().calls());
        founding = new Founding(
                directory.peer(),
                addresses.controllers(),
                new ClusterSearch(directory.peer(), addresses.seeds(), clients),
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
                        .map(id -> new Founding.Membership(id, directory.founders(), directory.featureLevel())));
        endpoint = new PeerEndpoint(
                directory.peer(), founding, copy.exchange(), runtime.threads().calls());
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
     * Returns when this node is a member and opens its groups; also if its data directory is an older copy, of which nothing is opened: see
     * {@link #awaitEnd}. The endpoint has to be reachable by now.
     *
     * @throws BrokerException CLUSTER_MISMATCH if the data directory belongs to another cluster than the controllers
     */
    void join(
            NodeHost host,
            NodeServices services,
            NodeLoad load,
            ControllerProposals proposals,
            BooleanSupplier stopping)
            throws InterruptedException {
        PeerId self = storage.directory().peer();
        if (roster.removed().contains(self)) {
            throw RosterControl.removed(self);
        }
        copy.ask();
        Founding.Membership membership = founding.await();
        boolean checked = checkCluster(membership);
        if (!copy.mayOpen(host)) {
            return;
        }
        MeshChannels channels =
                new MeshChannels(runtime.threads().mesh(), peerTls(), RuntimeThreads.prompt("gq-mesh-io"));
        meshChannels = channels;
        ClusterMember joined =
                new ClusterMember(environment(host, services, load, proposals, stopping, channels), membership);
        state.member().joined(joined);
        DataDirectory directory = storage.directory();
        endpoint.serve(new PeerEndpoint.Member(
                membership.clusterId(),
                joined.heartbeats(),
                joined.mesh(),
                services.controller(),
                joined.replicas(),
                services.queuePeer(),
                load::report,
                state.images(),
                directory::raiseFeatureLevel));
        state.images().onImage(image -> directory.raiseFeatureLevel(image.featureLevel()));
        joined.heartbeats().onRemoved(() -> fail(RosterControl.removed(self)));
        joined.start();
        addresses.remember(directory);
        if (!checked) {
            checkLater(membership, stopping, CHECK_AGAIN);
        }
    }

    private ClusterMember.Environment environment(
            NodeHost host,
            NodeServices services,
            NodeLoad load,
            ControllerProposals proposals,
            BooleanSupplier stopping,
            MeshChannels channels) {
        RuntimeThreads threads = runtime.threads();
        return new ClusterMember.Environment(
                runtime.config(),
                runtime.live(),
                storage.directory().peer(),
                runtime.clock(),
                runtime.nanoClock(),
                runtime.scheduler(),
                threads.calls(),
                threads.hosting(),
                threads.deleting(),
                threads.scrubbing(),
                state.peers(),
                clients,
                state.leaders(),
                state.images(),
                roster,
                state.hosted(),
                state.led(),
                state.catchUp(),
                host,
                proposals,
                services.controller(),
                services.replicas(),
                listeners,
                load::told,
                new Failover.Resources(
                        threads.mesh(),
                        threads.meshScheduler(),
                        threads.elections(),
                        threads.candidates(),
                        channels,
                        new MeshMeters(runtime.metrics(), state.member()::mesh)),
                new ScrubMeters(runtime.metrics()),
                new CompactionMeters(runtime.metrics(), state.hosted()),
                Broker.VERSION,
                stopping);
    }

    /**
     * Another cluster's controllers at the configured addresses: this disk is not theirs.
     *
     * @return whether every controller has answered
     */
    private boolean checkCluster(Founding.Membership membership) throws InterruptedException {
        Map<NodeId, FoundingRule.Answer> answers = new HashMap<>(founding.probeControllers());
        answers.putAll(founding.probeSeeds());
        // The machine of a removed broker may serve another cluster by now.
        List<NodeId> removed = roster.removed().stream().map(PeerId::node).toList();
        removed.forEach(answers::remove);
        answers.forEach((controller, answer) -> answer.clusterId()
                .filter(id -> !id.equals(membership.clusterId()))
                .ifPresent(id -> {
                    throw new BrokerException(
                            ErrorCode.CLUSTER_MISMATCH,
                            "data_dir " + runtime.config().dataDir() + " belongs to cluster " + membership.clusterId()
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

    private void checkLater(Founding.Membership membership, BooleanSupplier stopping, Duration wait) {
        Runnable check = () -> {
            try {
                if (!stopping.getAsBoolean() && !checkCluster(membership) && wait.compareTo(CHECK_AGAIN_MAX) < 0) {
                    checkLater(membership, stopping, wait.multipliedBy(2));
                }
            } catch (BrokerException e) {
                fail(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        runtime.scheduler().after(wait, () -> runtime.threads().calls().execute(check));
    }

    /** How this node talks to other brokers' gRPC listeners; empty for plaintext. */
    private Optional<SslContext> peerTls() {
        return runtime.certificates().of(addresses.peerListener()).map(TlsContexts::client);
    }

    /**
     * Returns when the node is to be closed: its data directory is an older copy, or {@link #stop} was called.
     *
     * @throws BrokerException CLUSTER_MISMATCH as {@link #join}, if a controller responded late; BROKER_REMOVED
     */
    void awaitEnd() throws InterruptedException {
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
