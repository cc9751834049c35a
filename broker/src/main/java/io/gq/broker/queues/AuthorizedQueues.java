package io.gq.broker.queues;

import io.gq.broker.security.Permissions;
import io.gq.broker.security.ResourceNames;
import io.gq.core.BrokerException;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepRequest;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.WorkStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue is authorized like a consumer group of the same name, together with the topics that the call reads or writes. The owners of its
 * topic and its dead-letter topic may also see and delete it. An ACL that denies an operation on a share group also denies it on the
 * group's queues, which have other names.
 */
record AuthorizedQueues(Permissions permissions, QueueService service) implements QueueService {

    @Override
    public CompletableFuture<Queue> create(Principal principal, NewQueue queue) {
        checkCreate(principal, queue);
        return service.create(principal, queue);
    }

    @Override
    public void validate(Principal principal, NewQueue queue, int partitions) {
        checkCreate(principal.inDryRun(), queue);
        service.validate(principal, queue, partitions);
    }

    @Override
    public CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change) {
        checkQueue(principal, Operation.ALTER_CONFIGS, name);
        return service.alter(principal, name, before -> {
            QueuePolicy after = change.apply(before);
            if (QueueConfig.discardsDeadLetters(before.config()) && !QueueConfig.discardsDeadLetters(after.config())) {
                checkTopic(
                        principal, Operation.WRITE, after.deadLetterTopic()); // an AMQP declaration does not check it
            }
            return after;
        });
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        checkQueueOrOwns(principal, Operation.DELETE, name);
        return service.delete(principal, name);
    }

    @Override
    public List<Queue> list(Principal principal) {
        return service.list(principal).stream()
                .filter(queue -> maySee(principal, queue.name()))
                .toList();
    }

    @Override
    public Optional<Queue> find(Principal principal, String name) {
        return service.find(principal, name).filter(queue -> maySee(principal, name));
    }

    private boolean maySee(Principal principal, String queue) {
        return permissions.authorizer().allowsOrOwns(principal, Operation.DESCRIBE, Resource.group(queue), held(queue))
                && !shareGroupDenies(principal, Operation.DESCRIBE, queue);
    }

    @Override
    public int featureLevel() {
        return service.featureLevel();
    }

    @Override
    public CompletableFuture<Lease> lease(Principal principal, String queue, LeaseRequest request, Duration waitMax) {
        checkRead(principal, queue);
        return permissions.whilePermitted(
                service.lease(principal, queue, request, waitMax),
                () -> permissions.authorizer().allows(principal, Operation.READ, Resource.group(queue))
                        && !shareGroupDenies(principal, Operation.READ, queue)
                        && topics(queue)
                                .allMatch(topics -> permissions.allows(principal, Operation.READ, topics.topic())),
                () -> lease(principal, queue, request, Duration.ZERO));
    }

    @Override
    public WorkStream subscribe(
            Principal principal, String queue, LeaseRequest request, Duration creditMax, WorkStream.Receiver receiver) {
        return AuthorizedWorkStream.open(
                permissions.authorizer(),
                () -> checkRead(principal, queue),
                receiver,
                watched -> service.subscribe(principal, queue, request, creditMax, watched));
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> settle(
            Principal principal, String queue, List<Settlement> settlements) {
        checkRead(principal, queue);
        return service.settle(principal, queue, settlements);
    }

    @Override
    public Saves saveSteps(
            Principal principal, String queue, List<StepRequest> requests, List<Settlement> settlements) {
        checkRead(principal, queue);
        return service.saveSteps(principal, queue, requests, settlements);
    }

    @Override
    public CompletableFuture<Void> signal(Principal principal, String queue, JobSignal signal) {
        checkRead(principal, queue);
        return service.signal(principal, queue, signal);
    }

    @Override
    public CompletableFuture<List<QueueDepth>> depth(Principal principal, String queue) {
        checkQueueOrOwns(principal, Operation.DESCRIBE, queue);
        return service.depth(principal, queue);
    }

    @Override
    public CompletableFuture<JobPage> jobs(Principal principal, String queue, JobQuery query) {
        checkRead(principal, queue); // payloads and results are data
        return service.jobs(principal, queue, query);
    }

    @Override
    public CompletableFuture<List<@Nullable String>> otherTypes(
            Principal principal, String queue, int partition, List<KnownJob> jobs) {
        checkQueueOrOwns(principal, Operation.DESCRIBE, queue);
        topics(queue).forEach(topics -> checkTopic(principal, Operation.WRITE, topics.topic()));
        return service.otherTypes(principal, queue, partition, jobs);
    }

    @Override
    public CompletableFuture<BatchTally> batch(Principal principal, String queue, String batch) {
        checkRead(principal, queue);
        return service.batch(principal, queue, batch);
    }

    @Override
    public CompletableFuture<Long> purge(Principal principal, String queue, int partition) {
        checkPurge(principal, queue);
        return service.purge(principal, queue, partition);
    }

    @Override
    public CompletableFuture<Long> cancelCompletions(Principal principal, String queue, int partition) {
        checkPurge(principal, queue);
        return service.cancelCompletions(principal, queue, partition);
    }

    private void checkPurge(Principal principal, String queue) {
        checkQueue(principal, Operation.DELETE, queue);
        // Purging a job queue also cancels the topic's delayed records, which its other readers are waiting for.
        topics(queue)
                .filter(ResourceNames.QueueTopics::jobs)
                .forEach(topics -> checkTopic(principal, Operation.WRITE, topics.topic()));
    }

    @Override
    public CompletableFuture<WorkerPage> workers(Principal principal, String queue, String after, int max) {
        checkQueue(principal, Operation.DESCRIBE, queue);
        return service.workers(principal, queue, after, max);
    }

    /** Every action needs to read, because its filters reveal keys and failure causes. */
    @Override
    public CompletableFuture<LetterScan.Page> deadLetters(Principal principal, LetterScan scan) {
        checkRead(principal, scan.queue());
        switch (scan.action()) {
            case COUNT -> {}
            case LIST, SHOW ->
                topics(scan.queue()).forEach(topics -> checkTopic(principal, Operation.READ, topics.deadLetterTopic()));
            case REDRIVE ->
                topics(scan.queue()).forEach(topics -> {
                    checkTopic(principal, Operation.READ, topics.deadLetterTopic());
                    checkTopic(principal, Operation.WRITE, topics.topic());
                });
            case DISCARD -> checkQueue(principal, Operation.DELETE, scan.queue());
        }
        return service.deadLetters(principal, scan);
    }

    /** The broker will write dead letters on the creator's behalf. */
    private void checkCreate(Principal principal, NewQueue queue) {
        checkQueue(principal, Operation.READ, queue.name());
        checkTopic(principal, Operation.READ, queue.topic());
        checkTopic(principal, Operation.WRITE, queue.deadLetterTopic());
        if (!QueueConfig.ofAmqp(queue.policy().config()).isEmpty()) {
            // They let the broker publish to an exchange, and delete the topic, on the creator's behalf.
            permissions.authorizer().check(principal, Operation.ALTER, Resource.CLUSTER);
        }
    }

    private void checkRead(Principal principal, String queue) {
        checkQueue(principal, Operation.READ, queue);
        topics(queue).forEach(topics -> checkTopic(principal, Operation.READ, topics.topic()));
    }

    private void checkQueue(Principal principal, Operation operation, String queue) {
        shareGroup(queue).forEach(group -> permissions.checkGroupNotDenied(principal, operation, group));
        permissions.checkGroup(principal, operation, queue);
    }

    private void checkQueueOrOwns(Principal principal, Operation operation, String queue) {
        shareGroup(queue).forEach(group -> permissions.checkGroupNotDenied(principal, operation, group));
        permissions.authorizer().checkOrOwns(principal, operation, Resource.group(queue), held(queue));
    }

    /** A cluster that only observes its ACLs still allows what they deny. */
    private boolean shareGroupDenies(Principal principal, Operation operation, String queue) {
        return shareGroup(queue)
                .map(Resource::group)
                .anyMatch(group -> permissions.authorizer().denies(principal, operation, group)
                        && !permissions.authorizer().allows(principal, operation, group));
    }

    private Stream<String> shareGroup(String queue) {
        return topics(queue).map(ResourceNames.QueueTopics::shareGroup).filter(group -> !group.isEmpty());
    }

    private void checkTopic(Principal principal, Operation operation, String topic) {
        permissions.check(principal, operation, TopicSpec.named(topic));
    }

    private List<String> held(String queue) {
        return topics(queue).flatMap(topics -> topics.held().stream()).toList();
    }

    private Stream<ResourceNames.QueueTopics> topics(String queue) {
        return permissions.names().queue(queue).stream();
    }
}
