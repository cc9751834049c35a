package io.gq.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The median latencies of consecutive transactions that write one 1 KB record to each of three partitions with Kafka's Java producer.
 *
 * <p>Kafka responds to a commit before it has written the markers, and delays the next transaction instead; gq responds afterwards.
 * Only the time of the entire transaction includes the markers in both systems.
 *
 * @param commitMs the commit call, after all records have been acknowledged
 * @param transactionMs from the first send until the commit returns
 */
record CommitLatency(double commitMs, double transactionMs) {

    static final int PARTITIONS = 3;

    /** Runs the given number of transactions twice, and discards the first half as a warm-up. */
    static CommitLatency measure(String bootstrap, String topic, int transactions) {
        Map<String, Object> config = Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ProducerConfig.TRANSACTIONAL_ID_CONFIG, topic);
        List<Double> commits = new ArrayList<>();
        List<Double> totals = new ArrayList<>();
        byte[] value = new byte[1024];
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            for (int i = -transactions; i < transactions; i++) {
                long beginNanos = System.nanoTime();
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    // A failed send makes the commit throw.
                    var unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
                }
                producer.flush();
                long commitNanos = System.nanoTime();
                producer.commitTransaction();
                long endNanos = System.nanoTime();
                if (i >= 0) {
                    commits.add((endNanos - commitNanos) / 1e6);
                    totals.add((endNanos - beginNanos) / 1e6);
                }
            }
        }
        return new CommitLatency(
                RowResult.median(commits).orElseThrow(),
                RowResult.median(totals).orElseThrow());
    }
}
