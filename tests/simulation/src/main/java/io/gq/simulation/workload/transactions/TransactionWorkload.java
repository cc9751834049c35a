package io.gq.simulation.workload.transactions;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.GroupConsumer;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.LogDump;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Checks that transactions are atomic, that {@code read_committed} readers see only committed ones, that fenced producers cannot commit,
 * that every transaction ends, and that a consume-transform-produce loop copies each committed record exactly once.
 */
public final class TransactionWorkload implements Workload {

    private static final String NAME = "transactions";
    private static final String GROUP = NAME + "-copiers";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final Duration timeout;
    private final Duration session;
    private final List<Topic> inputs = new ArrayList<>();
    private final List<TransactionHistory.Transaction> transactions = new ArrayList<>();
    private final List<TransactionHistory.Seen> reads = new ArrayList<>();
    private Topic output;

    public TransactionWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.timeout = Draw.millis(random, 3_000, 9_000);
        this.session = Draw.millis(random, 3_000, 6_000);
    }

    @Override
    public void prepare() {
        inputs.add(Topic.create(router, NAME + "-a", Draw.between(random, 1, 2), Map.of()));
        inputs.add(Topic.create(router, NAME + "-b", 1, Map.of()));
        output = Topic.create(router, NAME + "-copies", 1, Map.of());
    }

    @Override
    public void start() {
        for (int number = Draw.between(random, 1, 2); number > 0; number--) {
            String name = NAME + "-w" + number;
            stage.spawn(name, new Writer(new Router(stage), name, inputs, timeout, transactions));
        }
        for (int number = Draw.oneIn(random, 4) ? 1 : 2; number > 0; number--) {
            String name = NAME + "-c" + number;
            stage.spawn(name, copier(new Router(stage), name));
        }
        stage.spawn(NAME + "-reader", () -> follow(Draw.oneOf(random, inputPartitions())));
        if (random.nextBoolean()) {
            stage.spawn(NAME + "-plain", this::produceOutsideTransactions);
        }
    }

    private List<TopicPartition> inputPartitions() {
        return inputs.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    private Copier copier(Router own, String name) {
        GroupHeartbeatRequest.Builder join = GroupHeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setClientId(name)
                .setSessionMs((int) session.toMillis());
        inputs.forEach(topic -> join.getSubscriptionBuilder().addTopics(topic.name()));
        return new Copier(own, join, output, session.plus(timeout)); // most stalled transactions can still commit
    }

    private void follow(TopicPartition partition) {
        LogReader reader = new LogReader(new Router(stage), partition);
        while (stage.running()) {
            reads.addAll(seen("reader", partition, reader.tryPoll(Duration.ofSeconds(3))));
            stage.think(Duration.ofMillis(300));
        }
    }

    /** To the check, a plain record is a transaction of its own. */
    private void produceOutsideTransactions() {
        try (var producer = new Producer(new Router(stage), NAME + "-plain")) {
            for (int number = 0; stage.running(); number++) {
                var write = new TransactionHistory.Write(Draw.oneOf(random, inputPartitions()), "plain." + number);
                long invokeNs = stage.nanoTime();
                TransactionHistory.Outcome outcome =
                        switch (producer.send(write.partition(), NewRecord.of(write.value()))
                                .result()) {
                            case OK -> TransactionHistory.Outcome.COMMITTED;
                            case FAILED -> TransactionHistory.Outcome.ABORTED;
                            case UNKNOWN -> TransactionHistory.Outcome.UNKNOWN;
                        };
                transactions.add(new TransactionHistory.Transaction(List.of(write), outcome, invokeNs));
                stage.think(Duration.ofSeconds(2));
            }
        }
    }

    private List<TransactionHistory.Seen> seen(String reader, TopicPartition partition, List<StoredRecord> records) {
        return records.stream()
                .map(record -> new TransactionHistory.Seen(
                        reader, partition, record.offset(), record.value(), stage.nanoTime()))
                .toList();
    }

    @Override
    public void verify() {
        if (transactions.stream().noneMatch(one -> one.outcome() == TransactionHistory.Outcome.COMMITTED)) {
            stage.reached("transaction: none committed during the faults");
        }
        Writer writer = new Writer(router, NAME + "-last", inputs, timeout, transactions);
        Checks.eventually(stage, () -> "a transaction commits", () -> writer.transact(Writer.Ending.COMMIT));
        transactions.add(new TransactionListing(router, NAME + "-listed", inputs.get(0)).findAndAbort());
        Map<TopicPartition, TransactionHistory.End> ends = new TreeMap<>();
        List<Log> logs = inputPartitions().stream()
                .map(partition -> readWhenStable(partition, ends))
                .toList();
        Copier copier = copier(router, NAME + "-c0");
        Checks.eventually(stage, () -> "all input is copied, which is now " + copiedBelow() + " of " + ends, () -> {
            copier.copy(false);
            Map<TopicPartition, Long> copiedBelow = copiedBelow();
            return logs.stream()
                    .allMatch(log -> log.records().stream()
                            .allMatch(record -> record.offset() < copiedBelow.getOrDefault(log.partition(), 0L)));
        });
        Log copies = readWhenStable(output.partition(0), ends);
        List<TransactionHistory.Seen> finalRead = logs.stream()
                .flatMap(log -> seen(LogDump.FINAL, log.partition(), log.records()).stream())
                .toList();
        var history = new TransactionHistory(
                transactions,
                reads,
                finalRead,
                seen(LogDump.FINAL, copies.partition(), copies.records()),
                copiedBelow(),
                ends);
        stage.note(NAME + ": " + history.summary());
        Checks.history(stage, NAME, Checks.NO_APPENDS.with(history));
    }

    private Map<TopicPartition, Long> copiedBelow() {
        return GroupConsumer.positions(GroupConsumer.committed(router, GROUP));
    }

    private Log readWhenStable(TopicPartition partition, Map<TopicPartition, TransactionHistory.End> ends) {
        LogReader committed = Log.linearizable(router, partition);
        LogReader all = new LogReader(
                router,
                partition,
                ReadLevel.READ_LEVEL_LINEARIZABLE,
                TransactionIsolation.TRANSACTION_ISOLATION_READ_UNCOMMITTED);
        Checks.eventually(
                stage, () -> "no transaction is open in " + partition + ", which has " + ends.get(partition), () -> {
                    ends.put(partition, new TransactionHistory.End(committed.endOffset(), all.endOffset()));
                    return ends.get(partition).stable();
                });
        return Log.read(router, partition).requireSameOnReplicas(router);
    }
}
