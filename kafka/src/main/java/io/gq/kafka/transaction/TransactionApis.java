package io.gq.kafka.transaction;

import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.group.GroupErrors;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;

/** Registers the APIs of transactions. */
public final class TransactionApis {
    private TransactionApis() {}

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        var transactions = env.services().transactions();
        var producers = new ProducerHandlers(transactions, env.topics());
        var admin = new TransactionAdminHandlers(transactions, env.clock());
        var partitions = new PartitionHandlers(transactions, env.topics());
        apis.add(
                InitProducerIdRequestData.class,
                0,
                5,
                InitProducerIdHandler::idempotentError,
                new InitProducerIdHandler(env.services().producerIds(), transactions));
        // Versions 4 and 5 are for Kafka's brokers.
        apis.add(AddPartitionsToTxnRequestData.class, 0, 3, TransactionErrors::of, producers::addPartitions);
        apis.add(AddOffsetsToTxnRequestData.class, 0, 4, TransactionErrors::of, producers::addOffsets);
        apis.add(EndTxnRequestData.class, 0, 5, TransactionErrors::of, producers::end);
        apis.add(
                TxnOffsetCommitRequestData.class,
                0,
                6,
                TransactionErrors::of,
                new TxnOffsetCommitHandler(transactions, env.topics()));
        apis.add(ListTransactionsRequestData.class, 0, 2, GroupErrors::ofList, admin::list);
        apis.add(DescribeTransactionsRequestData.class, 0, 0, TransactionErrors::of, admin::describe);
        apis.add(DescribeProducersRequestData.class, 0, 0, KafkaErrors::ofRead, partitions::describeProducers);
        apis.add(WriteTxnMarkersRequestData.class, 1, 2, KafkaErrors::ofPartition, partitions::abort);
    }
}
