package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.LoggingSetup;
import io.gq.broker.node.BrokerRuntime;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.time.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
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
     * @param home the directory for its data and log
     * @param settings "key=value" each
     * @throws BrokerException INVALID_CONFIG, STORAGE_ERROR; NOT_READY if it takes half a minute to join its cluster, or to become ready
     */
    public static EmbeddedBroker start(Path home, List<String> settings) throws InterruptedException {
        return start(home, settings, PATIENCE);
    }

    static EmbeddedBroker start(Path home, List<String> settings, Duration patience) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return start(home, settings, patience, freePort());
            } catch (BrokerException e) {
                if (e.code() != ErrorCode.ADDRESS_IN_USE
                        || attempt == ATTEMPTS) { // the port was taken after it was chosen
                    throw e;
                }
            }
        }
    }

    private static EmbeddedBroker start(Path home, List<String> settings, Duration patience, int port)
            throws InterruptedException {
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
            startWithin(patience, broker, real.scheduler());
            if (!broker.awaitReady(patience)) {
                throw new BrokerException(
                        ErrorCode.NOT_READY,
                        "the broker was not ready after " + patience.toSeconds() + " s; set log_dir to keep its log");
            }
        } catch (RuntimeException | InterruptedException e) {
            broker.close();
            throw e;
        }
        return new EmbeddedBroker(
                broker, time, config.listener(Listener.GRPC).advertised().toString());
    }

    /** {@link Broker#start} waits for the other controllers indefinitely, which would hang a test. */
    private static void startWithin(Duration patience, Broker broker, Scheduler scheduler) throws InterruptedException {
        AtomicReference<Exception> cause = new AtomicReference<>(); // a cancelled task discards its exception
        FutureTask<Broker> starting = new FutureTask<>(() -> {
            try {
                broker.start();
                return broker;
            } catch (InterruptedException | RuntimeException e) {
                cause.set(e);
                throw e;
            }
        });
        Scheduler.Cancellable deadline = scheduler.after(patience, () -> starting.cancel(true));
        starting.run(); // on this thread, so that closing the broker cannot overlap its start
        deadline.cancel();
        if (starting.isCancelled()) {
            var unused = Thread.interrupted(); // the cancellation may have left the flag set
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "the broker did not join its cluster within " + patience.toSeconds()
                            + " s; if it has other controllers, check that they have started",
                    cause.get());
        }
        try {
            starting.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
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
