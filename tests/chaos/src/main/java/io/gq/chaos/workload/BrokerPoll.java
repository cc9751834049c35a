package io.gq.chaos.workload;

import io.gq.it.cluster.RawClient;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends requests to one broker, one at a time and also in idle periods, so that the order of the responses is the broker's own. */
final class BrokerPoll {

    private static final Duration INTERVAL = Duration.ofMillis(100);

    private BrokerPoll() {}

    static void start(Workers workers, String name, Supplier<RawClient> connect, Consumer<RawClient> step) {
        workers.spawn(name, () -> {
            while (workers.running()) {
                try (RawClient client = connect.get()) {
                    while (workers.running()) {
                        step.accept(client);
                        Workers.pause(INTERVAL);
                    }
                } catch (StatusRuntimeException e) {
                    // The old connection would back off for ever longer, and miss the time after the broker's restart.
                    Workers.pause(INTERVAL.multipliedBy(5));
                }
            }
        });
    }
}
