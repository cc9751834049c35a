package io.gq.testing.history;

import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * What transactional producers were told, and what {@code read_committed} consumers saw. Every value is written once.
 *
 * @param reads of consumers that ran meanwhile, each from the start of the topic
 * @param finalRead of the entire topic, after all transactions had ended or timed out
 * @param copies the final read of the topic to which a consume-transform-produce loop copied every value
 * @param copiedBelow the committed offsets of that loop
 * @param ends of the partitions of both topics, at the final read
 */
public record TransactionHistory(
        List<Transaction> transactions,
        List<Seen> reads,
        List<Seen> finalRead,
        List<Seen> copies,
        Map<TopicPartition, Long> copiedBelow,
        Map<TopicPartition, End> ends) {

    public enum Outcome {
        COMMITTED,
        /** It was aborted, fenced or abandoned, or its commit definitely failed. */
        ABORTED,
        UNKNOWN
    }

    public record Write(TopicPartition partition, String value) {}

    /** @param endingNs just before the producer committed or aborted it */
    public record Transaction(List<Write> writes, Outcome outcome, long endingNs) {
        public Transaction {
            writes = List.copyOf(writes);
        }
    }

    /** @param atNs just after the reader received the record */
    public record Seen(String reader, TopicPartition partition, long offset, String value, long atNs) {}

    public record End(long lastStableOffset, long highWatermark) {
        public boolean stable() {
            return lastStableOffset >= highWatermark;
        }
    }

    public TransactionHistory {
        transactions = List.copyOf(transactions);
        reads = List.copyOf(reads);
        finalRead = List.copyOf(finalRead);
        copies = List.copyOf(copies);
        copiedBelow = Map.copyOf(copiedBelow);
        ends = Map.copyOf(ends);
    }

    public String summary() {
        return count(Outcome.COMMITTED) + " committed, " + count(Outcome.ABORTED) + " aborted, "
                + count(Outcome.UNKNOWN) + " unknown; " + finalRead.size() + " records visible, " + copies.size()
                + " copied, " + reads.size() + " read meanwhile";
    }

    long count(Outcome outcome) {
        return transactions.stream().filter(one -> one.outcome() == outcome).count();
    }
}
