package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.node.BrokerRuntime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a broker as {@link Main} does, but on a clock that a test can advance. It is in this package because those parts are not public. */
public final class MovableBroker {

    private final BrokerRuns runs;
    private volatile @Nullable Started started;

    private record Started(Broker broker, MovableTime time) {}

    /** @param clockOffset is added to the machine's time */
    public MovableBroker(BrokerConfig config, Duration clockOffset) {
        runs = new BrokerRuns(() -> {
            BrokerRuntime real = BrokerRuntime.create(config);
            MovableTime time = new MovableTime(
                    InstantSource.offset(real.clock(), clockOffset), real.nanoClock(), real.scheduler());
            Broker broker = new Broker(real.withTime(time::instant, time::nanoTime, time));
            started = new Started(broker, time);
            return broker;
        });
    }

    /** Returns once the broker has stopped. */
    public void run() throws InterruptedException {
        runs.run();
    }

    public void stop() {
        runs.stop();
    }

    public static synchronized void advance(List<MovableBroker> brokers, Duration by) {
        MovableTime.advance(
                brokers.stream().map(broker -> broker.started().time()).toList(), by);
    }

    public Broker broker() {
        return started().broker();
    }

    private Started started() {
        return Objects.requireNonNull(started, "the broker has not started");
    }
}
