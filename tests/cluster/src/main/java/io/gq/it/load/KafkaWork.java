package io.gq.it.load;

import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.HistoryRecorder;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the clients of a {@link KafkaLoad} share.
 *
 * @param errors failures that an application would not survive by retrying
 */
record KafkaWork(ClusterFixture cluster, String topic, int partitions, HistoryRecorder recorder, Set<String> errors) {

    private static final long JOIN_MS = 15_000;

    KafkaWork(ClusterFixture cluster, String topic, int partitions, HistoryRecorder recorder) {
        this(cluster, topic, partitions, recorder, ConcurrentHashMap.newKeySet());
    }

    Map<String, Object> config(Map<String, Object> specific) {
        return KafkaConfig.of(cluster, specific);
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
