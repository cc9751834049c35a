package io.gq.simulation.workload.loads;

import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import java.time.Duration;

/** Checks that a load resumes after any failure, and leaves exactly its records at their original offsets. */
public final class LoadWorkload implements Workload {

    private static final String NAME = "loads";

    private final Stage stage;
    private TopicLoad load;
    private int loads;

    public LoadWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        load = new TopicLoad(stage, NAME + "-" + loads++, false);
    }

    @Override
    public void start() {
        stage.spawn(NAME, () -> {
            Router router = new Router(stage);
            while (stage.running()) {
                if (load.done()) {
                    load = new TopicLoad(stage, NAME + "-" + loads++, Draw.oneIn(stage.random(), 4));
                }
                load.advance(router);
                stage.think(Duration.ofSeconds(1));
            }
        });
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        Checks.eventually(stage, () -> "the load of " + load + " ends", () -> {
            load.advance(router);
            return load.done();
        });
    }
}
