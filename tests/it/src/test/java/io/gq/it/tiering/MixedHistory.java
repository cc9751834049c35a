package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.FIRST_TIME_MS;
import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static io.gq.it.tiering.TieredCluster.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A partition in which Kafka's producer has aborted and committed transactions in turn, each longer than an extent.
 *
 * @param all the records of both kinds, in offset order
 */
record MixedHistory(List<Row> all, List<Row> committed) {

    private static final int TRANSACTIONS = 6;
    private static final int TRANSACTION_RECORDS = 200;
    private static final String HEADER = "transaction";

    record Row(long offset, long timestampMs, String key, String value, String header) {

        static Row of(ConsumerRecord<String, String> record) {
            String header = new String(record.headers().lastHeader(HEADER).value(), UTF_8);
            return new Row(record.offset(), record.timestamp(), record.key(), record.value(), header);
        }
    }

    /** Writes to partition 0 of a tiered topic, and waits until all but the end of the last transaction is evicted. */
    static MixedHistory evicted(TieredCluster cluster, String topic) throws ExecutionException, InterruptedException {
        Map<String, Object> config = new HashMap<>(cluster.brokers.kafkaConfig());
        config.put("transactional.id", topic);
        MixedHistory history = new MixedHistory(new ArrayList<>(), new ArrayList<>());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int transaction = 0; transaction < TRANSACTIONS; transaction++) {
                producer.beginTransaction();
                List<Row> rows = send(producer, topic, transaction);
                history.all.addAll(rows);
                if (transaction % 2 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    history.committed.addAll(rows);
                }
            }
        }
        long lastTransaction =
                history.all.get(history.all.size() - TRANSACTION_RECORDS).offset();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.topics.replicas(topic).get(0))
                        .isNotEmpty()
                        .allMatch(replica -> replica.getTier().getLocalStartOffset() > lastTransaction));
        return history;
    }

    private static List<Row> send(KafkaProducer<String, String> producer, String topic, int transaction)
            throws ExecutionException, InterruptedException {
        List<Row> rows = new ArrayList<>();
        String header = Integer.toString(transaction);
        int first = transaction * TRANSACTION_RECORDS;
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = first; i < first + TRANSACTION_RECORDS; i++) {
            var record = new ProducerRecord<>(topic, 0, FIRST_TIME_MS + i, "k" + i, value(i));
            record.headers().add(HEADER, header.getBytes(UTF_8));
            sent.add(producer.send(record));
            if (i % 40 == 0) {
                producer.flush(); // a segment is at least as large as an entry
            }
        }
        for (int i = first; i < first + TRANSACTION_RECORDS; i++) {
            rows.add(new Row(sent.get(i - first).get().offset(), FIRST_TIME_MS + i, "k" + i, value(i), header));
        }
        return rows;
    }

    /** Polls a consumer until it has returned at least this many records. */
    static List<Row> read(Function<Duration, ConsumerRecords<String, String>> poll, int count) {
        List<Row> rows = new ArrayList<>();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(PATIENCE)
                .until(() -> {
                    poll.apply(Duration.ofMillis(100)).forEach(record -> rows.add(Row.of(record)));
                    return rows.size() >= count;
                });
        return rows;
    }
}
