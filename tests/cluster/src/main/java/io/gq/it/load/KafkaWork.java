package io.gq.it.load;

import io.gq.testing.history.HistoryRecorder;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the clients of a {@link KafkaLoad} share.
 *
 * @param errors failures that an application would not survive by retrying
 */
record KafkaWork(
        Supplier<String> bootstrap, String topic, int partitions, HistoryRecorder recorder, Set<String> errors) {

    /** Shorter than many faults, so that requests are retried while their first attempt is still in a broker. */
    static final int REQUEST_TIMEOUT_MS = 3_000;

    private static final long JOIN_MS = 15_000;

    KafkaWork(Supplier<String> bootstrap, String topic, int partitions, HistoryRecorder recorder) {
        this(bootstrap, topic, partitions, recorder, ConcurrentHashMap.newKeySet());
    }

    Map<String, Object> config(Map<String, Object> specific) {
        Map<String, Object> config = new HashMap<>(specific);
        config.put("bootstrap.servers", bootstrap.get());
        config.put("request.timeout.ms", REQUEST_TIMEOUT_MS);
        config.put("socket.connection.setup.timeout.ms", REQUEST_TIMEOUT_MS);
        config.put("socket.connection.setup.timeout.max.ms", REQUEST_TIMEOUT_MS);
        config.put("metric.reporters", "");
        config.put("enable.metrics.push", false);
        return config;
    }

    Thread spawn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, failure) -> errors.add(name + ": " + failure));
        thread.start();
        return thread;
    }

    static void join(Thread thread) {
        try {
            thread.join(JOIN_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
