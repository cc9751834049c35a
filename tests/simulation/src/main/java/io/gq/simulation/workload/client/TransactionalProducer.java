package io.gq.simulation.workload.client;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitTransactionOffsetsRequest;
import io.gq.proto.v1.EndTransactionRequest;
import io.gq.proto.v1.InitTransactionalProducerRequest;
import io.gq.proto.v1.TransactionOffsets;
import io.gq.proto.v1.TransactionRecords;
import io.gq.proto.v1.TransactionalIdentity;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.testing.history.TransactionHistory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A transactional producer for one actor. After a transaction with any failure, the next one initializes the producer again. */
public final class TransactionalProducer implements AutoCloseable {

    private final Router router;
    private final Stage stage;
    private final String id;
    private final Duration timeout;
    private final BatchSender sender;
    private final Map<TopicPartition, TransactionRecords.Builder> written = new TreeMap<>();
    private final List<TransactionOffsets> staged = new ArrayList<>();
    private TransactionalIdentity identity = TransactionalIdentity.getDefaultInstance();
    private boolean initialized;
    private boolean incomplete;

    public TransactionalProducer(Router router, String id, Duration timeout) {
        this.router = router;
        this.stage = router.stage();
        this.id = id;
        this.timeout = timeout;
        this.sender = new BatchSender(router);
    }

    public String id() {
        return id;
    }

    public long producerId() {
        return identity.getProducerId();
    }

    /** Starts a transaction, and returns false if the coordinator is unavailable. By then, the previous one is decided. */
    public boolean begin() {
        written.clear();
        staged.clear();
        incomplete = false;
        if (initialized) {
            return true;
        }
        InitTransactionalProducerRequest request = InitTransactionalProducerRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        try {
            identity = router.atCoordinator(id, TransactionsGrpc.getInitProducerMethod(), request);
            initialized = true;
            stage.note(this + ": initialized");
        } catch (CallFailure e) {
            e.expect();
            stage.note(id + ": initialize -> " + e.code());
        }
        return initialized;
    }

    /** Unless the batch is acknowledged, the transaction can only be aborted. */
    public Produced send(Topic topic, int partitionNumber, Batch batch) {
        TopicPartition partition = topic.partition(partitionNumber);
        TransactionRecords.Builder records = written.computeIfAbsent(
                partition,
                any -> TransactionRecords.newBuilder().setTopicId(topic.id()).setPartition(partitionNumber));
        ByteBuffer bytes = batch.encode(stage.wallMs());
        RecordBatches.markTransactional(bytes);
        RecordBatches.stampProducer(
                bytes, identity.getProducerId(), (short) identity.getProducerEpoch(), (int) records.getCount());
        records.setCount(records.getCount() + batch.records().size());
        Produced result =
                sender.send(partition, id, List.of(ByteString.copyFrom(bytes))).get(0);
        stage.note(this + ": produce " + batch + " to " + partition + " -> " + result);
        incomplete |= !result.acknowledged();
        return result.expect(ErrorCode.PRODUCER_FENCED, ErrorCode.TRANSACTION_ABORTED);
    }

    /** Adds offsets to the transaction. If that fails, the transaction can only be aborted. */
    public void stage(CommitGroupOffsetsRequest offsets) {
        CommitTransactionOffsetsRequest request = CommitTransactionOffsetsRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(identity)
                .setCommit(offsets)
                .build();
        String outcome = "done";
        try {
            router.atCoordinator(offsets.getGroup(), TransactionsGrpc.getCommitOffsetsMethod(), request)
                    .getErrorsList()
                    .forEach(CallFailure::throwIfSet);
            staged.add(TransactionOffsets.newBuilder()
                    .setGroup(offsets.getGroup())
                    .addAllOffsets(offsets.getOffsetsList())
                    .build());
        } catch (CallFailure e) {
            e.expect(
                    ErrorCode.PRODUCER_FENCED,
                    ErrorCode.TRANSACTION_ABORTED,
                    ErrorCode.UNKNOWN_MEMBER,
                    ErrorCode.MEMBER_FENCED);
            incomplete = true;
            outcome = e.code().name();
        }
        stage.note(this + ": stage " + GroupConsumer.positions(offsets.getOffsetsList()) + " -> " + outcome);
    }

    /** True if a part of the transaction has failed. */
    public boolean incomplete() {
        return incomplete;
    }

    /** Commits, or aborts if the transaction is {@link #incomplete}. */
    public TransactionHistory.Outcome commit() {
        if (incomplete) {
            return abort();
        }
        EndTransactionRequest.Builder request =
                EndTransactionRequest.newBuilder().setCommit(true).addAllOffsets(staged);
        written.values().forEach(request::addRecords);
        return end(request);
    }

    public TransactionHistory.Outcome abort() {
        end(EndTransactionRequest.newBuilder());
        return TransactionHistory.Outcome.ABORTED;
    }

    /** Returns the outcome that the responses imply for a commit. */
    private TransactionHistory.Outcome end(EndTransactionRequest.Builder builder) {
        EndTransactionRequest request =
                builder.setTransactionalId(id).setProducer(identity).build();
        String event = this + ": " + (request.getCommit() ? "commit" : "abort") + " -> ";
        int[] attempts = {0};
        try {
            identity = router.retry(() -> router.onceAtCoordinator(id, node -> {
                attempts[0]++;
                return router.call(node, TransactionsGrpc.getEndMethod(), request);
            }));
            stage.note(event + "done");
            return TransactionHistory.Outcome.COMMITTED;
        } catch (CallFailure e) {
            e.expect(ErrorCode.PRODUCER_FENCED, ErrorCode.TRANSACTION_ABORTED);
            stage.note(event + e.code());
            initialized = false;
            // Even a retriable error can follow the decision, and a fenced producer's earlier attempt may have
            // committed.
            boolean aborted =
                    e.is(ErrorCode.TRANSACTION_ABORTED) || (e.is(ErrorCode.PRODUCER_FENCED) && attempts[0] == 1);
            return aborted ? TransactionHistory.Outcome.ABORTED : TransactionHistory.Outcome.UNKNOWN;
        }
    }

    @Override
    public void close() {
        sender.close();
    }

    @Override
    public String toString() {
        return id + "(" + identity.getProducerId() + "/" + identity.getProducerEpoch() + ")";
    }
}
