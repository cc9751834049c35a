package io.gq.broker.admin;

import io.gq.broker.config.LiveConfig;
import io.gq.broker.peer.ConfigClient;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.ConfigService;
import io.gq.core.service.DryRun;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Sends requests for settings to each broker that they concern. */
public final class ClusterConfigService implements ConfigService {

    private static final Change NO_CHANGE = new Change(Map.of(), Set.of(), true);

    private final NodeId self;
    private final BiFunction<String, Change, List<Setting>> local;
    private final ConfigClient peers;
    private final Supplier<Set<NodeId>> brokers;
    private final Executor executor;

    /** @param executor applies local changes, which may block */
    public ClusterConfigService(
            LiveConfig local, ConfigClient peers, Supplier<Set<NodeId>> brokers, Executor executor) {
        this(local.current().nodeId(), local::apply, peers, brokers, executor);
    }

    private ClusterConfigService(
            NodeId self,
            BiFunction<String, Change, List<Setting>> local,
            ConfigClient peers,
            Supplier<Set<NodeId>> brokers,
            Executor executor) {
        this.self = self;
        this.local = local;
        this.peers = peers;
        this.brokers = brokers;
        this.executor = executor;
    }

    /** Returns an instance that can validate changes, but apply none on any broker. */
    public ClusterConfigService dryRun() {
        return new ClusterConfigService(
                self,
                (principal, change) -> {
                    if (!change.validateOnly()) {
                        throw DryRun.passed();
                    }
                    return local.apply(principal, change);
                },
                new ConfigClient(peers.clusterId(), peers.clients().readOnly()),
                brokers,
                executor);
    }

    @Override
    public CompletableFuture<List<BrokerSettings>> describe(Principal principal, Set<NodeId> nodes) {
        return applyToEach(principal, nodes, NO_CHANGE);
    }

    @Override
    public CompletableFuture<List<BrokerSettings>> alter(Principal principal, Set<NodeId> nodes, Change change) {
        if (change.set().isEmpty() && change.reset().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new BrokerException(ErrorCode.INVALID_REQUEST, "The request names no setting to set or reset."));
        }
        return applyToEach(principal, nodes, new Change(change.set(), change.reset(), true))
                .thenCompose(plans -> {
                    plans.forEach(ClusterConfigService::requireAccepted);
                    return all(plans.stream()
                            .map(plan -> change.validateOnly() || plan.error() != null
                                    ? CompletableFuture.completedFuture(plan)
                                    : apply(principal, plan.node(), change))
                            .toList());
                })
                .thenApply(results ->
                        results.stream().map(result -> namedBy(change, result)).toList());
    }

    /** Serves another broker's {@link ConfigClient}, whose address for this broker may be stale. */
    public CompletableFuture<List<Setting>> applyForwarded(
            String clusterId, int node, String principal, Change change) {
        if (node != self.value() || !clusterId.equals(peers.clusterId().get())) {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH, "The address of broker " + node + " now belongs to another broker.");
        }
        return applyLocally(principal, change);
    }

    private CompletableFuture<List<Setting>> applyLocally(String principal, Change change) {
        return CompletableFuture.supplyAsync(() -> local.apply(principal, change), executor);
    }

    private CompletableFuture<List<BrokerSettings>> applyToEach(Principal principal, Set<NodeId> nodes, Change change) {
        Set<NodeId> known = new TreeSet<>(brokers.get());
        for (NodeId node : nodes) {
            if (!known.contains(node)) {
                return CompletableFuture.failedFuture(new BrokerException(
                        ErrorCode.UNKNOWN_BROKER, "broker: " + node + " (expected: one of " + known + ")"));
            }
        }
        return all(known.stream()
                .filter(node -> nodes.isEmpty() || nodes.contains(node))
                .map(node -> apply(principal, node, change))
                .toList());
    }

    private CompletableFuture<BrokerSettings> apply(Principal principal, NodeId node, Change change) {
        CompletableFuture<List<Setting>> applied = node.equals(self)
                ? applyLocally(principal.toString(), change)
                : peers.apply(node, principal.toString(), change);
        return applied.thenApply(settings -> new BrokerSettings(node, settings, null))
                .exceptionally(failure -> new BrokerSettings(node, List.of(), explain(node, failure)));
    }

    private static BrokerException explain(NodeId node, Throwable failure) {
        BrokerException error = ErrorMapping.toBrokerException(failure);
        String problem = switch (error.code()) {
            case BROKER_UNAVAILABLE -> " is down or unreachable.";
            case TIMEOUT -> " did not respond in time.";
            case UNSUPPORTED_VERSION -> " must be upgraded to 0.3.0 to list or change settings at run time.";
            default -> ": " + error.getMessage();
        };
        return new BrokerException(error.code(), "Broker " + node + problem, error);
    }

    private static void requireAccepted(BrokerSettings plan) {
        BrokerException error = plan.error();
        if (error != null && (error.code() == ErrorCode.INVALID_CONFIG || error.code() == ErrorCode.RESTART_REQUIRED)) {
            throw error;
        }
    }

    private static BrokerSettings namedBy(Change change, BrokerSettings result) {
        List<Setting> named = result.settings().stream()
                .filter(s -> change.set().containsKey(s.key()) || change.reset().contains(s.key()))
                .toList();
        return new BrokerSettings(result.node(), named, result.error());
    }

    private static CompletableFuture<List<BrokerSettings>> all(List<CompletableFuture<BrokerSettings>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }
}
