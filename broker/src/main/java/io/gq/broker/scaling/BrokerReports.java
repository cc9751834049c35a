package io.gq.broker.scaling;

import io.gq.broker.peer.ReplicaClient;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.proto.v1.BrokerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Collects what planning needs from the brokers and the image does not hold. Thread-safe. */
public final class BrokerReports {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ReplicaClient replicas;
    private final Predicate<NodeId> reachable;
    private final Predicate<NodeId> diskFull;

    public BrokerReports(ReplicaClient replicas, Predicate<NodeId> reachable, Predicate<NodeId> diskFull) {
        this.replicas = replicas;
        this.reachable = reachable;
        this.diskFull = diskFull;
    }

    CompletableFuture<BrokerReport> of(NodeId node) {
        return replicas.report(node, TIMEOUT);
    }

    /** The size on disk of each partition's largest replica among the brokers that respond. */
    public CompletableFuture<Map<GroupId, Long>> sizes(ClusterImage image) {
        return largest(image, BrokerReport::getReplicaBytesMap);
    }

    /** Like {@link #sizes}, but includes the records that are only in the object store. */
    public CompletableFuture<Map<GroupId, Long>> totalSizes(ClusterImage image) {
        return largest(image, report -> {
            Map<String, Long> bytes = new HashMap<>(report.getReplicaBytesMap());
            bytes.putAll(report.getTotalBytesMap());
            return bytes;
        });
    }

    private CompletableFuture<Map<GroupId, Long>> largest(
            ClusterImage image, Function<BrokerReport, Map<String, Long>> reported) {
        Map<GroupId, Long> sizes = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(reachable(image).stream()
                        .map(node -> of(node).exceptionally(failure -> BrokerReport.getDefaultInstance())
                                .thenAccept(report -> reported.apply(report)
                                        .forEach(
                                                (group, bytes) -> sizes.merge(GroupId.parse(group), bytes, Math::max))))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> sizes);
    }

    Set<NodeId> reachable(ClusterImage image) {
        return brokers(image, reachable);
    }

    Set<NodeId> full(ClusterImage image) {
        return brokers(image, diskFull);
    }

    private static Set<NodeId> brokers(ClusterImage image, Predicate<NodeId> condition) {
        return image.brokers().stream()
                .map(BrokerImage::node)
                .filter(condition)
                .collect(Collectors.toUnmodifiableSet());
    }
}
