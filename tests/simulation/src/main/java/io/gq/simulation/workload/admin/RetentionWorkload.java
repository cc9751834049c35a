package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Writes to topics with a short retention, and lifts it on some of them. A record that is acknowledged after the lift must never be deleted,
 * and a topic that keeps its limit must lose its old records.
 */
public final class RetentionWorkload implements Workload {

    private static final int LIFTED_TOPICS = 2;

    private final Stage stage;
    private final List<Topic> lifted = new ArrayList<>();
    private final Map<TopicPartition, NavigableMap<Long, String>> kept = new TreeMap<>();
    private final TopicPartition limited = new TopicPartition("retention-limited", 0);
    private int values;

    public RetentionWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        Map<String, String> config = Map.of("retention_ms", String.valueOf(Draw.between(stage.random(), 500, 8_000)));
        Topic.create(router, limited.topic(), 1, config);
        for (int i = 0; i < LIFTED_TOPICS; i++) {
            lifted.add(Topic.create(router, "retention-lifted-" + i, 1, config));
        }
    }

    @Override
    public void start() {
        stage.spawn("retention", () -> write(limited));
        for (Topic topic : lifted) {
            stage.spawn("retention", () -> write(topic.partition(0)));
            stage.spawn("retention", () -> lift(topic));
        }
    }

    private void write(TopicPartition partition) {
        try (Producer producer = new Producer(new Router(stage), partition.topic())) {
            while (stage.running()) {
                send(producer, partition);
                stage.think(Duration.ofMillis(700));
            }
        }
    }

    private Produced send(Producer producer, TopicPartition partition) {
        NavigableMap<Long, String> unlimited = kept.get(partition);
        String value = "retention-" + values++;
        Produced result = producer.send(partition, NewRecord.of(value));
        if (unlimited != null && result.acknowledged()) {
            unlimited.put(result.offset(), value);
        }
        return result;
    }

    private void lift(Topic topic) {
        Operator operator = new Operator(stage);
        AlterTopicRequest request = AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .putSet("retention_ms", "-1")
                .build();
        stage.pause(Draw.millis(stage.random(), 0, 50_000));
        while (operator.change(AdminGrpc.getAlterTopicMethod(), request) != Operator.Outcome.DONE) {
            stage.pause(Duration.ofSeconds(1));
        }
        kept.put(topic.partition(0), new TreeMap<>());
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        try (Producer producer = new Producer(router, "retention")) {
            lifted.forEach(topic -> send(producer, topic.partition(0)).orThrow());
            long offset = send(producer, limited).orThrow().offset();
            LogReader reader = new LogReader(router, limited);
            for (long end = stage.nanoTime() + Stage.CLOCK_SETTLING.toNanos();
                    reader.startOffset() <= offset && stage.nanoTime() < end; ) {
                stage.pause(Duration.ofSeconds(2));
            }
            Checks.eventually(
                    stage,
                    () -> "retention deletes offset " + offset + " of " + limited,
                    () -> reader.startOffset() > offset);
        }
        kept.forEach((partition, expected) -> {
            Map<Long, String> stored = new HashMap<>();
            Log.read(router, partition)
                    .requireSameOnReplicas(router)
                    .records()
                    .forEach(record -> stored.put(record.offset(), record.value()));
            expected.forEach((offset, value) -> require(
                    value.equals(stored.get(offset)),
                    "%s lost offset %s, which was written after its retention was lifted.",
                    partition,
                    offset));
        });
    }
}
