package io.gq.broker.security;

import io.gq.core.NodeId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ConfigService;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reading settings needs DESCRIBE_CONFIGS on the cluster, and changing them needs ALTER_CONFIGS. */
public record AuthorizedConfig(Authorizer authorizer, ConfigService service) implements ConfigService {

    @Override
    public CompletableFuture<List<BrokerSettings>> describe(Principal principal, Set<NodeId> nodes) {
        authorizer.check(principal, Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
        return service.describe(principal, nodes);
    }

    @Override
    public CompletableFuture<List<BrokerSettings>> alter(Principal principal, Set<NodeId> nodes, Change change) {
        authorizer.check(
                change.validateOnly() ? principal.inDryRun() : principal, Operation.ALTER_CONFIGS, Resource.CLUSTER);
        return service.alter(principal, nodes, change);
    }
}
