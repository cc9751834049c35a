package io.gq.simulation.workload.client;

import io.gq.simulation.workload.Stage;
import java.time.Duration;

/** Starts actors. */
public final class Actors {

    private Actors() {}

    /** Starts an actor that repeats a step until the run stops. A temporary {@link CallFailure} ends only that step. */
    public static void repeat(Stage stage, String name, Duration meanInterval, Runnable step) {
        stage.spawn(name, () -> {
            while (stage.running()) {
                try {
                    step.run();
                } catch (CallFailure e) {
                    e.expect();
                    stage.note(name + ": " + e.code());
                }
                stage.think(meanInterval);
            }
        });
    }
}
