package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDepth;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.QueueHistory;
import io.gq.testing.history.QueueRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Workers that share a topic's records as a queue, through whatever happens to the cluster: most do their work, some fail, some sleep for longer
 * than they have their records, and some are never heard of again. What they are given and told goes into a history.
 */
public final class QueueWorkers implements AutoCloseable {

    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration SLEEP = LEASE.plusMillis(700);
    private static final int ATTEMPTS_MAX = 4;
    private static final Duration RETRY_FIRST = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofMillis(500);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long JOIN_MS = 20_000;

    private final ClusterFixture cluster;
    private final String queue;
    private final String deadLetters;
    private final String topic;
    private final HistoryRecorder records;
    private final QueueRecorder recorder = new QueueRecorder(System::nanoTime);
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean finishing;
    private volatile boolean stopping;

    private QueueWorkers(ClusterFixture cluster, String queue, String topic, HistoryRecorder records) {
        this.cluster = cluster;
        this.queue = queue;
        this.deadLetters = queue + "-dead";
        this.topic = topic;
        this.records = records;
    }

    /**
     * Makes a queue of all records of the topic, and begins.
     *
     * @param config of the dead-letter topic
     * @param records what the workers read is put there too
     */
    public static QueueWorkers start(
            ClusterFixture cluster, String topic, Map<String, String> config, HistoryRecorder records) {
        QueueWorkers workers = new QueueWorkers(cluster, "work", topic, records);
        workers.make(config, queue -> queue);
        QueueWork good = workers.good();
        QueueWork bad = workers.bad();
        workers.spawn("steady-1", good, name -> new SdkWorker(good, name).steady());
        workers.spawn("steady-2", good, name -> new SdkWorker(good, name).steady());
        workers.spawn("handler", good, name -> new SdkWorker(good, name).handler());
        workers.spawn("raw", good, name -> new RawWorker(good, name, topic).prompt());
        workers.spawn("sleepy", bad, name -> new SdkWorker(bad, name).sleepy(SLEEP));
        workers.spawn("raw-sleepy", bad, name -> new RawWorker(bad, name, topic).sleepy(SLEEP));
        workers.spawn("raw-silent", bad, name -> new RawWorker(bad, name, topic).silent(LEASE));
        return workers;
    }

    /** The same for the jobs of a topic of the queue's name: a few workers, for a few jobs. */
    static QueueWorkers ofJobs(
            ClusterFixture cluster, String queue, Map<String, String> config, HistoryRecorder records) {
        QueueWorkers workers = new QueueWorkers(cluster, queue, queue, records);
        workers.make(config, NewQueue::byPriority);
        QueueWork good = workers.good();
        QueueWork bad = workers.bad();
        workers.spawn("job-handler", good, name -> new SdkWorker(good, name).jobHandler());
        workers.spawn("job-steady", good, name -> new SdkWorker(good, name).steady());
        workers.spawn("job-silent", bad, name -> new RawWorker(bad, name, queue).silent(LEASE));
        return workers;
    }

    private void make(Map<String, String> config, UnaryOperator<NewQueue> order) {
        NewQueue plain = new NewQueue(queue, topic, true, LEASE, ATTEMPTS_MAX, RETRY_FIRST, RETRY_MAX, deadLetters);
        try (GqClient client = cluster.connect()) {
            var unusedTopic = client.admin().createTopic(new NewTopic(deadLetters, 1, 3, config));
            var unusedQueue = client.queues().create(order.apply(plain));
        }
    }

    private QueueWork good() {
        return new QueueWork(cluster, queue, records, recorder, () -> stopping);
    }

    /** For workers that do harm: they go first. */
    private QueueWork bad() {
        return new QueueWork(cluster, queue, records, recorder, () -> finishing);
    }

    private interface Visit {
        void run(String worker) throws InterruptedException;
    }

    /** Each visit is a worker of its own. */
    private void spawn(String name, QueueWork work, Visit visit) {
        Thread thread = new Thread(() -> visits(name, work, visit), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void visits(String name, QueueWork work, Visit visit) {
        for (int i = 1; !work.stopping().getAsBoolean(); i++) {
            try {
                visit.run(name + "#" + i);
            } catch (GqException e) {
                transientErrors.add(name + ": " + e);
                if (!e.retriable() && !e.outcomeUnknown()) {
                    errors.add(name + "#" + i + ": " + e);
                }
                LockSupport.parkNanos(LOOK_NS);
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException | AssertionError e) {
                errors.add(name + "#" + i + ": " + e);
                return;
            }
        }
    }

    /**
     * Sends the workers away that sleep or vanish, waits until the queue is done with every record, notes what is left, and reads the dead letters.
     * Nobody may write any more.
     *
     * @param patience without a record that the queue got done with
     * @return how many records are left
     */
    public long finish(Duration patience) {
        finishing = true;
        try (GqClient client = cluster.connect()) {
            SortedMap<Integer, Long> left = left(client);
            long least = sum(left);
            long progressNs = System.nanoTime();
            while (sum(left) > 0 && System.nanoTime() - progressNs < patience.toNanos()) {
                LockSupport.parkNanos(LOOK_NS);
                left = left(client);
                if (sum(left) < least) {
                    least = sum(left);
                    progressNs = System.nanoTime();
                }
            }
            DeadLetterRead.run(client, deadLetters, topic, recorder);
            left.forEach((partition, open) -> recorder.left(new TopicPartition(topic, partition), open));
            return sum(left);
        }
    }

    private static long sum(SortedMap<Integer, Long> left) {
        return left.values().stream().mapToLong(Long::longValue).sum();
    }

    private SortedMap<Integer, Long> left(GqClient client) {
        SortedMap<Integer, Long> left = new TreeMap<>();
        client.queues().partitionDepths(queue).forEach((partition, depth) -> left.put(partition, unsettled(depth)));
        return left;
    }

    private static long unsettled(QueueDepth depth) {
        return depth.ready() + depth.leased() + depth.waiting() + depth.dead();
    }

    public QueueHistory history() {
        return recorder.history(LEASE, ATTEMPTS_MAX);
    }

    /** What workers should not have met. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Failed calls that a fault excuses. */
    public List<String> transientErrors() {
        return List.copyOf(transientErrors);
    }

    @Override
    public void close() {
        finishing = true;
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join(JOIN_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
