package io.gq.broker.scaling;

import io.gq.core.NodeId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import io.gq.core.service.ScalingService;
import java.util.concurrent.CompletableFuture;

/** The status requires permission to describe the cluster; everything else requires permission to operate it. */
record AuthorizedScaling(Authorizer authorizer, ScalingService service) implements ScalingService {

    @Override
    public Status status(Principal principal) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return service.status(principal);
    }

    @Override
    public CompletableFuture<Plan> drain(Principal principal, NodeId node, boolean dryRun) {
        authorizer.check(dryRun ? principal.inDryRun() : principal, Operation.ALTER, Resource.CLUSTER);
        return service.drain(principal, node, dryRun);
    }

    @Override
    public CompletableFuture<Void> undrain(Principal principal, NodeId node) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.undrain(principal, node);
    }

    @Override
    public CompletableFuture<Plan> remove(Principal principal, NodeId node, boolean dryRun) {
        authorizer.check(dryRun ? principal.inDryRun() : principal, Operation.ALTER, Resource.CLUSTER);
        return service.remove(principal, node, dryRun);
    }

    @Override
    public CompletableFuture<Plan> rebalance(Principal principal, int replicasMin, boolean dryRun) {
        authorizer.check(dryRun ? principal.inDryRun() : principal, Operation.ALTER, Resource.CLUSTER);
        return service.rebalance(principal, replicasMin, dryRun);
    }

    @Override
    public CompletableFuture<Void> cancelRebalance(Principal principal) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        return service.cancelRebalance(principal);
    }
}
