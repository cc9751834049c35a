package io.gq.broker.moves;

import io.gq.core.NodeId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.MoveService;
import io.gq.core.service.Principal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Listing moves requires permission to describe the cluster; changing them requires permission to operate it. */
record AuthorizedMoves(Authorizer authorizer, MoveService service) implements MoveService {

    @Override
    public CompletableFuture<List<Target>> reassign(Principal principal, List<Target> targets, Duration timeout) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.reassign(principal, targets, timeout);
    }

    @Override
    public CompletableFuture<List<Target>> moveReplica(
            Principal principal, String topic, int partition, NodeId from, NodeId to, Duration timeout) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.moveReplica(principal, topic, partition, from, to, timeout);
    }

    @Override
    public CompletableFuture<List<Target>> setReplicaCount(
            Principal principal, String topic, int replicas, Duration timeout) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.setReplicaCount(principal, topic, replicas, timeout);
    }

    @Override
    public CompletableFuture<List<Target>> cancel(
            Principal principal, String topic, List<Integer> partitions, Duration timeout) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.cancel(principal, topic, partitions, timeout);
    }

    @Override
    public CompletableFuture<List<Move>> list(Principal principal, Duration timeout) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return service.list(principal, timeout)
                .thenApply(moves -> moves.stream()
                        .filter(move -> authorizer.allows(principal, Operation.DESCRIBE, Resource.topic(move.topic())))
                        .toList());
    }
}
