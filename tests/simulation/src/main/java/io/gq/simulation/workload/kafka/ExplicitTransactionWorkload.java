package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;
import static io.gq.simulation.workload.kafka.KafkaCalls.ADMIN;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService;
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
import org.jspecify.annotations.Nullable;

/**
 * Transactions by Kafka's original protocol, in which the producer adds partitions and groups itself. Each also commits its number as a
 * group's offset, which must therefore be that of the last visible transaction.
 */
public final class ExplicitTransactionWorkload implements Workload {

    private static final String NAME = "kafka-transactions";
    private static final TransactionService.Protocol EXPLICIT = TransactionService.Protocol.EXPLICIT;

    private final Stage stage;
    private final List<TransactionHistory.Transaction> transactions = new ArrayList<>();
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private Topic topic;

    /** Null after any failure: under this protocol, only a new epoch keeps a delayed request out of the next transaction. */
    private TransactionService.@Nullable Producer producer;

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
            TransactionService.Producer current = producer != null ? producer : initialize(calls);
            calls.atCoordinator(
                    NAME, services -> services.transactions().addPartitions(ADMIN, current, topic.partitions()));
            writes.forEach(write -> produce(calls, current, write));
            commitOffset(calls, current, number);
            endingNs = stage.nanoTime();
            outcome = commit ? TransactionHistory.Outcome.UNKNOWN : outcome;
            calls.atCoordinator(NAME, services -> services.transactions().end(ADMIN, current, EXPLICIT, commit));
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

    private TransactionService.Producer initialize(KafkaCalls calls) {
        sequences.clear();
        ProducerIdentity identity = calls.atCoordinator(
                NAME, services -> services.transactions().initProducer(ADMIN, NAME, Duration.ofSeconds(6), null));
        return new TransactionService.Producer(NAME, identity.producerId(), identity.epoch());
    }

    private void produce(KafkaCalls calls, TransactionService.Producer current, TransactionHistory.Write write) {
        ByteBuffer batch = Batch.of(NewRecord.of(write.value())).encode(stage.wallMs());
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(
                batch,
                current.producerId(),
                (short) current.epoch(),
                sequences.merge(write.partition(), 1, Integer::sum) - 1);
        calls.atLeader(
                write.partition(),
                services -> services.transactions()
                        .produce(
                                ADMIN,
                                NAME,
                                EXPLICIT,
                                TopicSpec.named(NAME),
                                write.partition().partition(),
                                batch,
                                Router.ATTEMPT));
    }

    private void commitOffset(KafkaCalls calls, TransactionService.Producer current, int number) {
        List<GroupService.Offset> offsets = List.of(new GroupService.Offset(KafkaCalls.id(topic), NAME, 0, number, ""));
        calls.atCoordinator(NAME, services -> services.transactions().addOffsets(ADMIN, current, NAME));
        BrokerException rejection = calls.atCoordinator(
                        NAME,
                        services -> services.transactions()
                                .commitOffsets(ADMIN, current, EXPLICIT, new Membership(NAME, "", "", -1), offsets))
                .get(0);
        if (rejection != null) {
            throw CallFailure.of(rejection.code(), String.valueOf(rejection.getMessage()));
        }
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
        List<String> committed = calls
                .router()
                .retry(() -> calls.atCoordinator(
                        NAME, services -> services.transactions().offsets(ADMIN, NAME)))
                .committed()
                .stream()
                .map(offset -> offset.offset() + ".0")
                .toList();
        require(
                last.equals(committed),
                "The last visible transaction is %s, but the group has the offset of %s.",
                last,
                committed);
    }
}
