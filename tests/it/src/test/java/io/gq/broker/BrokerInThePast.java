package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.node.BrokerRuntime;
import io.gq.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A single broker in this process whose clock starts at a given time, so that recorded leases, delays and windows never age. */
public final class BrokerInThePast implements AutoCloseable {

    private final Broker broker;
    private final MovableTime time;
    private final int port = Ports.free();
    private final int kafkaPort = Ports.free();

    /** @param home contains the data directory {@code broker1}, or is empty */
    public BrokerInThePast(Path home, Instant now, List<String> settings) throws InterruptedException {
        List<String> all = Stream.concat(
                        Stream.of(
                                "listeners.raft.bind=127.0.0.1:" + Ports.free(),
                                "listeners.raft_replicated.bind=127.0.0.1:" + Ports.free(),
                                "listeners.controller.bind=127.0.0.1:" + Ports.free(),
                                "listeners.kafka.bind=127.0.0.1:" + kafkaPort,
                                "http.enabled=false"),
                        settings.stream())
                .toList();
        BrokerConfig config = LoneBroker.load(home, port, all, Map.of()).config();
        BrokerRuntime real = BrokerRuntime.create(config);
        InstantSource past =
                InstantSource.offset(real.clock(), Duration.between(real.clock().instant(), now));
        time = new MovableTime(past, real.nanoClock(), real.scheduler());
        broker = new Broker(config, UnaryOperator.identity(), real.withTime(time::instant, time::nanoTime, time));
        try {
            broker.start();
            assertThat(broker.awaitReady(Duration.ofSeconds(60))).as("ready").isTrue();
        } catch (RuntimeException | AssertionError e) {
            broker.close();
            throw e;
        }
    }

    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    public String kafkaBootstrap() {
        return "127.0.0.1:" + kafkaPort;
    }

    public Instant now() {
        return time.instant();
    }

    public void advance(Duration by) {
        time.advance(by);
    }

    @Override
    public void close() {
        broker.close();
    }
}
