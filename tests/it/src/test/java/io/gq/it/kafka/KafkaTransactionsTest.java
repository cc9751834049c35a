package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.get;
import static io.gq.it.kafka.TextClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.it.cluster.RawKafkaClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Transactions with Kafka's Java clients. */
@Timeout(120)
@ExtendWith(KafkaTestBroker.class)
class KafkaTransactionsTest {

    private final String topic = KafkaTestBroker.topic(1);

    @Test
    void shouldHideOpenAndAbortedTransactionsFromReadCommittedConsumers() {
        try (KafkaProducer<String, String> producer = producer()) {
            write(producer, "aborted");
            producer.abortTransaction();
            write(producer, "committed");
            producer.commitTransaction();
            long openOffset = write(producer, "open");

            assertThat(end(IsolationLevel.READ_COMMITTED)).isEqualTo(openOffset);
            assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("committed");
            assertThat(read(IsolationLevel.READ_UNCOMMITTED)).containsExactly("aborted", "committed", "open");
            assertThat(get(KafkaTestBroker.admin()
                                    .describeTransactions(List.of(topic))
                                    .description(topic))
                            .producerEpoch())
                    .as("with transaction.version=2, every transaction has its own epoch")
                    .isEqualTo(2);
        }
    }

    @Test
    void shouldEndThePartitionWithAMarkerOfTheTransactionsOutcome() {
        try (KafkaProducer<String, String> producer = producer()) {
            write(producer, "aborted");
            producer.abortTransaction();
            assertThat(lastMarker(IsolationLevel.READ_UNCOMMITTED)).isEqualTo(ControlRecordType.ABORT);
            assertThat(read(IsolationLevel.READ_UNCOMMITTED)).containsExactly("aborted");
            assertThat(lastMarker(IsolationLevel.READ_COMMITTED))
                    .as("this consumer receives nothing to abort")
                    .isEqualTo(ControlRecordType.COMMIT);

            write(producer, "committed");
            producer.commitTransaction();
            assertThat(lastMarker(IsolationLevel.READ_UNCOMMITTED)).isEqualTo(ControlRecordType.COMMIT);
        }
    }

    private ControlRecordType lastMarker(IsolationLevel isolation) {
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            var request = RecordRequests.of(topic).fetch(0).setIsolationLevel(isolation.id());
            var response = client.call(request, 16, FetchResponseData.class);
            var records = (MemoryRecords)
                    response.responses().get(0).partitions().get(0).records();
            var last = records.lastBatch().orElseThrow();
            assertThat(last.isControlBatch()).isTrue();
            return ControlRecordType.parse(last.iterator().next().key());
        }
    }

    @Test
    void shouldFenceTheEarlierProducerAndAbortItsTransaction() {
        try (KafkaProducer<String, String> zombie = producer()) {
            write(zombie, "zombie");
            try (KafkaProducer<String, String> successor = producer()) {
                write(successor, "successor");
                assertThatThrownBy(zombie::commitTransaction).isInstanceOf(ProducerFencedException.class);
                successor.commitTransaction();
            }
        }
        assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("successor");
    }

    @Test
    void shouldRejectADelayedRecordAndContinueAfterTheAbort() {
        try (KafkaProducer<String, String> producer = producer()) {
            producer.beginTransaction();
            assertThatThrownBy(() -> get(producer.send(record(topic, "later", "gq-deliver-after", "1000"))))
                    .hasMessageContaining("transaction");
            producer.abortTransaction();
            write(producer, "now");
            producer.commitTransaction();
        }
        assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("now");
    }

    private KafkaProducer<String, String> producer() {
        KafkaProducer<String, String> producer =
                TextClients.producer(KafkaTestBroker.address(), Map.of("transactional.id", topic));
        producer.initTransactions();
        return producer;
    }

    private long write(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        return get(producer.send(record(topic, value))).offset();
    }

    private long end(IsolationLevel isolation) {
        TopicPartition partition = new TopicPartition(topic, 0);
        return get(KafkaTestBroker.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
                        .partitionResult(partition))
                .offset();
    }

    private List<String> read(IsolationLevel isolation) {
        try (var consumer = TextClients.consumer(
                KafkaTestBroker.address(), topic, Map.of("isolation.level", isolation.toString()))) {
            return TextClients.readTo(consumer, end(isolation)).stream()
                    .map(ConsumerRecord::value)
                    .toList();
        }
    }
}
