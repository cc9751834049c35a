package io.gq.kafka.transaction;

import io.gq.core.service.TransactionService;
import io.gq.core.service.TransactionService.PartitionProducer;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** DescribeProducers and WriteTxnMarkers, with which admin clients find and abort a partition's open transactions. */
record PartitionHandlers(TransactionService transactions, TopicLookup topics) {

    CompletableFuture<DescribeProducersResponseData> describeProducers(
            RequestContext context, DescribeProducersRequestData request) {
        return Futures.all(request.topics().stream()
                        .map(topic -> describe(context, topic))
                        .toList())
                .thenApply(new DescribeProducersResponseData()::setTopics);
    }

    private CompletableFuture<TopicResponse> describe(RequestContext context, TopicRequest topic) {
        return Futures.each(
                        topic.partitionIndexes().stream().distinct().toList(),
                        partition -> transactions
                                .describeProducers(context.principal(), topics.spec(topic.name()), partition)
                                .thenApply(producers -> new PartitionResponse()
                                        .setPartitionIndex(partition)
                                        .setActiveProducers(producers.stream()
                                                .map(PartitionHandlers::state)
                                                .toList())),
                        (partition, failure) -> new PartitionResponse()
                                .setPartitionIndex(partition)
                                .setErrorCode(KafkaErrors.ofRead(failure).code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(new TopicResponse().setName(topic.name())::setPartitions);
    }

    /** Markers are ordered by transaction numbers instead of coordinator epochs. */
    private static ProducerState state(PartitionProducer producer) {
        return new ProducerState()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.lastTimestampMs())
                .setCoordinatorEpoch(-1)
                .setCurrentTxnStartOffset(producer.transactionStartOffset());
    }

    CompletableFuture<WriteTxnMarkersResponseData> abort(RequestContext context, WriteTxnMarkersRequestData request) {
        return Futures.all(request.markers().stream()
                        .map(marker -> Futures.all(marker.topics().stream()
                                        .map(topic -> abort(context, marker, topic))
                                        .toList())
                                .thenApply(new WritableTxnMarkerResult().setProducerId(marker.producerId())::setTopics))
                        .toList())
                .thenApply(new WriteTxnMarkersResponseData()::setMarkers);
    }

    private CompletableFuture<WritableTxnMarkerTopicResult> abort(
            RequestContext context, WritableTxnMarker marker, WritableTxnMarkerTopic topic) {
        return Futures.each(
                        topic.partitionIndexes(),
                        partition -> abort(context, marker, topic.name(), partition)
                                .thenApply(done -> new WritableTxnMarkerPartitionResult().setPartitionIndex(partition)),
                        (partition, failure) -> new WritableTxnMarkerPartitionResult()
                                .setPartitionIndex(partition)
                                .setErrorCode(KafkaErrors.ofPartition(failure).code()))
                .thenApply(new WritableTxnMarkerTopicResult().setName(topic.name())::setPartitions);
    }

    private CompletableFuture<Void> abort(
            RequestContext context, WritableTxnMarker marker, String topic, int partition) {
        if (marker.transactionResult()) {
            throw Errors.INVALID_REQUEST.exception("Only its producer can commit a transaction.");
        }
        return transactions
                .describeProducers(context.principal(), topics.spec(topic), partition)
                .thenCompose(producers -> {
                    // An operator who looked at an earlier transaction must not abort the current one.
                    if (producers.stream()
                            .anyMatch(producer -> producer.producerId() == marker.producerId()
                                    && producer.epoch() > marker.producerEpoch())) {
                        throw Errors.INVALID_PRODUCER_EPOCH.exception();
                    }
                    return transactions.abortInPartition(
                            context.principal(), topics.spec(topic), partition, marker.producerId());
                });
    }
}
