package io.gq.client.transaction;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.CoordinatorCalls;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Identities;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.NamedObject;
import io.gq.client.internal.TransactionLookup;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AbortPartitionTransactionRequest;
import io.gq.proto.v1.AbortTransactionRequest;
import io.gq.proto.v1.AbortTransactionResponse;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.TransactionInfo;
import io.gq.proto.v1.TransactionsGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Lists and aborts transactions. Calls block, for up to 10 s by default. This class is thread-safe. */
public final class Transactions {

    private final ClientRuntime runtime;
    private final Duration timeout;

    /** For internal use; call {@link io.gq.client.GqClient#transactions()} instead. */
    public Transactions(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(10));
    }

    private Transactions(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Returns a copy that applies the given timeout to each call. */
    public Transactions within(Duration limit) {
        return new Transactions(runtime, limit);
    }

    /**
     * Returns the transactions that are open or being completed, sorted by transactional id.
     *
     * @throws GqException if a coordinator does not respond
     */
    public List<TransactionDescription> list() {
        return list(false);
    }

    /** Like {@link #list()}, and includes the transactional ids that have no transaction in progress. */
    public List<TransactionDescription> listAll() {
        return list(true);
    }

    private List<TransactionDescription> list(boolean includeIdle) {
        Function<List<Integer>, ListTransactionsRequest> request = shards -> ListTransactionsRequest.newBuilder()
                .setIncludeIdle(includeIdle)
                .addAllShards(shards)
                .build();
        Map<String, TransactionDescription> byId = new TreeMap<>();
        try {
            new LeaderCalls(runtime, CoordinatorTopic.NAME, timeout)
                    .everyLeader(TransactionsGrpc.getListMethod(), request).stream()
                            .flatMap(response -> response.getTransactionsList().stream())
                            .forEach(info -> byId.put(info.getTransactionalId(), description(info)));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC) { // The first group or transaction creates the topic.
                throw e;
            }
        }
        return List.copyOf(byId.values());
    }

    /**
     * Describes one transactional id, also for a login that may abort its transaction but not list it.
     *
     * @throws GqException UNKNOWN_TRANSACTIONAL_ID
     */
    public TransactionDescription describe(String transactionalId) {
        return description(TransactionLookup.find(runtime, transactionalId, timeout)
                .orElseThrow(() -> TransactionLookup.unknown(transactionalId)));
    }

    private static TransactionDescription description(TransactionInfo info) {
        return new TransactionDescription(
                info.getTransactionalId(),
                info.getProducer().getProducerId(),
                info.getProducer().getProducerEpoch(),
                TransactionDescription.State.valueOf(info.getState()),
                Duration.ofMillis(info.getTimeoutMs()),
                info.getStartTimeMs() < 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(info.getStartTimeMs())),
                info.getPartitionsList().stream()
                        .map(partition -> new TopicPartition(partition.getTopic(), partition.getPartition()))
                        .toList(),
                info.getGroupsList());
    }

    /** Returns the transactions that are open in a partition, oldest first. The first one holds back its consumers. */
    public List<PartitionTransaction> list(TopicPartition partition) {
        ListPartitionTransactionsRequest request = ListPartitionTransactionsRequest.newBuilder()
                .setTopic(topic(partition))
                .setPartition(partition.partition())
                .build();
        return new LeaderCalls(runtime, partition.topic(), timeout)
                        .repeatable(partition.partition(), TransactionsGrpc.getListInPartitionMethod(), request)
                        .getTransactionsList()
                        .stream()
                        .map(open -> new PartitionTransaction(
                                open.getTransactionalId(), open.getProducerId(), open.getStartOffset()))
                        .sorted(Comparator.comparingLong(PartitionTransaction::startOffset))
                        .toList();
    }

    /**
     * Aborts the open transaction of an id. Its producer's commit fails with TRANSACTION_ABORTED. A retry within this call never
     * aborts the next transaction.
     *
     * @return false if no transaction was open
     * @throws GqException UNKNOWN_TRANSACTIONAL_ID; CONFLICT if another than the {@linkplain io.gq.client.GqClient#pins() pinned} one is open;
     *     OUTCOME_UNKNOWN if a response was lost and the transaction has ended, but the coordinator has no record of this abort
     */
    public boolean abort(String transactionalId) {
        AbortTransactionRequest request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        // One attempt may use the entire timeout, because an older coordinator cannot confirm a repeated one.
        Identities.Outcome<AbortTransactionResponse> outcome = runtime.identities()
                .atCoordinator(
                        new CoordinatorCalls(runtime, "transactional id", transactionalId),
                        TransactionsGrpc.getAbortMethod(),
                        request,
                        NamedObject.transaction(transactionalId),
                        timeout,
                        timeout);
        boolean aborted =
                outcome.response().map(AbortTransactionResponse::getAborted).orElse(false);
        if (!aborted && outcome.uncertain()) {
            throw new GqException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "The transaction of '" + transactionalId
                            + "' has ended, but a response was lost, so it may have been aborted or committed.");
        }
        return aborted;
    }

    /**
     * Aborts the transaction that a producer has open in a partition. This also works if its coordinator has lost the
     * transaction, as can happen in a recovery with data loss; then only this partition's records are aborted.
     *
     * @throws GqException INVALID_TRANSACTION_STATE if there is no such transaction, or it is being committed
     */
    public void abort(TopicPartition partition, long producerId) {
        AbortPartitionTransactionRequest request = AbortPartitionTransactionRequest.newBuilder()
                .setTopic(topic(partition))
                .setPartition(partition.partition())
                .setProducerId(producerId)
                .build();
        var method = runtime.identities()
                .pinned(TransactionsGrpc.getAbortInPartitionMethod(), NamedObject.topic(partition.topic()));
        var unused = new LeaderCalls(runtime, partition.topic(), timeout)
                .slow(
                        partition.partition(),
                        runtime.identities().current(method, NamedObject.transaction(partition, producerId), timeout),
                        request);
    }

    private static TopicRef topic(TopicPartition partition) {
        return TopicRef.newBuilder()
                .setName(Errors.checkTopic(partition.topic()))
                .build();
    }
}
