package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import io.gq.testing.history.DelayHistory;
import io.gq.testing.history.DelayRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Writes records that readers are to get later, through whatever happens to the cluster, and reads what comes. */
public final class DelayedLoad implements AutoCloseable {

    private static final String TOPIC = "delayed";
    private static final int PARTITIONS = 2;
    private static final long SEND_EVERY_NS = 20_000_000;
    private static final int DELAY_MS_MAX = 5_000;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration QUIET = Duration.ofSeconds(1);
    private static final long LOOK_NS = 100_000_000;
    private static final long JOIN_MS = 15_000;

    private final ClusterFixture cluster;
    private final Pace pace;
    private final DelayRecorder recorder = new DelayRecorder(System::nanoTime);
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean writing = true;
    private volatile boolean reading = true;

    private DelayedLoad(ClusterFixture cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
    }

    /** @param config settings of the topic */
    public static DelayedLoad start(ClusterFixture cluster, Map<String, String> config, Pace pace) {
        new Topics(cluster).create(TOPIC, PARTITIONS, 3, config);
        DelayedLoad load = new DelayedLoad(cluster, pace);
        load.spawn("delayed-producer", load::write);
        load.spawn("delayed-reader", load::read);
        return load;
    }

    private void spawn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void write() {
        SplittableRandom random = new SplittableRandom(1);
        try (GqClient client = cluster.connect();
                Producer producer =
                        client.producer().deliveryTimeout(DELIVERY_TIMEOUT).build()) {
            long next = System.nanoTime();
            for (int i = 0; writing; i++) {
                String value = "later-" + i;
                Duration delay = Duration.ofMillis(1 + random.nextInt(DELAY_MS_MAX));
                DelayRecorder.Sending sending = recorder.send(value, delay.toNanos());
                var unused = producer.send(ProducerRecord.ofText(TOPIC, value).deliverAfter(delay))
                        .whenComplete((written, failure) -> {
                            if (failure != null) {
                                transientErrors.add("delayed send: " + failure);
                            }
                            if (written != null) {
                                sending.ok(written.topicPartition(), written.offset());
                            } else if (refused(failure)) {
                                sending.failed();
                            }
                        });
                next = pace.nextAside(next, SEND_EVERY_NS);
            }
        } catch (GqException e) {
            errors.add("producer: " + e);
        }
    }

    private static boolean refused(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof GqException e && !e.outcomeUnknown();
    }

    private void read() {
        try (GqClient client = cluster.connect();
                Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of(TOPIC));
            consumer.seekToStart(consumer.partitionsOf(TOPIC));
            while (reading) {
                for (ConsumedRecord record : consumer.poll(Duration.ofMillis(100))) {
                    recorder.seen(record.topicPartition(), record.offset(), String.valueOf(record.valueText()));
                }
            }
        } catch (GqException e) {
            errors.add("reader: " + e);
        }
    }

    /** Writes no more. */
    public void stop() {
        writing = false;
    }

    /**
     * Writes no more, and waits until all is delivered and a little longer, for what comes twice.
     *
     * @return how many acknowledged records are missing
     */
    public long finish(Duration timeout) throws InterruptedException {
        stop();
        threads.get(0).join(DELIVERY_TIMEOUT.toMillis() + JOIN_MS);
        long deadline = System.nanoTime()
                + timeout.toNanos()
                + Duration.ofMillis(DELAY_MS_MAX).toNanos();
        while (recorder.seen() < recorder.acknowledged() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(LOOK_NS);
        }
        LockSupport.parkNanos(QUIET.toNanos()); // what comes twice comes now
        return Math.max(0, recorder.acknowledged() - recorder.seen()); // unacknowledged records may arrive too
    }

    public DelayHistory history() {
        return recorder.history();
    }

    /** What ended the producer or the reader for good. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Failed calls that a fault excuses. */
    public List<String> transientErrors() {
        return List.copyOf(transientErrors);
    }

    @Override
    public void close() {
        stop();
        reading = false;
        for (Thread thread : threads) {
            try {
                thread.join(JOIN_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
