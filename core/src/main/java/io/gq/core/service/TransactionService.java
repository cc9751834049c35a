package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicPartition;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transactions across partitions and consumer offsets.
 *
 * <p>Unless stated otherwise, this broker must coordinate the transactional id: it must lead the partition of {@link
 * io.gq.core.CoordinatorTopic} that {@code shardOf} gives for the id. A method reports a failure as a {@link BrokerException}, either thrown
 * or in its result. Every call is safe to retry. Thread-safe; no method blocks.
 *
 * <p>Any call that names a {@link Producer} can fail with:
 *
 * <ul>
 *   <li>PRODUCER_FENCED: a newer producer has the transactional id.
 *   <li>TRANSACTION_ABORTED: the broker aborted the transaction, after its timeout or for an operator. The producer recovers by calling
 *       {@link #end} to abort under {@link Protocol#IMPLICIT}, or {@link #initProducer} with its identity.
 *   <li>UNKNOWN_TRANSACTIONAL_ID: the id has expired, or it belongs to another producer id.
 *   <li>TRANSACTION_COMPLETING: the previous transaction is still being completed.
 * </ul>
 */
public interface TransactionService {

    /** The maximum length of a transactional id. */
    int ID_MAX = 1024;

    Duration TIMEOUT_MAX = Duration.ofHours(24);

    /** How partitions join a transaction, and whether completing it changes the producer's epoch. */
    enum Protocol {
        /** Kafka's original protocol: the producer adds partitions and groups before it uses them, and keeps its epoch. */
        EXPLICIT,
        /** KIP-890 and the SDK: the first write adds a partition or group, and every transaction has a new epoch. */
        IMPLICIT
    }

    record Producer(String transactionalId, long producerId, int epoch) {}

    /** @param count how many records the transaction has in the partition */
    record Records(TopicId topic, int partition, long count) {}

    /**
     * What a producer reports as acknowledged in its transaction.
     *
     * @param any whether there is anything, listed or not
     * @param offsets by group, the latest of each partition
     */
    record Written(boolean any, List<Records> records, Map<String, List<GroupService.Offset>> offsets) {
        /** Kafka's clients commit only after a write, but their protocol cannot list it. */
        public static final Written UNLISTED = new Written(true, List.of(), Map.of());

        public Written {
            records = List.copyOf(records);
            offsets = Map.copyOf(offsets);
        }

        public static Written of(List<Records> records, Map<String, List<GroupService.Offset>> offsets) {
            return new Written(!records.isEmpty() || !offsets.isEmpty(), records, offsets);
        }
    }

    enum State {
        /** The producer has not started a transaction since it was initialized. */
        EMPTY,
        OPEN,
        /** The decision is final, and its markers are being written. */
        COMMITTING,
        ABORTING,
        COMMITTED,
        ABORTED
    }

    /**
     * @param startTimeMs when the open or completing transaction started, in milliseconds since the epoch; else -1
     * @param partitions those of the open or completing transaction whose topics still exist
     * @param groups those for which that transaction commits offsets
     */
    record Description(
            Producer producer,
            State state,
            Duration timeout,
            long startTimeMs,
            List<TopicPartition> partitions,
            List<String> groups) {
        public Description {
            partitions = List.copyOf(partitions);
            groups = List.copyOf(groups);
        }

        public Identity identity() {
            return Identity.ofTransaction(
                    producer.transactionalId(), producer.producerId(), producer.epoch(), startTimeMs);
        }
    }

    /**
     * An idempotent or transactional producer, as one partition knows it.
     *
     * @param transactionStartOffset the first offset of its open transaction, or -1
     * @param transactionalId empty unless it has an open transaction
     */
    record PartitionProducer(
            long producerId,
            int epoch,
            int lastSequence,
            long lastTimestampMs,
            long transactionStartOffset,
            String transactionalId) {}

    /**
     * @param committed the committed offsets of the topics that still exist, including those of unstable partitions
     * @param unstable the partitions for which an incomplete transaction has staged an offset
     */
    record GroupOffsets(List<GroupService.Offset> committed, List<GroupService.Partitions> unstable) {
        public GroupOffsets {
            committed = List.copyOf(committed);
            unstable = List.copyOf(unstable);
        }
    }

    /** Returns the broker that coordinates the transactional id, which need not exist. Any broker serves this. */
    NodeId coordinator(Principal principal, String transactionalId);

    /**
     * Fences earlier producers with this id and aborts their open transaction. Completes when that abort is complete. A new id starts at
     * epoch 0.
     *
     * @param timeout after which the broker aborts an open transaction; INVALID_TRANSACTION_TIMEOUT above {@link #TIMEOUT_MAX}
     * @param current null for a new producer; a running producer passes its identity to get a new epoch, unless it has been fenced
     */
    CompletableFuture<ProducerIdentity> initProducer(
            Principal principal, String transactionalId, Duration timeout, @Nullable ProducerIdentity current);

    /** Adds all partitions or none, and opens a transaction if none is open. Needed only under {@link Protocol#EXPLICIT}. */
    CompletableFuture<Void> addPartitions(Principal principal, Producer producer, List<TopicPartition> partitions);

    /** Like {@link #addPartitions}, for a group whose offsets the transaction will commit. */
    CompletableFuture<Void> addOffsets(Principal principal, Producer producer, String group);

    /**
     * Like {@link ProduceService#produce}, for a batch that has the transactional attribute. This broker must lead the partition. Sequences
     * start at 0 in each epoch.
     *
     * <p>Fails with INVALID_TRANSACTION_STATE if the partition is not part of an open transaction, and with UNSUPPORTED_IN_TRANSACTION for
     * delayed records, deduplicating topics and topics with {@code durability=replicated}.
     */
    CompletableFuture<ProduceService.Produced> produce(
            Principal principal,
            String transactionalId,
            Protocol protocol,
            TopicSpec topic,
            int partition,
            ByteBuffer batch,
            Duration timeout);

    /**
     * Stages offsets that take effect when the transaction commits. This broker must coordinate the <em>group</em>.
     *
     * @param member with its generation or member epoch; with an empty member id and a negative generation, membership is not checked
     * @return for each offset null on success, or the reason it was rejected
     */
    CompletableFuture<List<@Nullable BrokerException>> commitOffsets(
            Principal principal,
            Producer producer,
            Protocol protocol,
            ClassicGroupService.Membership member,
            List<GroupService.Offset> offsets);

    /**
     * Returns a group's offsets for a reader that requires stable ones (Kafka's {@code require_stable}); none if the group does not exist.
     * This broker must coordinate the <em>group</em>. Does not wait, unlike {@link GroupService#committed}.
     */
    CompletableFuture<GroupOffsets> offsets(Principal principal, String group);

    /**
     * Commits or aborts the open transaction. Completes when every partition and group has the decision. After a retriable failure or a
     * timeout the decision may have been made: repeat the call, from any connection, to learn the outcome. Under {@link Protocol#IMPLICIT}
     * a transaction without writes can be ended too.
     *
     * @return the identity for the next transaction, which under {@link Protocol#EXPLICIT} is unchanged; INVALID_TRANSACTION_STATE if the
     *     opposite decision was made
     */
    CompletableFuture<ProducerIdentity> end(Principal principal, Producer producer, Protocol protocol, boolean commit);

    /**
     * Commits like {@link #end} under {@link Protocol#IMPLICIT}, unless the cluster has lost a part of what was written. Then it fails with
     * TRANSACTION_ABORTED, or with INVALID_TRANSACTION_STATE if it has lost the entire transaction.
     */
    CompletableFuture<ProducerIdentity> commit(Principal principal, Producer producer, Written written);

    /**
     * Returns every acknowledged transactional id of the shards, or fails with a retriable code unless this broker leads all of them.
     *
     * @param shards empty: those that this broker leads
     */
    CompletableFuture<List<Description>> list(Principal principal, List<Integer> shards);

    /** Like {@link KafkaGroupService#listRecentlyLed}, for transactional ids. */
    CompletableFuture<List<Description>> listRecentlyLed(Principal principal);

    /** Returns the transactional ids that this broker coordinates, in every state. Unconfirmed, and cheap enough for a metrics scrape. */
    List<Description> list(Principal principal);

    /** Fails with UNKNOWN_TRANSACTIONAL_ID if the id does not exist. */
    CompletableFuture<Description> describe(Principal principal, String transactionalId);

    /** Like {@link #describe}, and also for a caller who may only abort the transaction, so that it can name the one that it means. */
    default CompletableFuture<Description> describeForAbort(Principal principal, String transactionalId) {
        return describe(principal, transactionalId);
    }

    /** This broker must lead the partition. */
    CompletableFuture<List<PartitionProducer>> describeProducers(Principal principal, TopicSpec topic, int partition);

    /**
     * Aborts the open transaction for an operator, and completes when the abort is complete.
     *
     * @return false if no transaction was open; CONFLICT if the principal expects another than the open one; true again if it expects the
     *     one that an operator aborted last
     */
    default CompletableFuture<Boolean> abort(Principal principal, String transactionalId) {
        return abort(principal, transactionalId, transaction -> {});
    }

    /**
     * As the other {@code abort}, but only the transaction that passed the check is aborted, even if the id has started another since.
     *
     * @param check throws a {@link BrokerException} to reject the call
     */
    CompletableFuture<Boolean> abort(Principal principal, String transactionalId, Consumer<Description> check);

    /**
     * Aborts the transaction that a producer has open in a partition, which this broker must lead. If its coordinator knows the transaction,
     * all of it is aborted. Otherwise, as after a recovery with data loss, only this partition's records are.
     *
     * <p>Fails with INVALID_TRANSACTION_STATE if the producer has no open transaction here, or if it is already being committed.
     * Succeeds if the principal expects a transaction that has been aborted.
     */
    default CompletableFuture<Void> abortInPartition(
            Principal principal, TopicSpec topic, int partition, long producerId) {
        return abortInPartition(principal, topic, partition, producerId, transactionalId -> {});
    }

    /** @param check receives the transactional id, and throws a {@link BrokerException} to reject the call */
    CompletableFuture<Void> abortInPartition(
            Principal principal, TopicSpec topic, int partition, long producerId, Consumer<String> check);
}
