package io.gq.broker.security;

import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import io.gq.core.service.StorageService;
import io.gq.core.service.TopicSpec;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Deleting a topic's records needs the permission to delete the topic. */
record AuthorizedStorage(Permissions permissions, StorageService service) implements StorageService {
    @Override
    public CompletableFuture<Long> deleteRecords(
            Principal principal, TopicSpec topic, int partition, OptionalLong beforeOffset) {
        permissions.check(principal, Operation.DELETE, topic);
        return service.deleteRecords(principal, topic, partition, beforeOffset);
    }

    @Override
    public CompletableFuture<Deletion> planDeletion(
            Principal principal, TopicSpec topic, int partition, OptionalLong beforeOffset) {
        permissions.check(principal.inDryRun(), Operation.DELETE, topic);
        return service.planDeletion(principal, topic, partition, beforeOffset);
    }

    @Override
    public Usage usage(Principal principal) {
        permissions.authorizer().check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return service.usage(principal);
    }
}
