package io.gq.simulation.workload.transactions;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.AbortPartitionTransactionRequest;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.PartitionTransactionInfo;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.List;

/** Checks the calls with which an operator finds and aborts transactions, once the faults are over. */
final class TransactionListing {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Router router;
    private final String id;
    private final Topic topic;

    TransactionListing(Router router, String id, Topic topic) {
        this.router = router;
        this.id = id;
        this.topic = topic;
    }

    /** Opens a transaction, finds it at its coordinator and its partition, and aborts it through the partition. */
    TransactionHistory.Transaction findAndAbort() {
        TopicPartition partition = topic.partition(0);
        try (var producer = new TransactionalProducer(router, id, TIMEOUT)) {
            require(producer.begin(), "%s could not be initialized.", id);
            long offset = producer.send(topic, 0, Batch.of(NewRecord.of(id)))
                    .orThrow()
                    .offset();
            Checks.eventually(router.stage(), () -> id + " is listed as open", this::listedAsOpen);
            List<PartitionTransactionInfo> open = router.atLeader(
                            partition,
                            TransactionsGrpc.getListInPartitionMethod(),
                            ListPartitionTransactionsRequest.newBuilder()
                                    .setTopic(Topic.ref(partition))
                                    .build())
                    .getTransactionsList();
            require(
                    open.stream()
                            .anyMatch(one -> one.getTransactionalId().equals(id) && one.getStartOffset() == offset),
                    "%s does not list the transaction of %s at offset %s: %s",
                    partition,
                    id,
                    offset,
                    open);
            router.atLeader(
                    partition,
                    TransactionsGrpc.getAbortInPartitionMethod(),
                    AbortPartitionTransactionRequest.newBuilder()
                            .setTopic(Topic.ref(partition))
                            .setProducerId(producer.producerId())
                            .build());
            require(
                    producer.commit() != TransactionHistory.Outcome.COMMITTED,
                    "%s committed after an operator's abort.",
                    id);
        }
        return new TransactionHistory.Transaction(
                List.of(new TransactionHistory.Write(partition, id)),
                TransactionHistory.Outcome.ABORTED,
                router.stage().nanoTime());
    }

    private boolean listedAsOpen() {
        for (int node : router.stage().brokers()) {
            try {
                if (router
                        .call(node, TransactionsGrpc.getListMethod(), ListTransactionsRequest.getDefaultInstance())
                        .getTransactionsList()
                        .stream()
                        .anyMatch(one -> one.getTransactionalId().equals(id)
                                && one.getState().equals("OPEN"))) {
                    return true;
                }
            } catch (CallFailure e) {
                e.expect();
            }
        }
        return false;
    }
}
