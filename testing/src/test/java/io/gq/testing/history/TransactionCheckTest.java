package io.gq.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.testing.history.TransactionHistory.End;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Seen;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Starts from a correct history and changes one thing in each test. */
class TransactionCheckTest {

    private static final TopicPartition P0 = new TopicPartition("ledger", 0);
    private static final TopicPartition P1 = new TopicPartition("ledger", 1);
    private static final TopicPartition COPY = new TopicPartition("copy", 0);
    private static final long ENDING_NS = 100;

    private final List<Transaction> transactions = new ArrayList<>(List.of(
            transaction("a", Outcome.COMMITTED),
            transaction("b", Outcome.ABORTED),
            transaction("c", Outcome.UNKNOWN),
            transaction("d", Outcome.UNKNOWN)));
    private final List<Seen> finalRead =
            new ArrayList<>(List.of(seen(P0, 0, "a0"), seen(P1, 0, "a1"), seen(P0, 4, "c0"), seen(P1, 4, "c1")));
    private final List<Seen> reads = new ArrayList<>(List.of(seen(P0, 0, "a0")));
    private final List<Seen> copies = new ArrayList<>(List.of(seen(COPY, 0, "a0")));
    private final Map<TopicPartition, Long> copiedBelow = new HashMap<>(Map.of(P0, 4L));
    private final Map<TopicPartition, End> ends = new HashMap<>(Map.of(P0, new End(9, 9), P1, new End(9, 9)));
    private final List<String> doubts = new ArrayList<>();

    @Test
    void shouldAcceptEitherOutcomeOfAnUnknownCommit() {
        assertThat(check()).isEmpty();
        assertThat(doubts).isEmpty();
    }

    @Test
    void shouldDoubtAHistoryWithoutAborts() {
        transactions.remove(1);

        assertThat(check()).isEmpty();
        assertThat(doubts).hasSize(1);
    }

    @Test
    void shouldFindAReadOfAnAbortedTransaction() {
        reads.add(seen(P0, 2, "b0"));

        assertThat(check()).containsExactly(FindingKind.ABORTED_READ);
    }

    @Test
    void shouldFindAReadBeforeTheCommit() {
        reads.add(new Seen("reader", P1, 0, "a1", ENDING_NS - 1));

        assertThat(check()).containsExactly(FindingKind.ABORTED_READ);
    }

    @Test
    void shouldFindAReadOfAnUnknownCommitThatWasAborted() {
        reads.addAll(List.of(seen(P0, 4, "c0"), seen(P0, 6, "d0")));

        assertThat(check()).containsExactly(FindingKind.ABORTED_READ);
    }

    @Test
    void shouldFindATornTransactionWhateverItsProducerWasTold() {
        finalRead.remove(seen(P1, 4, "c1"));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_TORN);
    }

    @Test
    void shouldFindALostTransaction() {
        transactions.add(transaction("e", Outcome.COMMITTED));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_LOST);
    }

    @Test
    void shouldFindARecordThatAReaderSkipped() {
        reads.add(seen(P1, 4, "c1"));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_LOST);
    }

    @Test
    void shouldFindADoubledWrite() {
        finalRead.add(seen(P1, 5, "c1"));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_DOUBLED);
    }

    @Test
    void shouldReportAStuckPartitionButNotTheRecordsThatItHides() {
        ends.put(P1, new End(2, 9));
        finalRead.remove(seen(P1, 4, "c1"));

        assertThat(check()).containsExactly(FindingKind.STABLE_OFFSET_STUCK);
    }

    @Test
    void shouldFindACopyThatIsDoubled() {
        copies.add(seen(COPY, 2, "a0"));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_DOUBLED);
    }

    @Test
    void shouldFindAnOffsetThatWasCommittedWithoutItsCopy() {
        copiedBelow.put(P0, 5L);

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_LOST);
    }

    @Test
    void shouldFindACopyThatWasCommittedWithoutItsOffset() {
        copies.add(seen(COPY, 2, "c0"));

        assertThat(check()).containsExactly(FindingKind.TRANSACTION_TORN);
    }

    private Set<FindingKind> check() {
        Findings findings = new Findings(10);
        TransactionCheck.run(
                new TransactionHistory(transactions, reads, finalRead, copies, copiedBelow, ends), findings, doubts);
        return findings.counts().keySet();
    }

    private static Transaction transaction(String name, Outcome outcome) {
        return new Transaction(List.of(new Write(P0, name + 0), new Write(P1, name + 1)), outcome, ENDING_NS);
    }

    private static Seen seen(TopicPartition partition, long offset, String value) {
        return new Seen("reader", partition, offset, value, ENDING_NS + 1);
    }
}
