package io.gq.broker.transactions;

import io.gq.broker.groups.ShardListings;
import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig;
import io.gq.coordinator.Participants;
import io.gq.coordinator.TransactionCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.proto.v1.TransactionParticipants;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves transactions from the coordinator shards and partitions that this broker leads. Thread-safe. */
final class ShardedTransactions implements TransactionService {

    private final TransactionRouter peers;
    private final PartitionProduceService produce;
    private final TenantStorage tenants;
    private final Function<TopicImage, TopicConfig> topicConfig;
    private final ImageHolder images;
    private final Router router;
    private final ShardedGroupService shards;
    private final Deadline deadline;

    ShardedTransactions(
            TransactionRouter peers,
            PartitionProduceService produce,
            TenantStorage tenants,
            Function<TopicImage, TopicConfig> topicConfig) {
        this.peers = peers;
        this.produce = produce;
        this.tenants = tenants;
        this.topicConfig = topicConfig;
        this.images = peers.images();
        this.router = peers.local().router();
        this.shards = peers.local().shards();
        this.deadline = peers.deadline();
    }

    @Override
    public NodeId coordinator(Principal principal, String transactionalId) {
        return shards.leaderOf(transactionalId);
    }

    @Override
    public CompletableFuture<ProducerIdentity> initProducer(
            Principal principal, String transactionalId, Duration timeout, @Nullable ProducerIdentity current) {
        return deadline.run(() -> coordinator(transactionalId).init(transactionalId, timeout, current));
    }

    @Override
    public CompletableFuture<Void> addPartitions(
            Principal principal, Producer producer, List<TopicPartition> partitions) {
        return deadline.run(() -> {
            TransactionCoordinator coordinator = coordinator(producer.transactionalId());
            Map<TopicId, List<Integer>> byTopic = new HashMap<>();
            for (TopicPartition partition : partitions) {
                TopicImage topic = writable(TopicSpec.named(partition.topic()), partition.partition());
                tenants.checkReserve(topic.name()); // the partition gets a marker even if nothing is produced
                byTopic.computeIfAbsent(topic.id(), id -> new ArrayList<>()).add(partition.partition());
            }
            return coordinator
                    .enlist(producer, Participants.of(byTopic, images.image().version()), true)
                    .thenApply(number -> null);
        });
    }

    @Override
    public CompletableFuture<Void> addOffsets(Principal principal, Producer producer, String group) {
        return deadline.run(() -> coordinator(producer.transactionalId())
                .enlist(producer, Participants.ofGroup(group), true)
                .thenApply(number -> null));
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
        TopicImage found;
        try {
            requireFeature();
            found = writable(topic, partition);
            checkSupported(found);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
        // By id, so that the batch cannot go to a recreated topic that the coordinator would not mark.
        TopicSpec exact = new TopicSpec(Optional.of(found.id()), found.name());
        return produce.produce(
                exact, partition, batch, timeout, new PartitionProduceService.Transaction(transactionalId, () -> {
                    RecordBatch header = RecordBatch.at(batch, batch.position());
                    return peers.enlist(
                            new Producer(transactionalId, header.producerId(), header.producerEpoch()),
                            Participants.of(
                                    Map.of(found.id(), List.of(partition)),
                                    images.image().version()),
                            protocol == Protocol.IMPLICIT);
                }));
    }

    private TopicImage writable(TopicSpec spec, int partition) {
        TopicImage topic = router.topic(spec);
        var unused = Router.partition(topic, partition);
        if (TopicName.isInternal(topic.name())) {
            throw new BrokerException(
                    ErrorCode.INVALID_TOPIC, "Topic " + topic.name() + " is internal; clients cannot produce to it.");
        }
        return topic;
    }

    private void checkSupported(TopicImage topic) {
        if (topicConfig.apply(topic).durability() == TopicConfig.Durability.REPLICATED) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_IN_TRANSACTION,
                    "Topic '" + topic.name()
                            + "' has durability=replicated, so a power loss could leave half a transaction."
                            + " Use a topic with durability=fsync.");
        }
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commitOffsets(
            Principal principal,
            Producer producer,
            Protocol protocol,
            ClassicGroupService.Membership member,
            List<GroupService.Offset> offsets) {
        return deadline.run(() -> {
            requireFeature();
            TransactionParticipants group = Participants.ofGroup(member.group());
            return shards.at(
                    member.group(),
                    coordinator -> coordinator
                            .transactionalOffsets()
                            .stage(
                                    producer,
                                    member,
                                    offsets,
                                    () -> peers.enlist(producer, group, protocol == Protocol.IMPLICIT)));
        });
    }

    @Override
    public CompletableFuture<GroupOffsets> offsets(Principal principal, String group) {
        return deadline.run(() -> {
            // While a restarted broker replays old metadata, a topic would look deleted.
            ClusterImage unused = images.current();
            return shards.coordinator(group)
                    .transactionalOffsets()
                    .offsets(group)
                    .thenCompose(all -> shards.ofExistingTopics(all.committed())
                            .thenApply(existing -> new GroupOffsets(existing, all.unstable())));
        });
    }

    @Override
    public CompletableFuture<ProducerIdentity> end(
            Principal principal, Producer producer, Protocol protocol, boolean commit) {
        return deadline.run(
                () -> coordinator(producer.transactionalId()).end(producer, commit, protocol == Protocol.IMPLICIT));
    }

    @Override
    public CompletableFuture<ProducerIdentity> commit(Principal principal, Producer producer, Written written) {
        return deadline.run(() -> coordinator(producer.transactionalId()).commit(producer, written));
    }

    @Override
    public CompletableFuture<List<Description>> list(Principal principal, List<Integer> wanted) {
        return shards.listings().led(wanted).thenApply(this::descriptions);
    }

    @Override
    public CompletableFuture<List<Description>> listRecentlyLed(Principal principal) {
        return shards.listings().recentlyLed(false).thenApply(this::descriptions);
    }

    private List<Description> descriptions(List<ShardListings.Listed> listed) {
        ClusterImage image = images.image();
        return listed.stream()
                .flatMap(one -> one.coordinator().transactionRecords().stream())
                .map(record -> TransactionDescriptions.of(record, image))
                .toList();
    }

    @Override
    public List<Description> list(Principal principal) {
        ClusterImage image = images.image();
        return shards.leading().stream()
                .flatMap(shard -> shard.transactions().list().stream())
                .map(record -> TransactionDescriptions.of(record, image))
                .toList();
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String transactionalId) {
        return deadline.run(() -> shards.coordinator(transactionalId)
                .transactions()
                .describe(transactionalId)
                .thenApply(record -> TransactionDescriptions.of(record, images.image())));
    }

    @Override
    public CompletableFuture<List<PartitionProducer>> describeProducers(
            Principal principal, TopicSpec topic, int partition) {
        return deadline.run(() -> current(topic, partition).thenApply(TransactionDescriptions::producers));
    }

    @Override
    public CompletableFuture<Boolean> abort(Principal principal, String transactionalId, Consumer<Description> check) {
        return deadline.run(() -> {
            requireFeature();
            return shards.describeTransaction(transactionalId).thenCompose(record -> {
                // The check comes later, because an aborted transaction no longer names the topic that its caller owns.
                if (principal
                        .expectedId(Identity.Kind.TRANSACTION, transactionalId)
                        .filter(id -> !id.isEmpty())
                        .equals(Optional.of(record.getAbortedIdentity()))) {
                    return CompletableFuture.completedFuture(true);
                }
                Description found = TransactionDescriptions.of(record, images.image());
                check.accept(found);
                if (found.state() == State.OPEN) {
                    principal.requireExpected(found.identity());
                }
                return coordinator(transactionalId).abort(record);
            });
        });
    }

    @Override
    public CompletableFuture<Void> abortInPartition(
            Principal principal, TopicSpec topic, int partition, long producerId, Consumer<String> check) {
        return deadline.run(() -> current(router.expected(principal, topic), partition)
                .thenCompose(replica -> {
                    String name = Identity.transactionName(replica.name(), producerId);
                    if (principal
                            .expectedId(Identity.Kind.PARTITION_TRANSACTION, name)
                            .filter(offset -> offset.matches("\\d{1,18}")
                                    && replica.transactions().isAborted(producerId, Long.parseLong(offset)))
                            .isPresent()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    OpenTransaction open = replica.transactions().open(producerId);
                    if (open == null) {
                        throw new BrokerException(
                                ErrorCode.INVALID_TRANSACTION_STATE,
                                "Producer " + producerId + " has no open transaction in " + replica.name() + ".");
                    }
                    check.accept(open.transactionalId());
                    principal.requireExpected(Identity.Kind.PARTITION_TRANSACTION.of(name, open.firstOffset()));

                    return OrphanedTransactions.resolve(peers, replica, open, true)
                            .thenApply(written -> null);
                }));
    }

    private CompletableFuture<HostedPartition> current(TopicSpec topic, int partition) {
        HostedPartition replica = router.leader(topic, partition);
        return replica.group().readBarrier(deadline.timeout()).thenApply(done -> replica);
    }

    private TransactionCoordinator coordinator(String transactionalId) {
        requireFeature();
        return shards.coordinator(transactionalId).transactions();
    }

    /** Uses current metadata, because a restarted broker replays those of a lower feature level. */
    private void requireFeature() {
        if (images.current().featureLevel() < Feature.TRANSACTIONS.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Transactions require feature level " + Feature.TRANSACTIONS.level()
                            + ". Upgrade every broker, then run gq-admin finalize-upgrade.");
        }
    }
}
