package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.LoggingSetup;
import io.gq.broker.node.BrokerRuntime;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A broker inside of another program, for tests ({@code gq-junit}). It is loaded apart from the libraries of that program, which is why only
 * types of the JDK go in and out.
 */
public final class EmbeddedBroker implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int ATTEMPTS = 5;

    private final Broker broker;
    private final MovableTime time;
    private final String bootstrap;

    private EmbeddedBroker(Broker broker, MovableTime time, String bootstrap) {
        this.broker = broker;
        this.time = time;
        this.bootstrap = bootstrap;
    }

    /**
     * Returns when the broker is ready.
     *
     * @param home where its data and log lie
     * @param settings "key=value" each
     * @throws BrokerException INVALID_CONFIG, STORAGE_ERROR; NOT_READY after half a minute
     */
    public static EmbeddedBroker start(Path home, List<String> settings) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return start(home, settings, freePort());
            } catch (BrokerException e) {
                if (e.code() != ErrorCode.ADDRESS_IN_USE || attempt == ATTEMPTS) { // somebody took the port meanwhile
                    throw e;
                }
            }
        }
    }

    private static EmbeddedBroker start(Path home, List<String> settings, int port) throws InterruptedException {
        List<String> all = Stream.concat(
                        Stream.of(
                                "listeners.raft.bind=127.0.0.1:0",
                                "listeners.raft_replicated.bind=127.0.0.1:0",
                                "listeners.controller.bind=127.0.0.1:0",
                                "http.enabled=false"),
                        settings.stream())
                .toList();
        BrokerConfig config = LoneBroker.load(home, port, all, Map.of()).config();
        LoggingSetup.apply(config);
        BrokerRuntime real = BrokerRuntime.create(config);
        MovableTime time = new MovableTime(real.clock(), real.nanoClock(), real.scheduler());
        Broker broker = new Broker(real.withTime(time::instant, time::nanoTime, time));
        try {
            broker.start();
            if (!broker.awaitReady(PATIENCE)) {
                throw new BrokerException(
                        ErrorCode.NOT_READY,
                        "the broker was not ready after " + PATIENCE.toSeconds() + " s; see " + LoneBroker.log(home));
            }
        } catch (BrokerException | InterruptedException e) {
            broker.close();
            throw e;
        }
        return new EmbeddedBroker(
                broker, time, config.listener(Listener.GRPC).advertised().toString());
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where clients reach it: {@code host:port}. */
    public String bootstrap() {
        return bootstrap;
    }

    /** Where Kafka clients reach it: {@code host:port}. */
    public String kafkaBootstrap() {
        return broker.advertised(Listener.KAFKA);
    }

    public Instant now() {
        return time.instant();
    }

    /** Moves its clock forward. What is due by then has begun when this returns. */
    public void advance(Duration by) {
        time.advance(by);
    }

    @Override
    public void close() {
        broker.close();
    }
}
