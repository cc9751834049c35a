package io.gq.simulation.workload.produce;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.RecordedProducer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.Append;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Checks that acknowledged records are stored once and in order, and that all readers and replicas see the same log. */
public final class ProduceWorkload implements Workload {

    private static final String NAME = "produce";
    private static final int SEGMENT_BYTES_MIN = 64 << 10;

    private final Stage stage;
    private final RandomGenerator random;
    private final HistoryRecorder history;
    private final Router router;
    private Topic topic;
    private int producers;

    public ProduceWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.history = new HistoryRecorder(stage::nanoTime);
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        Map<String, String> config = new TreeMap<>();
        config.put("timestamp_type", Draw.oneIn(random, 3) ? "append" : "create");
        if (random.nextBoolean()) {
            config.put("segment_bytes", Integer.toString(SEGMENT_BYTES_MIN));
        }
        if (Draw.oneIn(random, 3)) {
            config.put("segment_ms", Integer.toString(Draw.between(random, 2_000, 30_000)));
        }
        topic = Topic.create(router, NAME, Draw.between(random, 1, 3), config);
    }

    @Override
    public void start() {
        producers = Draw.between(random, 1, 3);
        for (int process = 0; process < producers; process++) {
            var producer = new RecordedProducer(new Router(stage), history, NAME, process);
            stage.spawn(NAME + "-p" + process, new Writer(stage, topic, producer, Duration.ofMillis(400L * producers)));
        }
        for (ReadLevel level : List.of(
                ReadLevel.READ_LEVEL_COMMITTED, ReadLevel.READ_LEVEL_LINEARIZABLE, ReadLevel.READ_LEVEL_LEADER)) {
            String name = NAME + "-r" + level.getNumber();
            stage.spawn(name, new Reader(stage, name, topic.anyPartition(random), level, history));
        }
    }

    @Override
    public void verify() {
        if (history.history().appends().stream().noneMatch(append -> append.result() == Append.Result.OK)) {
            stage.reached("produce: nothing acknowledged during the faults");
        }
        try (var producer = new RecordedProducer(router, history, NAME, producers)) {
            for (TopicPartition partition : topic.partitions()) {
                producer.sendNew(partition, 1).orThrow();
                Log log = Log.read(router, partition);
                require(
                        log.startOffset() == 0,
                        "%s starts at %s although nothing has expired.",
                        partition,
                        log.startOffset());
                log.dumpWithReplicas(router, history);
                checkLookupsByTime(log);
            }
        }
        Checks.history(stage, NAME, history.history());
    }

    private void checkLookupsByTime(Log log) {
        LogReader reader = Log.linearizable(router, log.partition());
        for (int i = 0; i < 3 && !log.records().isEmpty(); i++) {
            long timestampMs = Draw.oneOf(random, log.records()).timestampMs();
            long expected = log.records().stream()
                    .filter(record -> record.timestampMs() >= timestampMs)
                    .findFirst()
                    .orElseThrow()
                    .offset();
            long found = reader.offsetAt(timestampMs);
            require(
                    found == expected,
                    "offset of %s at time %s: %s (expected: %s)",
                    log.partition(),
                    timestampMs,
                    found,
                    expected);
        }
    }
}
