package io.gq.simulation.workload.backups;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.SimpleQueue;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Captures a topic with a queue and delayed records, and restores it under another name, both during the faults. The restored queue must
 * deliver what the original still owed at the capture, and nothing that it had finished.
 */
public final class RestoreWorkload implements Workload {

    private static final String NAME = "restores";
    private static final String RESTORED = NAME + "-restored";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final List<String> produced = new ArrayList<>();
    private final List<String> owed = new ArrayList<>();
    private final Set<String> finished = new HashSet<>();
    private Topic topic;
    private SimpleQueue queue;
    private @Nullable CapturedTopic captured;
    private int values;

    public RestoreWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        topic = Topic.create(router, NAME, 1, Map.of());
        queue = SimpleQueue.create(router, topic, random.nextBoolean());
        try (var producer = new Producer(router, NAME + "-first")) {
            produce(producer).orThrow();
        }
    }

    @Override
    public void start() {
        Router own = new Router(stage);
        Producer producer = new Producer(own, NAME + "-producer");
        Actors.repeat(stage, NAME + "-producer", Duration.ofMillis(700), () -> {
            if (captured == null) {
                produce(producer);
            }
        });
        Actors.repeat(
                stage, NAME + "-worker", Duration.ofSeconds(2), () -> queue.work(own, Draw.between(random, 1, 5)));
        stage.spawn(NAME + "-operator", () -> {
            stage.pause(Draw.millis(random, 5_000, 50_000));
            Checks.eventually(stage, () -> "a restore point is captured", () -> capture(own));
            new Restore(own, Objects.requireNonNull(captured), RESTORED).run();
            if (stage.running()) {
                stage.reached("restore: completed during the faults");
            }
        });
    }

    private Produced produce(Producer producer) {
        List<NewRecord> records = new ArrayList<>();
        for (int left = Draw.between(random, 1, 3); left > 0; left--) {
            NewRecord record = NewRecord.of(NAME + "." + values++).with(BrokerHeaders.PRIORITY, random.nextInt(3));
            records.add(
                    Draw.oneIn(random, 3)
                            ? record.with(BrokerHeaders.DELIVER_AFTER, Draw.between(random, 1_000, 40_000))
                            : record);
        }
        Produced result = producer.send(topic.partition(0), Batch.of(records));
        if (result.acknowledged()) {
            records.forEach(record -> produced.add(record.value()));
        }
        return result;
    }

    private boolean capture(Router own) {
        List<String> producedBefore = List.copyOf(produced);
        Set<String> acknowledgedBefore = new HashSet<>(queue.acknowledged());
        try (Capture capture = new Capture(own)) {
            capture.take(List.of(topic));
            captured = capture.read(topic);
            producedBefore.stream()
                    .filter(value -> !queue.delivered().contains(value))
                    .forEach(owed::add);
            finished.addAll(acknowledgedBefore);
            stage.note(NAME + ": captured " + captured.partitions().get(0).endOffset() + " offsets; the queue owes "
                    + owed);
            return true;
        } catch (CallFailure e) {
            e.expect();
            stage.note(NAME + ": capture -> " + e.getMessage());
            return false;
        }
    }

    @Override
    public void verify() {
        TopicPartition partition = new TopicPartition(RESTORED, 0);
        try (var producer = new Producer(router, NAME + "-last")) {
            producer.send(partition, NewRecord.of(RESTORED)).orThrow();
            owed.add(RESTORED);
        }
        SimpleQueue restored = new SimpleQueue(RESTORED);
        restored.drain(router, owed);
        for (String value : restored.delivered()) {
            require(
                    !finished.contains(value),
                    "The restored queue delivered %s, which was acknowledged before the capture.",
                    value);
        }
        List<StoredRecord> before =
                Objects.requireNonNull(captured).partitions().get(0).records();
        List<StoredRecord> after =
                Log.read(router, partition).requireSameOnReplicas(router).records();
        require(
                after.subList(0, before.size()).equals(before),
                "The restored log does not start with the captured records.");
        Set<String> distinct = new HashSet<>();
        after.forEach(record -> require(distinct.add(record.value()), "The restored topic has %s twice.", record));
    }
}
