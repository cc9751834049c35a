package io.gq.it.cluster;

import io.gq.broker.MovableBroker;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker in the test's JVM, which shares its compiled code with every other one. */
final class EmbeddedRun implements BrokerRun {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedRun.class);

    private final MovableBroker broker;
    private final EmbeddedLog log;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

    /** @param settings {@code key=value} each */
    EmbeddedRun(List<String> settings, Duration clockOffset, Path output) {
        BrokerFlags flags = new BrokerFlags(Optional.empty(), Optional.empty(), Optional.empty(), settings);
        broker = new MovableBroker(ConfigLoader.load(flags, Map.of()).config(), clockOffset);
        log = new EmbeddedLog(output);
        log.startThread(this::run);
    }

    private void run() {
        int code = 1;
        try {
            broker.run();
            code = 0;
        } catch (InterruptedException | RuntimeException e) {
            LOG.error("the broker failed", e);
        } finally {
            exit.complete(code);
        }
    }

    MovableBroker broker() {
        return broker;
    }

    @Override
    public boolean alive() {
        return !ended().isDone();
    }

    /** The broker's own thread may return while another one is still closing it. */
    private synchronized CompletableFuture<Integer> ended() {
        return stopped.thenCompose(done -> exit);
    }

    @Override
    public synchronized void requestStop() {
        if (stopped.isDone()) {
            stopped = CompletableFuture.runAsync(broker::stop, log::startThread);
        }
    }

    @Override
    public void destroy() {
        requestStop();
    }

    @Override
    public OptionalInt awaitExit(Duration timeout) {
        return ended().thenApply(OptionalInt::of)
                .completeOnTimeout(OptionalInt.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
