package io.gq.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport.Verdict;
import io.gq.testing.history.TransactionHistory;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Seen;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The check of Kafka's transactions, whose history has no plain appends. */
class TransactionalTopicsTest {

    private static final TopicPartition FIRST = new TopicPartition("ledger", 0);
    private static final TopicPartition SECOND = new TopicPartition("ledger", 1);
    private static final List<Transaction> TRANSACTIONS = List.of(
            new Transaction(List.of(new Write(FIRST, "a"), new Write(SECOND, "b")), Outcome.COMMITTED, 1),
            new Transaction(List.of(new Write(FIRST, "x")), Outcome.ABORTED, 1));
    private static final Seen A = new Seen("final", FIRST, 0, "a", 2);
    private static final Seen B = new Seen("final", SECOND, 0, "b", 2);

    @Test
    void shouldAcceptExactlyTheCommittedTransactions() {
        assertThat(check(A, B).verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldRejectAPartOfATransaction() {
        assertThat(check(A).counts()).isEqualTo(Map.of(FindingKind.TRANSACTION_TORN, 1L));
    }

    @Test
    void shouldRejectARecordOfAnAbortedTransaction() {
        assertThat(check(A, B, new Seen("final", FIRST, 2, "x", 2)).counts())
                .isEqualTo(Map.of(FindingKind.ABORTED_READ, 1L));
    }

    private static CheckResult check(Seen... finalRead) {
        return TransactionalTopics.check(
                new TransactionHistory(TRANSACTIONS, List.of(), List.of(finalRead), List.of(), Map.of(), Map.of()));
    }
}
