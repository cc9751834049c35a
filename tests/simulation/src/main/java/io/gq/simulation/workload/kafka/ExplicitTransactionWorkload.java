package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.LogDump;
import io.gq.testing.history.TransactionHistory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.jspecify.annotations.Nullable;

/**
 * Transactions by Kafka's original protocol, in which the producer adds partitions and groups itself. Each also commits its number as a
 * group's offset, which must therefore be that of the last visible transaction.
 */
public final class ExplicitTransactionWorkload implements Workload {

    private static final String NAME = "kafka-transactions";
    private static final int TIMEOUT_MS = 6_000;

    private record Identity(long id, short epoch) {}

    private final Stage stage;
    private final List<TransactionHistory.Transaction> transactions = new ArrayList<>();
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private Topic topic;

    /** Null after any failure: under this protocol, only a new epoch keeps a delayed request out of the next transaction. */
    private @Nullable Identity producer;

    public ExplicitTransactionWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        topic = Topic.create(Router.patient(stage), NAME, 2, Map.of());
    }

    @Override
    public void start() {
        stage.spawn(NAME, () -> {
            KafkaCalls calls = new KafkaCalls(new Router(stage));
            while (stage.running()) {
                transact(calls, !Draw.oneIn(stage.random(), 4));
                stage.think(Duration.ofMillis(800));
            }
        });
    }

    /** Returns whether it committed. */
    private boolean transact(KafkaCalls calls, boolean commit) {
        int number = transactions.size();
        List<TransactionHistory.Write> writes = topic.partitions().stream()
                .map(partition -> new TransactionHistory.Write(partition, number + "." + partition.partition()))
                .toList();
        TransactionHistory.Outcome outcome = TransactionHistory.Outcome.ABORTED;
        long endingNs = stage.nanoTime();
        try {
            Identity current = producer != null ? producer : initialize(calls);
            addPartitions(calls, current);
            writes.forEach(write -> produce(calls, current, write));
            commitOffset(calls, current, number);
            endingNs = stage.nanoTime();
            outcome = commit ? TransactionHistory.Outcome.UNKNOWN : outcome;
            end(calls, current, commit);
            outcome = commit ? TransactionHistory.Outcome.COMMITTED : outcome;
            producer = current;
        } catch (CallFailure e) {
            e.expect(ErrorCode.TRANSACTION_ABORTED, ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_TRANSACTION_STATE);
            stage.note(e.getMessage());
            producer = null;
        }
        stage.note("transaction " + number + " -> " + outcome);
        transactions.add(new TransactionHistory.Transaction(writes, outcome, endingNs));
        return outcome == TransactionHistory.Outcome.COMMITTED;
    }

    private Identity initialize(KafkaCalls calls) {
        sequences.clear();
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(NAME).setTransactionTimeoutMs(TIMEOUT_MS);
        var response = (InitProducerIdResponseData) calls.atCoordinator(NAME, request, calls.version(0, 4));
        return new Identity(response.producerId(), response.producerEpoch());
    }

    private void addPartitions(KafkaCalls calls, Identity current) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(NAME)
                .setV3AndBelowProducerId(current.id())
                .setV3AndBelowProducerEpoch(current.epoch());
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic()
                        .setName(NAME)
                        .setPartitions(topic.partitions().stream()
                                .map(TopicPartition::partition)
                                .toList()));
        calls.atCoordinator(NAME, request, calls.version(0, 3));
    }

    private void produce(KafkaCalls calls, Identity current, TransactionHistory.Write write) {
        ByteBuffer batch = Batch.of(NewRecord.of(write.value())).encode(stage.wallMs());
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(
                batch, current.id(), current.epoch(), sequences.merge(write.partition(), 1, Integer::sum) - 1);
        calls.atLeader(
                write.partition(),
                ProduceRequests.of(topic, write.partition().partition(), batch).setTransactionalId(NAME),
                calls.version(3, 11));
    }

    private static void commitOffset(KafkaCalls calls, Identity current, int number) {
        AddOffsetsToTxnRequestData add = new AddOffsetsToTxnRequestData()
                .setTransactionalId(NAME)
                .setProducerId(current.id())
                .setProducerEpoch(current.epoch())
                .setGroupId(NAME);
        calls.atCoordinator(NAME, add, calls.version(0, 4));
        TxnOffsetCommitRequestData commit = new TxnOffsetCommitRequestData()
                .setTransactionalId(NAME)
                .setProducerId(current.id())
                .setProducerEpoch(current.epoch())
                .setGroupId(NAME)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(NAME)
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(number)))));
        calls.atCoordinator(NAME, commit, calls.version(0, 4));
    }

    private static void end(KafkaCalls calls, Identity current, boolean commit) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(NAME)
                .setProducerId(current.id())
                .setProducerEpoch(current.epoch())
                .setCommitted(commit);
        calls.atCoordinator(NAME, request, calls.version(0, 4));
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        KafkaCalls calls = new KafkaCalls(router);
        // A new epoch decides the last transaction, and commits no offset of its own.
        router.retry(() -> initialize(calls));
        producer = null;
        checkOffset(calls);
        Checks.eventually(stage, () -> "a transaction commits", () -> transact(calls, true));
        Map<TopicPartition, TransactionHistory.End> ends = new TreeMap<>();
        List<TransactionHistory.Seen> visible = new ArrayList<>();
        for (TopicPartition partition : topic.partitions()) {
            Log log = Log.read(router, partition).requireSameOnReplicas(router);
            log.records()
                    .forEach(record -> visible.add(new TransactionHistory.Seen(
                            LogDump.FINAL, partition, record.offset(), record.value(), stage.nanoTime())));
            LogReader all = new LogReader(
                    router,
                    partition,
                    ReadLevel.READ_LEVEL_LINEARIZABLE,
                    TransactionIsolation.TRANSACTION_ISOLATION_READ_UNCOMMITTED);
            ends.put(partition, new TransactionHistory.End(log.endOffset(), all.endOffset()));
        }
        Checks.history(
                stage,
                NAME,
                Checks.NO_APPENDS.with(
                        new TransactionHistory(transactions, List.of(), visible, List.of(), Map.of(), ends)));
    }

    private void checkOffset(KafkaCalls calls) {
        List<StoredRecord> records =
                Log.read(calls.router(), topic.partition(0)).records();
        List<String> last = records.stream()
                .skip(Math.max(0, records.size() - 1))
                .map(StoredRecord::value)
                .toList();
        List<String> committed =
                calls.committed(NAME).stream().map(offset -> offset + ".0").toList();
        require(
                last.equals(committed),
                "The last visible transaction is %s, but the group has the offset of %s.",
                last,
                committed);
    }
}
