package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.node.BrokerRuntime;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a broker as {@link Main} does, but on a clock that a test can advance. It is in this package because those parts are not public. */
public final class MovableBroker {

    private final BrokerRuns runs;
    private volatile @Nullable MovableTime time;

    public MovableBroker(BrokerConfig config) {
        runs = new BrokerRuns(() -> {
            BrokerRuntime real = BrokerRuntime.create(config);
            MovableTime movable = new MovableTime(real.clock(), real.nanoClock(), real.scheduler());
            time = movable;
            return new Broker(real.withTime(movable::instant, movable::nanoTime, movable));
        });
    }

    /** Returns once the broker has stopped. */
    public void run() throws InterruptedException {
        runs.run();
    }

    public void stop() {
        runs.stop();
    }

    public void advance(Duration by) {
        Objects.requireNonNull(time, "the broker has not started").advance(by);
    }
}
