package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@Tag("smoke")
@SharedCluster(Profile.PROCESSES)
class KafkaLeaderKillTest {

    private static final String TOPIC = "kafka-leader-kill";
    private static final int RECORDS = 2_000;

    @Test
    void shouldKeepEachRecordOnceAndInOrder(ClusterFixture cluster) throws Exception {
        Topics topics = new Topics(cluster);
        topics.create(TOPIC, 1, 3);
        var leader = topics.leader(TOPIC, 0);
        List<String> values =
                IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList();
        List<Future<RecordMetadata>> sent = new ArrayList<>();

        // Small batches keep several requests in flight when the leader dies.
        try (var producer = TextClients.producer(cluster.kafkaBootstrap(), Map.of("batch.size", 200))) {
            for (String value : values) {
                sent.add(producer.send(TextClients.record(TOPIC, value)));
                if (sent.size() == RECORDS / 2) {
                    sent.get(RECORDS / 10).get();
                    leader.kill();
                }
            }
            for (Future<RecordMetadata> acknowledgement : sent) {
                acknowledgement.get();
            }
        }

        try (var consumer = TextClients.consumer(cluster.kafkaBootstrap(), TOPIC, Map.of())) {
            assertThat(TextClients.readTo(consumer, RECORDS))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(values);
        }
    }
}
