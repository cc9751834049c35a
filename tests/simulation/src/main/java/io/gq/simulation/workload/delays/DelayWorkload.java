package io.gq.simulation.workload.delays;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.DelayHistory;
import io.gq.testing.history.LogDump;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Checks that a delayed record is delivered exactly once unless it is cancelled, not before its time, and in the order of due times. */
public final class DelayWorkload implements Workload {

    private static final String NAME = "delays";
    private static final String DUE = "due";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final int delayMsMax;
    private final List<DelayedRecord> records = new ArrayList<>();
    private final List<DelayHistory.Seen> seen = new ArrayList<>();
    private final Map<TopicPartition, LogReader> readers = new TreeMap<>();
    private Topic topic;

    public DelayWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.delayMsMax = Draw.oneOf(random, List.of(4_000, 12_000, 25_000));
    }

    @Override
    public void prepare() {
        // The keys are unique, so compaction removes no delivered record. It does make the leader relocate the waiting
        // ones.
        Map<String, String> config =
                Draw.oneIn(random, 3) ? Map.of("cleanup_policy", "compact", "max_compaction_lag_ms", "2000") : Map.of();
        topic = Topic.create(router, NAME, Draw.between(random, 1, 2), config);
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-producer", () -> {
            try (var producer = new Producer(new Router(stage), NAME + "-producer")) {
                while (stage.running()) {
                    produce(producer, delayMsMax);
                    stage.think(Duration.ofSeconds(1));
                }
            }
        });
        stage.spawn(NAME + "-operator", new DelayOperator(stage, records));
        for (TopicPartition partition : topic.partitions()) {
            readers.put(partition, new LogReader(new Router(stage), partition));
            stage.spawn(NAME + "-r" + partition.partition(), () -> {
                while (stage.running()) {
                    read(partition, Duration.ofSeconds(4));
                    stage.think(Duration.ofMillis(100));
                }
            });
        }
    }

    /** A batch with one due time stays a range in the index, and one with scattered due times is copied into a container. */
    private Produced produce(Producer producer, int delayMsLimit) {
        TopicPartition partition = topic.anyPartition(random);
        boolean uniform = random.nextBoolean();
        boolean absolute = random.nextBoolean();
        int firstDelayMs = Draw.between(random, 1, delayMsLimit);
        int firstIndex = records.size();
        List<NewRecord> batch = new ArrayList<>();
        for (int left = Draw.oneIn(random, 15) ? 20 : Draw.between(random, 1, 3); left > 0; left--) {
            String value = NAME + "." + records.size();
            int delayMs = uniform ? firstDelayMs : Draw.between(random, 1, delayMsLimit);
            long dueMs = stage.wallMs() + delayMs;
            records.add(new DelayedRecord(value, partition, stage.nanoTime(), Duration.ofMillis(delayMs)));
            NewRecord record = NewRecord.of(value, value);
            batch.add(
                    absolute
                            ? record.with(BrokerHeaders.DELIVER_AT, dueMs).with(DUE, dueMs)
                            : record.with(BrokerHeaders.DELIVER_AFTER, delayMs));
        }
        Produced result =
                producer.send(partition, new Batch(batch, Draw.oneIn(random, 4) ? Compression.GZIP : Compression.NONE));
        for (int index = 0; index < batch.size(); index++) {
            records.get(firstIndex + index).produced(result, index, stage.wallMs());
        }
        return result;
    }

    private void read(TopicPartition partition, Duration wait) {
        for (StoredRecord record : readers.get(partition).tryPoll(wait)) {
            stage.note(NAME + ": received " + record.value() + " at " + partition + "/" + record.offset());
            seen.add(new DelayHistory.Seen(partition, record.offset(), record.value(), stage.nanoTime()));
        }
    }

    @Override
    public void verify() {
        if (seen.isEmpty()) {
            stage.reached("delay: none delivered during the faults");
        }
        try (var producer = new Producer(router, NAME + "-last")) {
            produce(producer, 2_000).orThrow();
        }
        Checks.eventually(stage, () -> "no record waits, but these do: " + Waiting.in(router, topic), () -> {
            topic.partitions().forEach(partition -> read(partition, Duration.ofMillis(500)));
            return Waiting.in(router, topic).isEmpty();
        });
        for (TopicPartition partition : topic.partitions()) {
            Log log = Log.read(router, partition).requireSameOnReplicas(router);
            Checks.eventually(stage, () -> "the reader reaches the end of " + partition, () -> {
                read(partition, Duration.ZERO);
                return readers.get(partition).position() >= log.endOffset();
            });
            List<LogDump.Row> received = seen.stream()
                    .filter(one -> one.partition().equals(partition))
                    .map(one -> new LogDump.Row(one.offset(), one.value()))
                    .toList();
            require(
                    received.equals(log.dump().rows()),
                    "The reader of %s received other records than the final read.",
                    partition);
            checkOrder(log);
        }
        Checks.history(
                stage,
                NAME,
                Checks.NO_APPENDS.with(new DelayHistory(
                        records.stream().map(DelayedRecord::sent).toList(), seen)));
    }

    /** A delivered record's timestamp is its due time. No record may pass one that was committed by then and due earlier. */
    private void checkOrder(Log log) {
        Map<String, DelayedRecord> byValue =
                records.stream().collect(Collectors.toMap(record -> record.value, record -> record));
        List<StoredRecord> onTime = log.records().stream()
                .filter(record -> !record.headers()
                        .containsKey(BrokerHeaders.DELIVER_AT)) // it was due on arrival, and never waited
                .filter(record -> byValue.containsKey(record.value())
                        && !byValue.get(record.value()).maybeHurried())
                .toList();
        for (int i = 0; i < onTime.size(); i++) {
            StoredRecord later = onTime.get(i);
            String due = later.headers().get(DUE);
            require(
                    due == null || Long.parseLong(due) == later.timestampMs(),
                    "The timestamp of %s is not its due time.",
                    later);
            DelayedRecord passed = byValue.get(later.value());
            for (StoredRecord earlier : onTime.subList(0, i)) {
                require(
                        !passed.committedBy(earlier.timestampMs()) || earlier.timestampMs() <= later.timestampMs(),
                        "%s was delivered before %s, which was waiting since offset %s.",
                        earlier,
                        later,
                        passed.offset());
            }
        }
    }
}
