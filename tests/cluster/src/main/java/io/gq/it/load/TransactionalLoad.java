package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.transaction.TransactionalProcessor;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import io.gq.testing.history.TransactionHistory;
import io.gq.testing.history.TransactionHistory.End;
import io.gq.testing.history.TransactionHistory.Seen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Transactional producers, {@code read_committed} consumers of leaders and followers, and a group of consume-transform-produce
 * loops that copies every record to a second topic.
 */
public final class TransactionalLoad implements AutoCloseable {

    public static final String TOPIC = "ledger";
    public static final String COPY_TOPIC = "ledger-copy";

    public static final String GROUP = "copiers";
    private static final List<TopicPartition> PARTITIONS = partitions(TOPIC, 3);
    private static final List<TopicPartition> COPY_PARTITIONS = partitions(COPY_TOPIC, 1);
    private static final int WRITERS = 2;
    private static final int COPIERS = 2;
    private static final long TRANSACTION_EVERY_NS = 200_000_000;
    private static final Duration COPIER_LIFE = Duration.ofSeconds(7);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration JOIN = Duration.ofSeconds(90);

    private final GqClient client;
    private final Pace pace;
    private final TransactionLog transactions = new TransactionLog();
    private final Queue<Seen> reads = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final List<Thread> writers = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();
    private volatile boolean writing = true;
    private volatile boolean reading = true;

    private TransactionalLoad(ClusterFixture cluster, Pace pace) {
        this.client = cluster.connect();
        this.pace = pace;
    }

    /** @param config settings of both topics */
    public static TransactionalLoad start(ClusterFixture cluster, Map<String, String> config, Pace pace) {
        Topics topics = new Topics(cluster);
        topics.create(TOPIC, PARTITIONS.size(), 3, config);
        topics.create(COPY_TOPIC, COPY_PARTITIONS.size(), 3, config);
        TransactionalLoad load = new TransactionalLoad(cluster, pace);
        IntStream.range(0, WRITERS).forEach(n -> load.spawn(load.writers, "ledger-writer-" + n, () -> load.write(n)));
        IntStream.range(0, COPIERS).forEach(n -> load.spawn(load.readers, "ledger-copier-" + n, () -> load.copy(n)));
        load.spawn(load.readers, "ledger-leader-reader", () -> load.read("leaders", false));
        load.spawn(load.readers, "ledger-follower-reader", () -> load.read("followers", true));
        return load;
    }

    private void spawn(List<Thread> threads, String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((ended, failure) -> errors.add(name + ": " + failure));
        threads.add(thread);
        thread.start();
    }

    private void write(int number) {
        TransactionWriter writer = new TransactionWriter(
                client, number, PARTITIONS, transactions::add, e -> transientErrors.add("transaction: " + e));
        while (writing) {
            long beganNs = System.nanoTime();
            writer.runOne();
            var unused = pace.next(beganNs, TRANSACTION_EVERY_NS);
        }
        writer.run(TransactionWriter.Ending.ABANDON); // so that every run depends on the timeout
    }

    /** Rejoins every few seconds, so that partitions move while transactions are open. */
    private void copy(int number) {
        while (reading) {
            try (Consumer consumer =
                            committedReader().commitInterval(Duration.ZERO).build();
                    TransactionalProducer producer = client.producer()
                            .deliveryTimeout(TransactionWriter.DELIVERY_TIMEOUT)
                            .transactionTimeout(TransactionWriter.TRANSACTION_TIMEOUT)
                            .buildTransactional("copier-" + number)) {
                consumer.subscribe(GROUP, List.of(TOPIC));
                TransactionalProcessor processor = new TransactionalProcessor(
                        consumer, producer, record -> List.of(ProducerRecord.ofText(COPY_TOPIC, record.valueText())));
                long endNs = System.nanoTime() + COPIER_LIFE.plusSeconds(number).toNanos();
                while (reading && System.nanoTime() - endNs < 0) {
                    long beganNs = System.nanoTime();
                    processor.process(POLL);
                    var unused = pace.next(beganNs, TRANSACTION_EVERY_NS);
                }
            } catch (GqException e) {
                transientErrors.add("copier: " + e);
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private void read(String name, boolean followers) {
        try (Consumer consumer = committedReader().followerReads(followers).build()) {
            consumer.assign(PARTITIONS);
            while (reading) {
                consumer.poll(POLL).forEach(record -> reads.add(seen(name, record)));
            }
        }
    }

    public TransactionLog transactions() {
        return transactions;
    }

    /** Starts no more transactions. */
    public void stop() {
        writing = false;
    }

    /**
     * Waits for the open transactions to end and for the copies, and reads both topics. The cluster must be healthy.
     *
     * @param timeout for each of these steps
     */
    public TransactionHistory finish(Duration timeout) {
        stop();
        join(writers);
        Map<TopicPartition, End> ends = stableEnds(PARTITIONS, timeout);
        List<Seen> finalRead = readAll(ends, timeout);
        boolean stable = ends.values().stream().allMatch(End::stable);
        if (stable && !await(timeout, () -> copied(finalRead))) {
            errors.add("the copies were incomplete " + timeout.toSeconds() + " s after the last transaction");
        }
        reading = false;
        join(readers);
        Map<TopicPartition, End> copyEnds = stableEnds(COPY_PARTITIONS, timeout);
        List<Seen> copies = readAll(copyEnds, timeout);
        ends.putAll(copyEnds);
        Map<TopicPartition, Long> copiedBelow = copiedBelow();
        client.close(); // once the cluster is gone, each abandoned producer's abort would wait for its delivery timeout
        return new TransactionHistory(transactions.all(), List.copyOf(reads), finalRead, copies, copiedBelow, ends);
    }

    private boolean copied(List<Seen> records) {
        Map<TopicPartition, Long> committed = copiedBelow();
        return records.stream().allMatch(seen -> seen.offset() < committed.getOrDefault(seen.partition(), 0L));
    }

    private Map<TopicPartition, Long> copiedBelow() {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        client.groups().committed(GROUP).forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return offsets;
    }

    private Map<TopicPartition, End> stableEnds(List<TopicPartition> partitions, Duration timeout) {
        Map<TopicPartition, End> ends = new HashMap<>();
        try (Consumer committed = committedReader().build();
                Consumer uncommitted =
                        client.consumer().isolation(Isolation.READ_UNCOMMITTED).build()) {
            var unused = await(timeout, () -> {
                Map<TopicPartition, Long> high = uncommitted.endOffsets(partitions, ReadLevel.LINEARIZABLE);
                committed
                        .endOffsets(partitions, ReadLevel.LINEARIZABLE)
                        .forEach((partition, stable) -> ends.put(partition, new End(stable, high.get(partition))));
                return ends.values().stream().allMatch(End::stable);
            });
        }
        return ends;
    }

    private List<Seen> readAll(Map<TopicPartition, End> ends, Duration timeout) {
        List<Seen> records = new ArrayList<>();
        try (Consumer consumer = committedReader().build()) {
            consumer.assign(ends.keySet());
            boolean complete = await(timeout, () -> {
                for (var polled = consumer.poll(POLL); !polled.isEmpty(); polled = consumer.poll(POLL)) {
                    polled.forEach(record -> records.add(seen("final", record)));
                }
                return ends.entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey())
                                >= end.getValue().lastStableOffset());
            });
            if (!complete) {
                throw new IllegalStateException("The final read did not reach " + ends + ".");
            }
        }
        return records;
    }

    private Consumer.Builder committedReader() {
        return client.consumer().isolation(Isolation.READ_COMMITTED).start(OffsetReset.EARLIEST);
    }

    /** Lists the clients that ended or did not finish. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Lists the failed calls that a fault excuses. */
    public List<String> transientErrors() {
        return List.copyOf(transientErrors);
    }

    @Override
    public void close() {
        stop();
        reading = false;
        Stream.concat(writers.stream(), readers.stream()).forEach(Thread::interrupt);
        client.close();
    }

    /** A client that still runs could change the topics during the final read. */
    private static void join(List<Thread> threads) {
        if (!await(JOIN, () -> threads.stream().noneMatch(Thread::isAlive))) {
            throw new IllegalStateException("Clients still run after " + JOIN.toSeconds() + " s: "
                    + threads.stream().filter(Thread::isAlive).toList());
        }
    }

    private static boolean await(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    private static Seen seen(String reader, ConsumedRecord record) {
        return new Seen(reader, record.topicPartition(), record.offset(), record.valueText(), System.nanoTime());
    }

    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }
}
