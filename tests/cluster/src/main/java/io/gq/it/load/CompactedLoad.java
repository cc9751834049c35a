package io.gq.it.load;

import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.testing.history.Append;
import io.gq.testing.history.CompactionHistory;
import io.gq.testing.history.CompactionHistory.Scan;
import io.gq.testing.history.CompactionHistory.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Updates and deletes the keys of a topic that is compacted every second or so, and scans its replicas all the while. */
public final class CompactedLoad implements AutoCloseable {

    private static final TopicPartition PARTITION = new TopicPartition("compacted", 0);
    private static final Map<String, String> CONFIG = Map.of(
            "cleanup_policy", "compact",
            "max_compaction_lag_ms", "500",
            "delete_retention_ms", "1000",
            "segment_bytes", "65536");
    private static final long SEND_EVERY_NS = 20_000_000;
    private static final long SCAN_EVERY_NS = 700_000_000;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(45);
    private static final long JOIN_MS = 15_000;

    /** The window of written keys moves on, so that a revived or lost value is never repaired by a later write. */
    private static final int KEY_WINDOW = 30;

    private static final int WRITES_PER_KEY = 5;

    private final ClusterFixture cluster;
    private final Pace pace;
    private final Map<Integer, Write> writes = new ConcurrentHashMap<>();
    private final Queue<Scan> scans = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final Thread writer = new Thread(this::write, "compacted-producer");
    private final Thread scanner = new Thread(this::scanInTurn, "compacted-scanner");
    private volatile boolean running = true;

    private CompactedLoad(ClusterFixture cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
    }

    public static CompactedLoad start(ClusterFixture cluster, Pace pace) {
        new Topics(cluster).create(PARTITION.topic(), 1, cluster.brokers().size(), CONFIG);
        CompactedLoad load = new CompactedLoad(cluster, pace);
        for (Thread thread : List.of(load.writer, load.scanner)) {
            thread.setDaemon(true);
            thread.start();
        }
        return load;
    }

    private void write() {
        SplittableRandom random = new SplittableRandom(1);
        try (GqClient client = cluster.connect();
                Producer producer =
                        client.producer().deliveryTimeout(DELIVERY_TIMEOUT).build()) {
            long next = System.nanoTime();
            for (int i = 0; running; i++) {
                String key = "key-" + (i / WRITES_PER_KEY + random.nextInt(KEY_WINDOW));
                send(producer, i, key, random.nextInt(3) == 0 ? null : "value-" + i);
                next = pace.nextAside(next, SEND_EVERY_NS);
            }
        } catch (GqException e) {
            errors.add("producer: " + e);
        }
    }

    private void send(Producer producer, int number, String key, @Nullable String value) {
        writes.put(number, new Write(PARTITION, key, value, Append.Result.UNKNOWN, -1));
        byte[] bytes = value == null ? null : Topics.bytes(value);
        var unused = producer.send(ProducerRecord.of(PARTITION.topic(), Topics.bytes(key), bytes))
                .whenComplete((written, failure) -> {
                    if (written != null) {
                        writes.put(number, new Write(PARTITION, key, value, Append.Result.OK, written.offset()));
                        return;
                    }
                    transientErrors.add("compacted send: " + failure);
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (cause instanceof GqException e && !e.outcomeUnknown()) {
                        writes.put(number, new Write(PARTITION, key, value, Append.Result.FAILED, -1));
                    }
                });
    }

    private void scanInTurn() {
        try {
            for (int turn = 0; running; turn++) {
                List<FixtureBroker> brokers = List.copyOf(cluster.brokers());
                scan(brokers.get(turn % brokers.size())).ifPresent(scans::add);
                LockSupport.parkNanos(SCAN_EVERY_NS);
            }
        } catch (RuntimeException e) {
            errors.add("scanner: " + e);
        }
    }

    private static Optional<Scan> scan(FixtureBroker broker) {
        try (RawClient client = broker.connect()) {
            return ReplicaScan.of(client, "replica-" + broker.node(), PARTITION);
        }
    }

    /** Writes no more. */
    public void stop() {
        running = false;
    }

    /** Stops, and scans every replica once it is fully compacted. A clock jump can postpone that, so after the timeout any state counts. */
    public void finish(Duration timeout) throws InterruptedException {
        stop();
        writer.join(DELIVERY_TIMEOUT.toMillis() + JOIN_MS);
        long end = 1 + writes.values().stream().mapToLong(Write::offset).max().orElse(-1);
        long deadline = System.nanoTime() + timeout.toNanos();
        Predicate<Scan> complete =
                scan -> scan.endOffset() >= end && (isCompacted(scan) || System.nanoTime() - deadline > 0);
        for (FixtureBroker broker : cluster.brokers()) {
            Optional<Scan> last = await("a scan of replica " + broker.node())
                    .atMost(timeout.multipliedBy(2))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(300))
                    .until(() -> scan(broker), scan -> scan.filter(complete).isPresent());
            last.ifPresent(scans::add);
        }
    }

    private static boolean isCompacted(Scan scan) {
        return scan.rows().stream()
                        .filter(row -> row.value() != null)
                        .map(CompactionHistory.Row::key)
                        .distinct()
                        .count()
                == scan.rows().size();
    }

    public CompactionHistory history() {
        List<Scan> scanned = List.copyOf(scans); // first, so that every scanned record has its write
        return new CompactionHistory(List.copyOf(writes.values()), scanned);
    }

    /** What ended the producer or the scanner for good. */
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
        try {
            writer.join(JOIN_MS);
            scanner.join(JOIN_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
