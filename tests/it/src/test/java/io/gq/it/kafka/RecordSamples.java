package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.CoordinatorTopic;
import io.gq.it.cluster.RawKafkaClient;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Samples of the APIs that producers and consumers use. Partition 0 holds four records; the Produce sample writes to partition 1. */
final class RecordSamples {
    private final RecordRequests requests = RecordRequests.of(KafkaTestBroker.topic(2));
    private final Set<Long> producerIds = new HashSet<>();
    private long produced;

    private RecordSamples() {
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            assertThat(requests.append(
                                    client,
                                    0,
                                    RecordRequests.batch(100, 300, 300, 200).build())
                            .errorCode())
                    .isZero();
        }
    }

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        RecordSamples records = new RecordSamples();
        samples.put(ApiKeys.API_VERSIONS, RecordSamples::apiVersions);
        samples.put(ApiKeys.METADATA, records::metadata);
        samples.put(ApiKeys.INIT_PRODUCER_ID, records::initProducerId);
        samples.put(ApiKeys.PRODUCE, records::produce);
        samples.put(ApiKeys.FETCH, records::fetch);
        samples.put(ApiKeys.LIST_OFFSETS, records::listOffsets);
        samples.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, records::offsetForLeaderEpoch);
    }

    private static void apiVersions(RawKafkaClient client, int version) {
        var request = new ApiVersionsRequestData().setClientSoftwareName("raw").setClientSoftwareVersion("1.0");
        assertThat(client.call(request, version, ApiVersionsResponseData.class)
                        .apiKeys()
                        .find(ApiKeys.PRODUCE.id)
                        .minVersion())
                .isZero();
        assertThat(Errors.forCode(client.call(
                                request.setClusterId("another").setNodeId(1), version, ApiVersionsResponseData.class)
                        .errorCode()))
                .isEqualTo(version >= 5 ? Errors.REBOOTSTRAP_REQUIRED : Errors.NONE);
    }

    private void metadata(RawKafkaClient client, int version) {
        var request = new MetadataRequestData()
                .setTopics(Stream.of(requests.topic(), CoordinatorTopic.NAME)
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
        var response = client.call(request, version, MetadataResponseData.class);
        assertThat(response.brokers().stream().map(broker -> broker.host() + ":" + broker.port()))
                .containsExactly(KafkaTestBroker.address());
        assertThat(response.topics().find(CoordinatorTopic.NAME).errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        assertThat(response.topics().find(requests.topic()).partitions())
                .hasSize(2)
                .allSatisfy(partition -> {
                    assertThat(partition.leaderId()).isEqualTo(1);
                    assertThat(partition.leaderEpoch() > 0).isEqualTo(version >= 7);
                });
    }

    private void initProducerId(RawKafkaClient client, int version) {
        var response = client.call(
                new InitProducerIdRequestData().setTransactionalId(null), version, InitProducerIdResponseData.class);
        assertThat(response.errorCode()).isZero();
        assertThat(producerIds.add(response.producerId())).isTrue();
    }

    private void produce(RawKafkaClient client, int version) {
        ByteBuffer batch = RecordRequests.batch(1).build();
        client.send(requests.produce(1, batch), version);
        client.send(requests.produce(2, batch), version);
        client.send(requests.produce(1, batch).setAcks((short) 2), version);
        assertThat(RecordRequests.only(client.receive(ProduceResponseData.class))
                        .baseOffset())
                .isEqualTo(produced++);
        assertThat(RecordRequests.only(client.receive(ProduceResponseData.class))
                        .errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(RecordRequests.only(client.receive(ProduceResponseData.class))
                        .errorCode())
                .isEqualTo(Errors.INVALID_REQUIRED_ACKS.code());
    }

    private void fetch(RawKafkaClient client, int version) {
        var request = requests.fetch(0, 1000, 0);
        var partitions = client.call(request, version, FetchResponseData.class)
                .responses()
                .get(0)
                .partitions();
        assertThat(partitions)
                .extracting(partition -> Errors.forCode(partition.errorCode()))
                .containsExactly(Errors.NONE, Errors.OFFSET_OUT_OF_RANGE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(partitions.get(0).highWatermark()).isEqualTo(4);
        assertThat(((MemoryRecords) partitions.get(0).records()).records())
                .extracting(record -> record.timestamp())
                .containsExactly(100L, 300L, 300L, 200L);

        request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(0);
        var stale = client.call(request, version, FetchResponseData.class)
                .responses()
                .get(0)
                .partitions()
                .get(0);
        assertThat(Errors.forCode(stale.errorCode()))
                .isEqualTo(version >= 9 ? Errors.FENCED_LEADER_EPOCH : Errors.NONE);
        assertThat(stale.currentLeader().leaderId()).isEqualTo(version >= 16 ? 1 : -1);
    }

    private void listOffsets(RawKafkaClient client, int version) {
        assertThat(LongStream.of(-2, -1, 100, 101, 301, -3)
                        .map(timestamp ->
                                requests.listOffset(client, version, timestamp).offset()))
                .containsExactly(0L, 4L, 0L, 1L, -1L, version >= 7 ? 1L : -1L);
    }

    private void offsetForLeaderEpoch(RawKafkaClient client, int version) {
        var request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(requests.topic())
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(1))));
        var end = client.call(request, version, OffsetForLeaderEpochResponseData.class)
                .topics()
                .find(requests.topic())
                .partitions()
                .get(0);
        assertThat(end.leaderEpoch()).isEqualTo(1);
        assertThat(end.endOffset()).isEqualTo(4);
    }
}
