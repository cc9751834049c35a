package io.gq.it.kafka;

import static io.gq.it.kafka.RecordRequests.batch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.it.cluster.RawKafkaClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Requests that Kafka's Java client cannot be made to send. */
@ExtendWith(KafkaTestBroker.class)
class KafkaProtocolTest {
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;

    private final RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address());

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldListItsVersionsToANewerClient() {
        client.sendBytes(HexFormat.of().parseHex("0000000a" + "0012" + "0063" + "00000007" + "ffff"));
        ByteBuffer frame = client.receiveFrame();
        assertThat(frame.getInt()).isEqualTo(7);
        var response = new ApiVersionsResponseData(new ByteBufferAccessor(frame), (short) 0);
        assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(response.apiKeys().find(ApiKeys.API_VERSIONS.id)).isNotNull();
    }

    @Test
    void shouldCloseOnlyTheConnectionOfAMalformedRequestOrAFailedUnacknowledgedWrite() {
        try (var malformed = new RawKafkaClient(KafkaTestBroker.address());
                var unacknowledged = new RawKafkaClient(KafkaTestBroker.address())) {
            malformed.sendBytes("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
            unacknowledged.send(
                    new RecordRequests("absent", Uuid.ZERO_UUID)
                            .produce(0, batch(1).build())
                            .setAcks((short) 0),
                    12);
            assertThat(List.of(malformed, unacknowledged)).allMatch(RawKafkaClient::awaitClosed);
        }
        assertThat(client.call(new MetadataRequestData(), 12, MetadataResponseData.class)
                        .brokers()
                        .size())
                .isOne();
    }

    @Test
    void shouldStoreNoInvalidBatch() {
        RecordRequests topic = RecordRequests.of(KafkaTestBroker.topic(1));
        Function<ByteBuffer, Errors> append =
                bytes -> Errors.forCode(topic.append(client, 0, bytes).errorCode());

        assertThat(append.apply(batch(1).build().putInt(CRC_AT, 0))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(append.apply(zeros(Compression.NONE, 10 << 20))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(append.apply(zeros(Compression.ZSTD, 17 << 20))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(Stream.of(
                                ByteBuffer.allocate(0),
                                withCrc(batch(1).build()
                                        .put(RecordBatch.HEADER_BYTES, (byte) 0x7e)), // a record longer than its batch
                                withCrc(batch(1).build().putShort(ATTRIBUTES_AT, (short) Compression.GZIP.id())),
                                withCrc(batch(1).build().putShort(ATTRIBUTES_AT, (short) 0x20))) // a control batch
                        .map(append))
                .containsOnly(Errors.INVALID_RECORD);
        assertThat(topic.listOffset(client, 7, -1).offset()).isZero();
    }

    @Test
    void shouldFindRecordsByTimeIfTheProducerLeftTheMaximumTimestampUnset() {
        RecordRequests topic = RecordRequests.of(KafkaTestBroker.topic(1));
        ByteBuffer bytes = batch(100, 200).build();
        RecordBatch.at(bytes, 0).summarize(RecordBatch.NO_TIMESTAMP, false);
        assertThat(topic.append(client, 0, bytes).errorCode()).isZero();
        assertThat(topic.listOffset(client, 7, 150).offset()).isOne();
    }

    @Test
    void shouldRetryBothBatchesWhenOnlyTheFirstCameTooEarly() {
        RecordRequests topic = new RecordRequests(KafkaTestBroker.unusedName(), Uuid.ZERO_UUID);
        IntFunction<PartitionProduceResponse> append = sequence -> topic.append(
                client, 0, batch(1).producer(1L << 40, (short) 0, sequence).build());
        assertThat(append.apply(0).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        KafkaTestBroker.get(KafkaTestBroker.admin()
                .createTopics(List.of(new NewTopic(topic.topic(), 1, (short) 1)))
                .all());

        assertThat(append.apply(1).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(IntStream.of(0, 1, 0, 1, 2).mapToObj(append).map(PartitionProduceResponse::baseOffset))
                .containsExactly(0L, 1L, 0L, 1L, 2L);
        assertThat(append.apply(9).errorCode()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
    }

    @Test
    void shouldWaitForMinimumBytesAcrossPartitionsAndExceedTheMaximumOnlyOnce() {
        RecordRequests topic = RecordRequests.of(KafkaTestBroker.topic(2));
        int size = batch(1).build().remaining();
        client.send(topic.fetch(0, 0).setMinBytes(2 * size).setMaxWaitMs(30_000), 18);
        try (RawKafkaClient producer = new RawKafkaClient(KafkaTestBroker.address())) {
            topic.append(producer, 1, batch(1).build());
            topic.append(producer, 0, batch(1).build());
        }
        assertThat(fetchedSizes()).containsExactly(size, size);
        for (int bytesMax : List.of(0, 1, size + 1)) {
            client.send(topic.fetch(0, 0).setMaxBytes(bytesMax), 18);
            assertThat(fetchedSizes()).containsExactly(size, 0);
        }
    }

    @Test
    void shouldNotWaitForMinimumBytesWhileAPartitionHasABacklog() {
        RecordRequests topic = RecordRequests.of(KafkaTestBroker.topic(1));
        topic.append(client, 0, zeros(Compression.NONE, 600_000));
        topic.append(client, 0, zeros(Compression.NONE, 600_000));
        client.send(topic.fetch(0).setMinBytes(1 << 20).setMaxWaitMs(30_000), 18);
        assertThat(assertTimeout(Duration.ofSeconds(25), this::fetchedSizes))
                .containsExactly(zeros(Compression.NONE, 600_000).remaining());
    }

    private List<Integer> fetchedSizes() {
        return client.receive(FetchResponseData.class).responses().get(0).partitions().stream()
                .map(partition -> partition.records().sizeInBytes())
                .toList();
    }

    private static ByteBuffer zeros(Compression codec, int bytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(codec, bytes);
        builder.append(1, null, ByteBuffer.allocate(bytes), List.of());
        return builder.build();
    }

    private static ByteBuffer withCrc(ByteBuffer bytes) {
        return bytes.putInt(CRC_AT, RecordBatch.at(bytes, 0).computeCrc());
    }
}
