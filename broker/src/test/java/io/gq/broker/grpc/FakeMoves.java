package io.gq.broker.grpc;

import io.gq.core.NodeId;
import io.gq.core.service.MoveService;
import io.gq.core.service.Principal;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A cluster in which nothing moves. */
final class FakeMoves implements MoveService {

    @Override
    public CompletableFuture<List<Target>> reassign(Principal principal, List<Target> targets, Duration timeout) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<Target>> moveReplica(
            Principal principal, String topic, int partition, NodeId from, NodeId to, Duration timeout) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<Target>> setReplicaCount(
            Principal principal, String topic, int replicas, Duration timeout) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<Target>> cancel(
            Principal principal, String topic, List<Integer> partitions, Duration timeout) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<Move>> list(Principal principal, Duration timeout) {
        return CompletableFuture.completedFuture(List.of());
    }
}
