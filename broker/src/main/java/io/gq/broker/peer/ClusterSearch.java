package io.gq.broker.peer;

import io.gq.broker.config.HostPort;
import io.gq.broker.config.Listener;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.PeerId;
import io.gq.core.time.Waits;
import io.gq.proto.v1.BrokerListeners;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.ProbeRequest;
import io.gq.proto.v1.ProbeResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds an existing cluster through the addresses of the {@code join} setting. It has no way to found one. */
public final class ClusterSearch {

    private static final long PROBE_TIMEOUT_MS = 1_000;

    private final PeerId self;
    private final List<Endpoint> seeds;
    private final PeerClients clients;
    private final Waits waits;
    private volatile String lastFailure = "none";

    public ClusterSearch(PeerId self, List<Endpoint> seeds, PeerClients clients, Waits waits) {
        this.self = self;
        this.seeds = List.copyOf(seeds);
        this.clients = clients;
        this.waits = waits;
    }

    boolean isConfigured() {
        return !seeds.isEmpty();
    }

    /** The responses of the other brokers at the {@code join} addresses that belong to a cluster. */
    List<ProbeResponse> members() {
        return probe(seeds);
    }

    /**
     * A member of the cluster that an empty data directory may join; empty while none responds.
     *
     * @throws BrokerException if the addresses lead to several clusters, the cluster's feature level is too low, or the node id is taken
     */
    Optional<ProbeResponse> find() {
        List<ProbeResponse> members = members();
        List<String> clusters =
                members.stream().map(ProbeResponse::getClusterId).distinct().toList();
        if (clusters.size() > 1) {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH,
                    "The join addresses " + this + " belong to different clusters: " + clusters + ".");
        }
        Optional<ProbeResponse> found = members.stream().max(Comparator.comparingInt(ProbeResponse::getFeatureLevel));
        found.ifPresent(this::checkLevel);
        found.ifPresent(this::checkNodeId);
        return found;
    }

    private void checkLevel(ProbeResponse member) {
        if (member.getFeatureLevel() < Feature.SCALING.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The join setting needs feature level " + Feature.SCALING.level() + ", but the cluster at " + this
                            + " is at level " + Math.max(Feature.LEVEL_FIRST, member.getFeatureLevel())
                            + ". Upgrade all brokers, then run gq-admin finalize-upgrade.");
        }
    }

    /** Joining under the id of a running broker would evict that broker from all of its groups. */
    private void checkNodeId(ProbeResponse member) {
        Endpoint holder = member.getBrokersOrDefault(self.node().value(), BrokerListeners.getDefaultInstance())
                .getListenersMap()
                .get(Listener.GRPC);
        if (holder != null
                && probe(List.of(holder)).stream()
                        .anyMatch(other -> other.getNodeId() == self.node().value()
                                && other.getClusterId().equals(member.getClusterId()))) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "node_id " + self.node() + " belongs to the running broker at " + text(holder)
                            + ". Start this broker with an unused node_id and an empty data_dir.");
        }
    }

    private List<ProbeResponse> probe(List<Endpoint> endpoints) {
        ProbeRequest request = ProbeRequest.newBuilder()
                .setNodeId(self.node().value())
                .setIncarnation(self.incarnation())
                .build();
        List<CompletableFuture<ProbeResponse>> calls = endpoints.stream()
                .map(endpoint -> clients.call(endpoint, PeerGrpc.getProbeMethod(), request, PROBE_TIMEOUT_MS)
                        .whenComplete(
                                (response, failure) -> clients.rejections().record(endpoint, failure))
                        .exceptionally(failure -> {
                            lastFailure = text(endpoint) + ": "
                                    + ErrorMapping.toBrokerException(failure).getMessage();
                            return ProbeResponse.getDefaultInstance();
                        }))
                .toList();
        return calls.stream()
                .map(waits::join)
                .filter(response -> !response.getClusterId().isEmpty()
                        && !response.getIncarnation().equals(self.incarnation()))
                .toList();
    }

    String lastFailure() {
        return lastFailure;
    }

    private static String text(Endpoint endpoint) {
        return new HostPort(endpoint.getHost(), endpoint.getPort()).toString();
    }

    @Override
    public String toString() {
        return seeds.stream().map(ClusterSearch::text).collect(Collectors.joining(","));
    }
}
