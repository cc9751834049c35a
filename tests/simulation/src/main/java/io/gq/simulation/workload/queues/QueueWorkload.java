package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.RecordedProducer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.Append;
import io.gq.testing.history.History;
import io.gq.testing.history.LogDump;
import io.gq.testing.history.QueueHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Checks that a queue leases each record to one worker at a time until it is acknowledged or dead, counts attempts correctly, keeps its
 * order and limits, and resolves each dead letter once.
 */
public final class QueueWorkload implements Workload {

    private static final String NAME = "queues";
    private static final int KEYS = 8;

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private QueueModel queue;
    private DeadLetterOperator operator;

    public QueueWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        CreateQueueRequest.Builder options = CreateQueueRequest.newBuilder();
        if (!Draw.oneIn(random, 3)) { // otherwise a plain queue, which stores ranges instead of an index
            options.setByKey(random.nextBoolean())
                    .setPriorities(random.nextBoolean())
                    .setRunningMax(Draw.oneIn(random, 3) ? Draw.between(random, 3, 6) : 0)
                    .setRate(Draw.oneIn(random, 3) ? Draw.between(random, 4, 8) + "/s" : "")
                    .setKeyRunningMax(!options.getByKey() && random.nextBoolean() ? Draw.between(random, 1, 2) : 0);
        }
        queue = QueueModel.create(router, Topic.create(router, NAME, Draw.between(random, 1, 2), Map.of()), options);
        operator = new DeadLetterOperator(stage, queue);
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-p0", this::produce);
        stage.spawn(NAME + "-operator", operator);
        for (int number = Draw.between(random, 1, 2); number >= 0; number--) {
            Worker worker = Worker.unreliable(stage, queue, number);
            stage.spawn(worker.name(), worker);
        }
    }

    private void produce() {
        try (var producer = new RecordedProducer(new Router(stage), queue.records, NAME, 0)) {
            while (stage.running()) {
                TopicPartition partition = queue.topic.anyPartition(random);
                List<NewRecord> records = Stream.generate(() -> record(producer.nextValue(), partition))
                        .limit(Draw.between(random, 1, 3))
                        .toList();
                producer.send(partition, records);
                stage.think(Duration.ofMillis(800));
            }
        }
    }

    private NewRecord record(String value, TopicPartition partition) {
        NewRecord record = NewRecord.of(
                Draw.oneIn(random, 5) ? null : "key-" + partition.partition() + "-" + random.nextInt(KEYS), value);
        if (queue.settings.getPriorities()) {
            record = record.with(BrokerHeaders.PRIORITY, random.nextInt(10));
            record = Draw.oneIn(random, 5) ? record.with(BrokerHeaders.TAGS, QueueModel.TAG) : record;
        }
        return Draw.oneIn(random, 25) ? QueueModel.hopeless(record) : record;
    }

    @Override
    public void verify() {
        if (queue.results.isEmpty()) {
            stage.reached("queue: nothing acknowledged during the faults");
        }
        try (var producer = new RecordedProducer(router, queue.records, NAME, 1)) {
            queue.topic
                    .partitions()
                    .forEach(partition -> producer.sendNew(partition, 1).orThrow());
        }
        Drain drain = new Drain(router, queue);
        drain.run();
        List<StoredRecord> letters = drain.readDeadLetters();
        List<Log> logs =
                queue.topic.partitions().stream().map(this::readDeliverable).toList();
        Checks.history(stage, NAME, history(logs));
        new PolicyCheck(queue, logs).run();
        operator.check(
                router,
                letters,
                logs.stream()
                        .flatMap(log -> log.records().stream())
                        .filter(QueueModel::isRedriven)
                        .toList());
        for (Log log : logs) {
            QueuePartitionDepth depth = drain.depth(log.partition());
            require(
                    depth.getAcknowledged() + depth.getBuried() == log.records().size(),
                    "%s had %s records to deliver, but counts %s",
                    log.partition(),
                    log.records().size(),
                    depth);
        }
        new QueueAdministration(router, queue).check();
    }

    /** Omits the redriven records that the queue has skipped, as it must if their letter was already resolved. */
    private Log readDeliverable(TopicPartition partition) {
        QueueHistory history = queue.history();
        Set<Long> taken = new HashSet<>();
        history.leases().stream()
                .filter(lease -> lease.partition().equals(partition))
                .forEach(lease -> taken.add(lease.offset()));
        history.deadLetters().stream()
                .filter(letter -> letter.partition().equals(partition))
                .forEach(letter -> taken.add(letter.offset()));
        Log log = Log.read(router, partition);
        List<StoredRecord> records = log.records().stream()
                .filter(record -> !QueueModel.isRedriven(record) || taken.contains(record.offset()))
                .toList();
        return new Log(log.source(), partition, log.startOffset(), log.endOffset(), records);
    }

    /** Adds the redriven records as appends of their own. */
    private History history(List<Log> logs) {
        History recorded = queue.records.history();
        List<Append> appends = new ArrayList<>(recorded.appends());
        List<LogDump> dumps = new ArrayList<>();
        for (Log log : logs) {
            List<LogDump.Row> rows = new ArrayList<>();
            for (StoredRecord record : log.records()) {
                String name = QueueModel.nameOf(record, record.offset());
                rows.add(new LogDump.Row(record.offset(), name));
                if (QueueModel.isRedriven(record)) {
                    appends.add(
                            new Append(-1, 0, log.partition(), name, 0, Long.MAX_VALUE, Append.Result.UNKNOWN, -1, -1));
                }
            }
            dumps.add(new LogDump(LogDump.FINAL, log.partition(), log.startOffset(), log.endOffset(), rows));
        }
        return new History(appends, recorded.reads(), List.of(), dumps).with(queue.history());
    }
}
