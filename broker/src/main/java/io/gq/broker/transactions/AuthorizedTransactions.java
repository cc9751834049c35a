package io.gq.broker.transactions;

import io.gq.broker.security.Permissions;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions for a transactional id, and for the topics and groups of its transaction, by Kafka's rules. A topic's owner may
 * also see and abort the transactions that are open in it.
 */
record AuthorizedTransactions(Permissions permissions, TransactionService service) implements TransactionService {

    @Override
    public NodeId coordinator(Principal principal, String transactionalId) {
        // Only the coordinator knows the transaction's topics, and its address reveals nothing about the id.
        if (!dependsOnTopics(principal, Operation.DESCRIBE, transactionalId)) {
            check(principal, Operation.DESCRIBE, transactionalId);
        }
        return service.coordinator(principal, transactionalId);
    }

    @Override
    public CompletableFuture<ProducerIdentity> initProducer(
            Principal principal, String transactionalId, Duration timeout, @Nullable ProducerIdentity current) {
        check(principal, Operation.WRITE, transactionalId);
        return service.initProducer(principal, transactionalId, timeout, current);
    }

    @Override
    public CompletableFuture<Void> addPartitions(
            Principal principal, Producer producer, List<TopicPartition> partitions) {
        check(principal, Operation.WRITE, producer.transactionalId());
        partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .forEach(topic -> permissions.check(principal, Operation.WRITE, TopicSpec.named(topic)));
        return service.addPartitions(principal, producer, partitions);
    }

    @Override
    public CompletableFuture<Void> addOffsets(Principal principal, Producer producer, String group) {
        check(principal, Operation.WRITE, producer.transactionalId());
        permissions.checkGroup(principal, Operation.READ, group);
        return service.addOffsets(principal, producer, group);
    }

    @Override
    public CompletableFuture<ProduceService.Produced> produce(
            Principal principal,
            String transactionalId,
            Protocol protocol,
            TopicSpec topic,
            int partition,
            ByteBuffer batch,
            Duration timeout) {
        check(principal, Operation.WRITE, transactionalId);
        permissions.check(principal, Operation.WRITE, topic);
        return service.produce(principal, transactionalId, protocol, topic, partition, batch, timeout);
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commitOffsets(
            Principal principal,
            Producer producer,
            Protocol protocol,
            ClassicGroupService.Membership member,
            List<GroupService.Offset> offsets) {
        check(principal, Operation.WRITE, producer.transactionalId());
        permissions.checkGroup(principal, Operation.READ, member.group());
        return permissions.commitPermitted(
                principal,
                offsets,
                permitted -> service.commitOffsets(principal, producer, protocol, member, permitted));
    }

    @Override
    public CompletableFuture<GroupOffsets> offsets(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.offsets(principal, group)
                .thenApply(found -> new GroupOffsets(
                        permissions.visible(principal, found.committed(), GroupService.Offset::name),
                        found.unstable()));
    }

    @Override
    public CompletableFuture<ProducerIdentity> end(
            Principal principal, Producer producer, Protocol protocol, boolean commit) {
        check(principal, Operation.WRITE, producer.transactionalId());
        return service.end(principal, producer, protocol, commit);
    }

    @Override
    public CompletableFuture<ProducerIdentity> commit(Principal principal, Producer producer, Written written) {
        check(principal, Operation.WRITE, producer.transactionalId());
        return service.commit(principal, producer, written);
    }

    @Override
    public CompletableFuture<List<Description>> list(Principal principal, List<Integer> shards) {
        return service.list(principal, shards).thenApply(all -> listed(principal, all));
    }

    @Override
    public CompletableFuture<List<Description>> listRecentlyLed(Principal principal) {
        return service.listRecentlyLed(principal).thenApply(all -> listed(principal, all));
    }

    @Override
    public List<Description> list(Principal principal) {
        return listed(principal, service.list(principal));
    }

    private List<Description> listed(Principal principal, List<Description> all) {
        return all.stream()
                .filter(each -> permissions
                        .authorizer()
                        .allowsOrOwns(
                                principal,
                                Operation.DESCRIBE,
                                Resource.transactionalId(each.producer().transactionalId()),
                                held(each)))
                .map(each -> visible(principal, each))
                .toList();
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String transactionalId) {
        return checked(
                principal,
                Operation.DESCRIBE,
                transactionalId,
                check -> service.describe(principal, transactionalId).thenApply(found -> {
                    check.accept(found);
                    return visible(principal, found);
                }));
    }

    @Override
    public CompletableFuture<Description> describeForAbort(Principal principal, String transactionalId) {
        return abortsAny(principal)
                        || permissions
                                .authorizer()
                                .allows(principal, Operation.WRITE, Resource.transactionalId(transactionalId))
                ? service.describe(principal, transactionalId).thenApply(found -> visible(principal, found))
                : describe(principal, transactionalId);
    }

    @Override
    public CompletableFuture<List<PartitionProducer>> describeProducers(
            Principal principal, TopicSpec topic, int partition) {
        // A caller who may abort any transaction must be able to name the one that it means.
        boolean readable = (permissions.allows(principal, Operation.READ, topic) || !abortsAny(principal))
                && permissions.checkListing(principal, topic);
        return service.describeProducers(principal, topic, partition)
                .thenApply(producers -> producers.stream()
                        .filter(each -> readable || each.transactionStartOffset() >= 0)
                        .map(each -> visible(principal, topic, each))
                        .toList());
    }

    /** Whoever may write with the id could abort its transaction by fencing the producer, so that suffices. */
    @Override
    public CompletableFuture<Boolean> abort(
            Principal principal, String transactionalId, Consumer<Description> further) {
        if (abortsAny(principal)) {
            permissions.authorizer().check(principal, Operation.ALTER, Resource.CLUSTER); // for the audit log
            return service.abort(principal, transactionalId, further);
        }
        return checked(
                principal,
                Operation.WRITE,
                transactionalId,
                check -> service.abort(principal, transactionalId, check.andThen(further)));
    }

    @Override
    public CompletableFuture<Void> abortInPartition(
            Principal principal, TopicSpec topic, int partition, long producerId, Consumer<String> further) {
        permissions.checkOrOwns(principal, Operation.ALTER, Resource.CLUSTER, topic);
        Consumer<String> check = transactionalId -> {
            if (!abortsAny(principal)) {
                // An ACL that denies the transactional id also binds the topic's owner.
                permissions.checkOrOwns(principal, Operation.WRITE, Resource.transactionalId(transactionalId), topic);
            }
        };
        return service.abortInPartition(principal, topic, partition, producerId, check.andThen(further));
    }

    /** Checks the permission before the call if possible. Otherwise the call must pass the transaction to the check that it is given. */
    private <T> CompletableFuture<T> checked(
            Principal principal,
            Operation operation,
            String transactionalId,
            Function<Consumer<Description>, CompletableFuture<T>> call) {
        if (!dependsOnTopics(principal, operation, transactionalId)) {
            check(principal, operation, transactionalId);
            return call.apply(found -> {});
        }
        Consumer<Description> check = found -> permissions
                .authorizer()
                .checkOrOwns(principal, operation, Resource.transactionalId(transactionalId), held(found));
        return CompletableFuture.completedFuture(check).thenCompose(call).exceptionallyCompose(failure -> {
            if (failure.getCause() instanceof BrokerException e && e.code() == ErrorCode.UNKNOWN_TRANSACTIONAL_ID) {
                check(principal, operation, transactionalId); // the caller must not learn which ids exist
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** Whether the caller lacks the permission, but might own a topic of the transaction. */
    private boolean dependsOnTopics(Principal principal, Operation operation, String transactionalId) {
        return !permissions.authorizer().allows(principal, operation, Resource.transactionalId(transactionalId))
                && permissions.authorizer().allowsAny(principal, Operation.DELETE, ResourceType.TOPIC);
    }

    private static List<String> held(Description transaction) {
        return transaction.partitions().stream()
                .map(TopicPartition::topic)
                .distinct()
                .toList();
    }

    private Description visible(Principal principal, Description transaction) {
        return new Description(
                transaction.producer(),
                transaction.state(),
                transaction.timeout(),
                transaction.startTimeMs(),
                permissions.visible(principal, transaction.partitions(), TopicPartition::topic),
                transaction.groups().stream()
                        .filter(group -> mayDescribe(principal, Resource.group(group)))
                        .toList());
    }

    private PartitionProducer visible(Principal principal, TopicSpec topic, PartitionProducer producer) {
        List<String> held = producer.transactionStartOffset() >= 0
                ? permissions.name(topic).stream().toList()
                : List.of();
        return permissions
                        .authorizer()
                        .allowsOrOwns(
                                principal,
                                Operation.DESCRIBE,
                                Resource.transactionalId(producer.transactionalId()),
                                held)
                ? producer
                : new PartitionProducer(
                        producer.producerId(),
                        producer.epoch(),
                        producer.lastSequence(),
                        producer.lastTimestampMs(),
                        producer.transactionStartOffset(),
                        "");
    }

    private boolean abortsAny(Principal principal) {
        return permissions.authorizer().allows(principal, Operation.ALTER, Resource.CLUSTER);
    }

    private boolean mayDescribe(Principal principal, Resource resource) {
        return permissions.authorizer().allows(principal, Operation.DESCRIBE, resource);
    }

    private void check(Principal principal, Operation operation, String transactionalId) {
        permissions.authorizer().check(principal, operation, Resource.transactionalId(transactionalId));
    }
}
