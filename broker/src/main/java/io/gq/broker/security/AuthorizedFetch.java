package io.gq.broker.security;

import io.gq.core.security.Operation;
import io.gq.core.service.FetchService;
import io.gq.core.service.Principal;
import io.gq.core.service.ReadLevel;
import io.gq.core.time.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads, for callers who may read the topics they name. Those of others are refused one by one, in their places. */
record AuthorizedFetch(Permissions permissions, FetchService service) implements FetchService {
    @Override
    public CompletableFuture<List<Fetched>> fetch(Principal principal, FetchQuery query) {
        CompletableFuture<List<Fetched>> poll = PartialRequests.split(
                query.partitions(),
                q -> permissions.refusal(principal, Operation.READ, q.topic()),
                (q, e) -> new Fetched(ByteBuffer.allocate(0), -1, -1, q.offset(), e),
                allowed -> service.fetch(
                        principal,
                        allowed.size() == query.partitions().size()
                                ? query
                                : new FetchQuery(
                                        allowed,
                                        Duration.ZERO, // the refusals are to be told without waiting for records
                                        query.bytesMin(),
                                        query.bytesMax(),
                                        query.level(),
                                        query.isolation(),
                                        query.locality(),
                                        query.loan(),
                                        null,
                                        query.acceptsFiles())));
        return permissions.whilePermitted(
                poll,
                () -> query.partitions().stream()
                        .allMatch(q -> permissions.allows(principal, Operation.READ, q.topic())),
                () -> fetch(principal, query));
    }

    @Override
    public Scheduler.Cancellable watch(Principal principal, IdlePartition partition, Runnable changed) {
        Scheduler.Cancellable permission = permissions.authorizer().onChange(changed);
        if (!permissions.allows(principal, Operation.READ, partition.topic())) {
            changed.run();
            return permission;
        }
        Scheduler.Cancellable records = service.watch(principal, partition, changed);
        return () -> {
            permission.cancel();
            records.cancel();
        };
    }

    @Override
    public CompletableFuture<List<Listed>> listOffsets(
            Principal principal, List<OffsetQuery> queries, ReadLevel level) {
        return PartialRequests.split(
                queries,
                q -> permissions.refusal(principal, Operation.DESCRIBE, q.topic()),
                (q, e) -> new Listed(-1, -1, -1, e),
                allowed -> service.listOffsets(principal, allowed, level));
    }
}
