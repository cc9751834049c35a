package io.gq.simulation.workload.produce;

import io.gq.core.TopicPartition;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.RecordedProducer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.Map;

/** Produces with {@code durability=replicated}, which may lose nothing as long as only a minority of the machines loses power. */
public final class ReplicatedWorkload implements Workload {

    public static final String NAME = "replicated";

    private final Stage stage;
    private final HistoryRecorder history;
    private Topic topic;

    public ReplicatedWorkload(Stage stage) {
        this.stage = stage;
        this.history = new HistoryRecorder(stage::nanoTime);
    }

    @Override
    public void prepare() {
        topic = Topic.create(Router.patient(stage), NAME, 2, Map.of("durability", "replicated"));
    }

    @Override
    public void start() {
        stage.spawn(NAME, () -> {
            try (var producer = new RecordedProducer(new Router(stage), history, NAME, 0)) {
                while (stage.running()) {
                    producer.sendNew(topic.anyPartition(stage.random()), Draw.between(stage.random(), 1, 40));
                    stage.think(Duration.ofMillis(200));
                }
            }
        });
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        try (var producer = new RecordedProducer(router, history, NAME, 1)) {
            for (TopicPartition partition : topic.partitions()) {
                producer.sendNew(partition, 1).orThrow();
                Log.read(router, partition).dumpWithReplicas(router, history);
            }
        }
        Checks.history(stage, NAME, history.history());
    }
}
