package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Checks the caller's permissions for the queue, and on creation for its topics. */
record AuthorizedQueues(Authorizer authorizer, QueueService service) implements QueueService {

    @Override
    public CompletableFuture<Queue> create(Principal principal, NewQueue queue) {
        checkCreate(principal, queue);
        return service.create(principal, queue);
    }

    @Override
    public void validate(Principal principal, NewQueue queue, int partitions) {
        checkCreate(principal, queue);
        service.validate(principal, queue, partitions);
    }

    @Override
    public CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change) {
        check(principal, Operation.ALTER_QUEUE, name);
        return service.alter(principal, name, change);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        check(principal, Operation.DELETE_QUEUE, name);
        return service.delete(principal, name);
    }

    @Override
    public List<Queue> list(Principal principal) {
        return service.list(principal).stream()
                .filter(queue -> authorizer.allows(principal, Operation.DESCRIBE, Resource.queue(queue.name())))
                .toList();
    }

    @Override
    public int featureLevel() {
        return service.featureLevel();
    }

    /** Returns the service's own future, so that a cancellation reaches it. */
    @Override
    public CompletableFuture<Lease> lease(Principal principal, String queue, LeaseRequest request, Duration waitMax) {
        check(principal, Operation.FETCH, queue);
        return service.lease(principal, queue, request, waitMax);
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> settle(
            Principal principal, String queue, List<Settlement> settlements) {
        check(principal, Operation.FETCH, queue);
        return service.settle(principal, queue, settlements);
    }

    @Override
    public CompletableFuture<List<QueueDepth>> depth(Principal principal, String queue) {
        check(principal, Operation.DESCRIBE, queue);
        return service.depth(principal, queue);
    }

    @Override
    public CompletableFuture<JobPage> jobs(Principal principal, String queue, JobQuery query) {
        check(principal, Operation.FETCH, queue); // payloads and results are data
        return service.jobs(principal, queue, query);
    }

    @Override
    public CompletableFuture<Long> purge(Principal principal, String queue, int partition) {
        check(principal, Operation.PURGE_QUEUE, queue);
        return service.purge(principal, queue, partition);
    }

    @Override
    public CompletableFuture<WorkerPage> workers(Principal principal, String queue, String after, int max) {
        check(principal, Operation.DESCRIBE, queue);
        return service.workers(principal, queue, after, max);
    }

    @Override
    public CompletableFuture<LetterScan.Page> deadLetters(Principal principal, LetterScan scan) {
        Operation operation = switch (scan.action()) {
            case COUNT, LIST, SHOW -> Operation.FETCH;
            case REDRIVE -> Operation.PRODUCE;
            case DISCARD -> Operation.PURGE_QUEUE;
        };
        check(principal, operation, scan.queue());
        return service.deadLetters(principal, scan);
    }

    private void checkCreate(Principal principal, NewQueue queue) {
        authorizer.check(principal, Operation.FETCH, Resource.topic(queue.topic()));
        authorizer.check(principal, Operation.PRODUCE, Resource.topic(queue.deadLetterTopic()));
        check(principal, Operation.CREATE_QUEUE, queue.name());
    }

    private void check(Principal principal, Operation operation, String queue) {
        authorizer.check(principal, operation, Resource.queue(queue));
    }
}
