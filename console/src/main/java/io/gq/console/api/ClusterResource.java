package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.OperationsService;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Describes the cluster and its brokers. */
final class ClusterResource {

    /** The listener whose addresses the services report. */
    static final String LISTENER = "grpc";

    record Overview(
            String id,
            String name,
            int answeredBy,
            @Nullable Integer controller,
            List<Integer> controllerVoters,
            int featureLevel,
            long metadataVersion,
            int topics,
            int partitions,
            int leaderlessPartitions,
            long underReplicatedPartitions,
            @Nullable Long lastBackupMs,
            Health health,
            List<Broker> brokers) {}

    record Broker(
            int id,
            boolean alive,
            String rack,
            String version,
            int featureLevel,
            Map<String, String> listeners,
            int replicas,
            int leaders,
            boolean diskFull,
            @Nullable Status status,
            @Nullable Problem error) {}

    record Status(
            long startedMs,
            long diskFreeBytes,
            long storedBytes,
            @Nullable Long diskFullInS,
            @Nullable Long lastScrubMs,
            List<Peer> peers) {}

    record Peer(int broker, String state, long silentMs, long deaths) {}

    private final Cluster cluster;
    private final Call<Void, Status> status;

    ClusterResource(Cluster cluster) {
        this.cluster = cluster;
        status = cluster.defineRead(
                "broker.status",
                Void.class,
                new TypeReference<>() {},
                (principal, none) -> completedFuture(localStatus(principal)));
    }

    void register(Routes routes) {
        routes.get("/cluster", request -> completedFuture(overview(request.principal())));
        routes.get(
                "/brokers",
                request -> Async.map(
                                describe(request.principal()).brokers(),
                                broker -> withStatus(request.principal(), broker))
                        .thenApply(Page::of));
        routes.get("/brokers/{broker}", this::broker);
    }

    private ClusterDescription describe(Principal principal) {
        return cluster.local().cluster().describe(principal, LISTENER);
    }

    Overview overview(Principal principal) {
        ClusterDescription all = describe(principal);
        long underReplicated = all.brokers().stream().allMatch(BrokerDescription::alive)
                ? 0
                : PartitionsResource.rows(cluster, principal, List.of())
                        .filter(PartitionsResource.Row::underReplicated)
                        .count();
        return new Overview(
                all.clusterId(),
                cluster.backend().operations().clusterName(),
                all.answeredBy().value(),
                all.controller() == null ? null : all.controller().value(),
                all.controllerVoters().stream().map(NodeId::value).toList(),
                all.featureLevel(),
                all.imageVersion(),
                all.topics(),
                all.partitions(),
                all.leaderlessPartitions(),
                underReplicated,
                Texts.timeOrNull(cluster.backend().operations().lastBackupMs(principal)),
                Health.of(all),
                all.brokers().stream().map(broker -> view(broker, null, null)).toList());
    }

    private CompletableFuture<?> broker(Request request) {
        NodeId node = request.broker();
        return withStatus(
                request.principal(),
                describe(request.principal()).brokers().stream()
                        .filter(broker -> broker.node().equals(node))
                        .findFirst()
                        .orElseThrow(() ->
                                new BrokerException(ErrorCode.UNKNOWN_BROKER, "Broker " + node + " does not exist.")));
    }

    private CompletableFuture<Broker> withStatus(Principal principal, BrokerDescription broker) {
        return cluster.at(broker.node(), principal, status, null)
                .handle((found, failure) -> view(broker, found, failure == null ? null : Problem.of(failure)));
    }

    private static Broker view(BrokerDescription broker, @Nullable Status status, @Nullable Problem error) {
        Map<String, String> listeners = new TreeMap<>();
        broker.listeners().forEach((name, address) -> listeners.put(name, address.toString()));
        return new Broker(
                broker.node().value(),
                broker.alive(),
                broker.rack(),
                broker.version(),
                broker.featureLevel(),
                listeners,
                broker.replicas(),
                broker.leaders(),
                broker.diskFull(),
                status,
                error);
    }

    private Status localStatus(Principal principal) {
        OperationsService.Status own = cluster.backend().operations().status(principal);
        return new Status(
                own.startedMs(),
                own.diskFreeBytes(),
                own.storedBytes(),
                own.growthBytesPerS() >= 1 ? (long) (own.diskFreeBytes() / own.growthBytesPerS()) : null,
                own.lastScrubMs() > 0 ? own.lastScrubMs() : null,
                describe(principal).mesh().stream()
                        .map(peer -> new Peer(peer.node().value(), peer.state(), peer.silentMs(), peer.deaths()))
                        .toList());
    }
}
