package io.gq.simulation.workload.admin;

import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates, alters and deletes topics and their queues, and uses their names again. A broker must show the changes that it has acknowledged,
 * and a new topic must hold nothing of a deleted one.
 */
public final class TopicChurnWorkload implements Workload {

    private static final int ACTORS = 2;

    private final Stage stage;
    private final List<ChurnedTopic> topics = new ArrayList<>();

    public TopicChurnWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {}

    @Override
    public void start() {
        Duration pace = Draw.millis(stage.random(), 300, 3_000);
        for (int i = 0; i < ACTORS; i++) {
            stage.spawn("topics", () -> {
                Operator operator = new Operator(stage);
                ChurnedTopic topic = next(operator);
                while (stage.running()) {
                    topic.change();
                    topic = topic.certain() ? topic : next(operator);
                    stage.think(pace);
                }
            });
        }
    }

    private ChurnedTopic next(Operator operator) {
        ChurnedTopic topic = new ChurnedTopic(stage, operator, "churn-" + topics.size());
        topics.add(topic);
        return topic;
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        for (ChurnedTopic topic : topics) {
            topic.verifyAndDelete(router);
        }
    }
}
