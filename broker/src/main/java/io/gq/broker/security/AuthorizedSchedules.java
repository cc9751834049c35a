package io.gq.broker.security;

import io.gq.core.security.Operation;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Listing delayed records and schedules requires permission to fetch; changing them requires permission to produce. */
record AuthorizedSchedules(Permissions permissions, ScheduleService service) implements ScheduleService {

    @Override
    public CompletableFuture<Page> list(Principal principal, TopicSpec topic, Position after, int recordsMax) {
        permissions.check(principal, Operation.READ, topic);
        return service.list(principal, topic, after, recordsMax);
    }

    @Override
    public CompletableFuture<Void> cancel(Principal principal, TopicSpec topic, int partition, long offset) {
        permissions.check(principal, Operation.WRITE, topic);
        return service.cancel(principal, topic, partition, offset);
    }

    @Override
    public CompletableFuture<Cancelled> cancelByKey(
            Principal principal, TopicSpec topic, int partition, ByteBuffer key, long fromOffset) {
        permissions.check(principal, Operation.WRITE, topic);
        return service.cancelByKey(principal, topic, partition, key, fromOffset);
    }

    @Override
    public CompletableFuture<Void> deliverNow(Principal principal, TopicSpec topic, int partition, long offset) {
        permissions.check(principal, Operation.WRITE, topic);
        return service.deliverNow(principal, topic, partition, offset);
    }

    @Override
    public CompletableFuture<Saved> put(
            Principal principal, TopicSpec topic, String name, int partition, ByteBuffer batch) {
        permissions.check(principal, Operation.WRITE, topic);
        return service.put(principal, topic, name, partition, batch);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, TopicSpec topic, String name) {
        permissions.check(principal, Operation.WRITE, topic);
        return service.delete(principal, topic, name);
    }
}
