package io.gq.simulation.workload.produce;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Checks that a deduplicating topic stores a batch once, whichever producers send it, and returns its offset to all of them. */
public final class DeduplicationWorkload implements Workload {

    private static final String NAME = "deduplication";
    private static final int RECENT = 3;

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final List<List<NewRecord>> contents = new ArrayList<>();
    private final Map<String, Long> offsets = new TreeMap<>();
    private TopicPartition partition;

    public DeduplicationWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        partition = Topic.create(
                        router, NAME, 1, Map.of("deduplication_enabled", "true", "deduplication_window_ms", "3600000"))
                .partition(0);
    }

    @Override
    public void start() {
        for (int number = 0; number < 2; number++) {
            Producer producer = new Producer(new Router(stage), NAME + "-p" + number);
            Actors.repeat(stage, NAME + "-p" + number, Duration.ofMillis(900), () -> send(producer, choose()));
        }
    }

    /** Prefers recent batches, which may still be in flight from the other producer. */
    private List<NewRecord> choose() {
        if (contents.isEmpty() || random.nextBoolean()) {
            int number = contents.size();
            contents.add(IntStream.range(0, Draw.between(random, 1, 3))
                    .mapToObj(index -> NewRecord.of("batch" + number + "." + index))
                    .toList());
            return contents.get(number);
        }
        return Draw.oneOf(
                random,
                contents.subList(random.nextBoolean() ? 0 : Math.max(0, contents.size() - RECENT), contents.size()));
    }

    private Produced send(Producer producer, List<NewRecord> records) {
        Produced result = producer.send(
                partition, new Batch(records, random.nextBoolean() ? Compression.NONE : Compression.GZIP));
        for (int index = 0; result.acknowledged() && index < records.size(); index++) {
            String value = records.get(index).value();
            Long earlier = offsets.putIfAbsent(value, result.offset() + index);
            require(
                    earlier == null || earlier == result.offset() + index,
                    "%s was acknowledged at %s and at %s.",
                    value,
                    earlier,
                    result);
            if (earlier != null) {
                stage.reached("deduplication: batch recognized");
            }
        }
        return result;
    }

    @Override
    public void verify() {
        try (var producer = new Producer(router, NAME + "-last")) {
            List<NewRecord> records = choose();
            send(producer, records).orThrow();
            send(producer, records).orThrow();
            send(producer, contents.get(0)).orThrow();
        }
        Map<String, Long> stored = new HashMap<>();
        for (StoredRecord record :
                Log.read(router, partition).requireSameOnReplicas(router).records()) {
            Long earlier = stored.putIfAbsent(record.value(), record.offset());
            require(earlier == null, "%s repeats offset %s.", record, earlier);
        }
        offsets.forEach((value, offset) -> require(
                offset.equals(stored.get(value)), "offset of %s: %s (expected: %s)", value, stored.get(value), offset));
    }
}
