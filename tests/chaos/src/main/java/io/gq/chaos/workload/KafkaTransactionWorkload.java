package io.gq.chaos.workload;

import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import io.gq.it.load.Pace;
import io.gq.it.load.TransactionLog;
import io.gq.testing.history.TransactionHistory;
import io.gq.testing.history.TransactionHistory.End;
import io.gq.testing.history.TransactionHistory.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;

/** Kafka's transactional producer, a {@code read_committed} consumer, and a loop that copies every record exactly once. */
public final class KafkaTransactionWorkload implements Workload {

    private static final String TOPIC = "kafka-ledger";
    private static final String COPY_TOPIC = "kafka-ledger-copy";
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, 3)
            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
            .toList();
    private static final int WRITERS = 2;
    private static final Duration TRANSACTION_INTERVAL = Duration.ofMillis(250);

    private final TransactionLog transactions = new TransactionLog();
    private final Queue<Seen> reads = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final TransactionalTopics topics = new TransactionalTopics(TOPIC, COPY_TOPIC, "kafka-copier", transactions);
    private final Workers writers = new Workers();
    private final Workers readers = new Workers();
    private final KafkaClients clients;
    private final KafkaTopicRead ledger;
    private final Pace pace;

    public KafkaTransactionWorkload(ClusterFixture cluster, Map<String, String> topicConfig, Pace pace, long seed) {
        new Topics(cluster).create(TOPIC, PARTITIONS.size(), 3, topicConfig);
        new Topics(cluster).create(COPY_TOPIC, 1, 3, topicConfig);
        this.clients = new KafkaClients(cluster);
        this.ledger = new KafkaTopicRead(clients, PARTITIONS);
        this.pace = pace;
        IntStream.range(0, WRITERS)
                .forEach(n -> writers.spawn("kafka-writer-" + n, () -> write("kafka-writer-" + n, seed + n)));
        readers.spawn("kafka-reader", () -> reads.addAll(ledger.follow(readers::running)));
        readers.spawn("kafka-copier", this::copy);
    }

    public BackedUp topics() {
        return topics;
    }

    private void write(String id, long seed) {
        try (var writer = new KafkaTransactionWriter(clients, id, PARTITIONS, transactions::add, this::failed, seed)) {
            while (writers.running()) {
                long startNs = System.nanoTime();
                writer.runOne();
                var unused = pace.next(startNs, TRANSACTION_INTERVAL.toNanos());
            }
            writer.run(KafkaTransactionWriter.Ending.ABANDON); // so that every run depends on the timeout
        }
    }

    private void copy() {
        KafkaCopier copier = new KafkaCopier(clients, topics, pace);
        while (readers.running()) {
            try {
                copier.copyWhile(readers::running);
            } catch (KafkaException | IllegalStateException e) { // the latter if an earlier send has failed
                failed(e);
                Workers.pause(Workers.POLL);
            }
        }
    }

    /** A fault can time out or fence any transaction, but it never takes a login or a permission away. */
    private void failed(RuntimeException failure) {
        failures.add(failure + (failure.getCause() == null ? "" : ", caused by " + failure.getCause()));
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AuthenticationException || cause instanceof AuthorizationException) {
                writers.error("Kafka transactions: " + cause);
            }
        }
    }

    @Override
    public void stop() {
        writers.stop();
    }

    @Override
    public Report finish() {
        writers.join();
        TransactionHistory history;
        try (GqClient client = clients.cluster().connect()) {
            history = readHistory(client);
        }
        return new Report(
                TransactionalTopics.check(history).and(writers.doubts()).and(readers.doubts()),
                "Kafka transactions: " + history.summary() + "; " + failures.size() + " calls failed",
                Stream.of(history.transactions(), history.reads(), history.finalRead(), history.copies(), failures)
                        .flatMap(events -> events.stream())
                        .toList());
    }

    private TransactionHistory readHistory(GqClient client) {
        Map<TopicPartition, End> ends = ledger.stableEnds();
        List<Seen> finalRead = ledger.upTo(ends);
        if (!Workers.await(() -> copied(finalRead, topics.copiedBelow(client)))) {
            readers.error("The copies of " + TOPIC + " stayed incomplete.");
        }
        readers.join();
        KafkaTopicRead copy = new KafkaTopicRead(clients, List.of(new TopicPartition(COPY_TOPIC, 0)));
        ends.putAll(copy.stableEnds());
        return new TransactionHistory(
                transactions.all(), List.copyOf(reads), finalRead, copy.upTo(ends), topics.copiedBelow(client), ends);
    }

    private static boolean copied(List<Seen> records, Map<TopicPartition, Long> offsets) {
        return records.stream().allMatch(seen -> seen.offset() < offsets.getOrDefault(seen.partition(), 0L));
    }

    @Override
    public void close() {
        writers.close();
        readers.close();
    }
}
