package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.RawKafkaClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Samples of the transaction APIs. Each uses a new transactional id, which is also the name of its group. */
final class TransactionSamples {
    private final RawKafkaClient client;
    private final RecordRequests requests;
    private final String id = KafkaTestBroker.unusedName();
    private final long producer;

    private TransactionSamples(RawKafkaClient client, RecordRequests requests) {
        this.client = client;
        this.requests = requests;
        this.producer = await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(this::init, response -> response.errorCode() == 0)
                .producerId();
    }

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        RecordRequests topic = RecordRequests.of(KafkaTestBroker.topic(1));
        Map.<ApiKeys, Sample>of(
                        ApiKeys.ADD_PARTITIONS_TO_TXN, TransactionSamples::addPartitions,
                        ApiKeys.ADD_OFFSETS_TO_TXN, TransactionSamples::addOffsets,
                        ApiKeys.TXN_OFFSET_COMMIT, TransactionSamples::commitOffsets,
                        ApiKeys.END_TXN, TransactionSamples::end,
                        ApiKeys.LIST_TRANSACTIONS, TransactionSamples::list,
                        ApiKeys.DESCRIBE_TRANSACTIONS, TransactionSamples::describe,
                        ApiKeys.DESCRIBE_PRODUCERS, TransactionSamples::describeProducers,
                        ApiKeys.WRITE_TXN_MARKERS, TransactionSamples::writeMarkers)
                .forEach((key, sample) -> samples.put(
                        key, (client, version) -> sample.run(new TransactionSamples(client, topic), version)));
    }

    private interface Sample {
        void run(TransactionSamples transaction, int version);
    }

    private void addPartitions(int version) {
        assertThat(add(version, 0, 7))
                .containsExactly(Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(add(version, 0)).containsExactly(Errors.NONE);
        assertThat(init().producerEpoch()).isPositive();
        assertThat(add(version, 0)).containsExactly(fenced(version));
    }

    private void addOffsets(int version) {
        assertThat(addGroup(version)).isEqualTo(Errors.NONE);
        assertThat(state()).isEqualTo("Ongoing");
        assertThat(init().producerEpoch()).isPositive();
        assertThat(addGroup(version)).isEqualTo(fenced(version));
    }

    private void commitOffsets(int version) {
        if (version < 5) {
            assertThat(addGroup(4)).isEqualTo(Errors.NONE);
        }
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setGroupId(id)
                .setProducerId(producer)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(requests.topic())
                        .setTopicId(requests.id())
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(5)))));
        assertThat(client.call(request, version, TxnOffsetCommitResponseData.class)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode())
                .isZero();
        assertThat(committed(false).committedOffset()).isEqualTo(-1);
        assertThat(committed(true).errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(endTxn(5, true).errorCode()).isZero();
        assertThat(committed(true).committedOffset()).isEqualTo(5);
    }

    private void end(int version) {
        write();
        EndTxnResponseData response = endTxn(version, true);
        assertThat(response.errorCode()).isZero();
        assertThat(response.producerEpoch()).isEqualTo((short) (version >= 5 ? 1 : -1));
        assertThat(endTxn(version, true)).as("a retry").isEqualTo(response);
        assertThat(endTxn(version, false).errorCode()).isEqualTo(Errors.INVALID_TXN_STATE.code());
    }

    private void list(int version) {
        var request = new ListTransactionsRequestData()
                .setStateFilters(List.of("Empty", "Bogus"))
                .setProducerIdFilters(List.of(producer));
        var response = client.call(request, version, ListTransactionsResponseData.class);
        assertThat(response.unknownStateFilters()).containsExactly("Bogus");
        assertThat(response.transactionStates())
                .extracting(ListTransactionsResponseData.TransactionState::transactionalId)
                .containsExactly(id);
        if (version >= 2) {
            request.setTransactionalIdPattern("(((a{1000}){1000}){1000}){1000}");
            assertThat(client.call(request, version, ListTransactionsResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
        }
    }

    private void describe(int version) {
        assertThat(state()).isEqualTo("Empty");
        write();
        assertThat(state()).isEqualTo("Ongoing");
        assertThat(endTxn(5, false).errorCode()).isZero();
        awaitState("CompleteAbort");
    }

    private void describeProducers(int version) {
        long offset = write();
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(requests.topic())
                        .setPartitionIndexes(List.of(0)));
        assertThat(client.call(request, version, DescribeProducersResponseData.class)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .activeProducers())
                .anyMatch(each -> each.producerId() == producer && each.currentTxnStartOffset() == offset);
    }

    private void writeMarkers(int version) {
        write();
        assertThat(marker(version, true)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(marker(version, false)).isEqualTo(Errors.NONE);
        awaitState("CompleteAbort");
        assertThat(endTxn(5, true).errorCode()).isEqualTo(Errors.PRODUCER_FENCED.code());
    }

    private static Errors fenced(int version) {
        return version >= 2 ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
    }

    private InitProducerIdResponseData init() {
        var request = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(600_000);
        return client.call(request, 5, InitProducerIdResponseData.class);
    }

    private List<Errors> add(int version, Integer... partitions) {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producer);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(requests.topic()).setPartitions(List.of(partitions)));
        return client
                .call(request, version, AddPartitionsToTxnResponseData.class)
                .resultsByTopicV3AndBelow()
                .find(requests.topic())
                .resultsByPartition()
                .stream()
                .map(result -> Errors.forCode(result.partitionErrorCode()))
                .toList();
    }

    private Errors addGroup(int version) {
        var request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer)
                .setGroupId(id);
        return Errors.forCode(
                client.call(request, version, AddOffsetsToTxnResponseData.class).errorCode());
    }

    private long write() {
        ByteBuffer batch = RecordRequests.batch(1).build();
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer, (short) 0, 0);
        var result = RecordRequests.only(
                client.call(requests.produce(0, batch).setTransactionalId(id), 12, ProduceResponseData.class));
        assertThat(result.errorCode()).as(result.errorMessage()).isZero();
        return result.baseOffset();
    }

    private EndTxnResponseData endTxn(int version, boolean commit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer)
                .setCommitted(commit);
        return client.call(request, version, EndTxnResponseData.class);
    }

    /** The coordinator logs the completion after it has responded. */
    private void awaitState(String expected) {
        await().pollInSameThread().atMost(Duration.ofSeconds(60)).until(this::state, expected::equals);
    }

    private String state() {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
        return client.call(request, 0, DescribeTransactionsResponseData.class)
                .transactionStates()
                .get(0)
                .transactionState();
    }

    private OffsetFetchResponsePartition committed(boolean requireStable) {
        var request = new OffsetFetchRequestData()
                .setGroupId(id)
                .setRequireStable(requireStable)
                .setTopics(List.of(
                        new OffsetFetchRequestTopic().setName(requests.topic()).setPartitionIndexes(List.of(0))));
        return client.call(request, 7, OffsetFetchResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }

    private Errors marker(int version, boolean commit) {
        var request = new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(producer)
                        .setTransactionResult(commit)
                        .setTopics(List.of(new WritableTxnMarkerTopic()
                                .setName(requests.topic())
                                .setPartitionIndexes(List.of(0))))));
        return Errors.forCode(client.call(request, version, WriteTxnMarkersResponseData.class)
                .markers()
                .get(0)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }
}
