package io.gq.broker.half;

import io.gq.broker.security.Permissions;
import io.gq.core.half.CheckPolicy;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Acting for a producer group requires Write on the topic, and on the group's name as a transactional id; otherwise any
 * producer of the topic could read and decide another application's messages. Listing requires Read on the topic.
 * The topic's owner may also list them without their contents, and roll them back.
 */
record AuthorizedHalfMessages(Permissions permissions, HalfMessageService service) implements HalfMessageService {

    @Override
    public CompletableFuture<Long> prepare(Principal principal, Target target, CheckPolicy policy, ByteBuffer batch) {
        checkProducer(principal, target);
        return service.prepare(principal, target, policy, batch);
    }

    @Override
    public CompletableFuture<Long> commit(Principal principal, Target target) {
        checkProducer(principal, target);
        return service.commit(principal, target);
    }

    @Override
    public CompletableFuture<Void> rollback(Principal principal, Target target) {
        permissions.checkOrOwns(principal, Operation.WRITE, target.topic());
        permissions.checkOrOwns(
                principal, Operation.WRITE, Resource.transactionalId(target.id().group()), target.topic());
        return service.rollback(principal, target);
    }

    @Override
    public CompletableFuture<Void> postpone(Principal principal, Target target, int checks) {
        checkProducer(principal, target);
        return service.postpone(principal, target, checks);
    }

    @Override
    public CompletableFuture<Void> recheck(Principal principal, Target target) {
        checkProducer(principal, target);
        return service.recheck(principal, target);
    }

    @Override
    public CompletableFuture<List<Undecided>> pollChecks(
            Principal principal, TopicSpec topic, String group, Duration waitMax) {
        checkProducer(principal, topic, group);
        return permissions.whilePermitted(
                service.pollChecks(principal, topic, group, waitMax),
                () -> permissions.allows(principal, Operation.WRITE, topic)
                        && permissions.authorizer().allows(principal, Operation.WRITE, Resource.transactionalId(group)),
                () -> pollChecks(principal, topic, group, waitMax));
    }

    @Override
    public CompletableFuture<Page> list(
            Principal principal, TopicSpec topic, int partition, Filter filter, long fromOffset) {
        boolean readable = permissions.checkListing(principal, topic);
        return service.list(principal, topic, partition, filter, fromOffset)
                .thenApply(page -> readable ? page : withoutContents(page));
    }

    /** Clients expect at least one record, so each message keeps one that has no key, value or headers. */
    private static Page withoutContents(Page page) {
        List<Undecided> messages = page.messages().stream()
                .map(each -> {
                    RecordBatchBuilder blank = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
                    blank.append(each.preparedMs(), null, null, List.of());
                    return new Undecided(
                            each.id(),
                            each.partition(),
                            each.offset(),
                            each.preparedMs(),
                            each.checks(),
                            each.nextCheckMs(),
                            blank.build());
                })
                .toList();
        return new Page(messages, page.nextOffset());
    }

    private void checkProducer(Principal principal, Target target) {
        checkProducer(principal, target.topic(), target.id().group());
    }

    private void checkProducer(Principal principal, TopicSpec topic, String group) {
        permissions.check(principal, Operation.WRITE, topic);
        permissions.authorizer().check(principal, Operation.WRITE, Resource.transactionalId(group));
    }
}
