package io.gq.broker.schedules;

import io.gq.broker.security.Permissions;
import io.gq.core.security.Operation;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Listing delayed records and schedules requires permission to fetch; changing them requires permission to produce. The topic's owner
 * may also list them without their contents, and remove them by offset or name. Removing them by key would reveal which keys exist.
 */
record AuthorizedSchedules(Permissions permissions, ScheduleService service) implements ScheduleService {

    @Override
    public CompletableFuture<Page> list(Principal principal, TopicSpec topic, Position after, int recordsMax) {
        boolean readable = permissions.checkListing(principal, topic);
        return service.list(principal, topic, after, recordsMax)
                .thenApply(page -> readable ? page : withoutContents(page));
    }

    private static Page withoutContents(Page page) {
        List<Listed> records = page.records().stream()
                .map(each -> new Listed(each.position(), null, null, each.repeat(), each.name(), "", ""))
                .toList();
        return new Page(page.partitions(), page.waiting(), records, page.more());
    }

    @Override
    public CompletableFuture<Void> cancel(Principal principal, TopicSpec topic, int partition, long offset) {
        permissions.checkOrOwns(principal, Operation.WRITE, topic);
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
        permissions.checkOrOwns(principal, Operation.WRITE, topic);
        return service.delete(principal, topic, name);
    }
}
