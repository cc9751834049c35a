package io.gq.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.testing.history.HalfMessageHistory.Message;
import io.gq.testing.history.HalfMessageHistory.Seen;
import io.gq.testing.history.HalfMessageHistory.Undecided;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HalfMessageCheckTest {

    private static final TopicPartition PARTITION = new TopicPartition("half", 0);
    private static final Message COMMITTED = new Message(PARTITION, List.of("a", "b"), true, 100);
    private static final Message ROLLED_BACK = new Message(PARTITION, List.of("x"), false, 100);
    private static final Seen A = seen(3, "a");
    private static final Seen B = seen(4, "b");

    @Test
    void shouldAcceptExactlyTheCommittedRecords() {
        assertThat(check(List.of(A), A, B).verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldRejectAMissingMessage() {
        assertThat(check(List.of()).counts()).isEqualTo(Map.of(FindingKind.HALF_LOST, 1L));
    }

    @Test
    void shouldRejectASecondDelivery() {
        assertThat(check(List.of(), A, B, seen(5, "a"), seen(6, "b")).counts())
                .isEqualTo(Map.of(FindingKind.HALF_DUPLICATED, 2L));
    }

    @Test
    void shouldRejectARolledBackOrEarlyDelivery() {
        Map<FindingKind, Long> uncommitted = Map.of(FindingKind.HALF_UNCOMMITTED, 1L);

        assertThat(check(List.of(), A, B, seen(5, "x")).counts()).isEqualTo(uncommitted);
        assertThat(check(List.of(seen(1, "x")), A, B).counts()).isEqualTo(uncommitted);
        assertThat(check(List.of(new Seen(PARTITION, 3, "a", 99)), A, B).counts())
                .isEqualTo(uncommitted);
    }

    @Test
    void shouldRejectAPartialOrScatteredMessage() {
        assertThat(check(List.of(), A).counts()).isEqualTo(Map.of(FindingKind.HALF_TORN, 1L));
        assertThat(check(List.of(), A, seen(5, "b")).counts()).isEqualTo(Map.of(FindingKind.HALF_TORN, 1L));
    }

    @Test
    void shouldRejectARecordThatMovedOrWasNeverPrepared() {
        assertThat(check(List.of(seen(1, "a")), A, B).counts()).isEqualTo(Map.of(FindingKind.DIVERGENCE, 1L));
        assertThat(check(List.of(), A, B, seen(5, "z")).counts()).isEqualTo(Map.of(FindingKind.PHANTOM, 1L));
    }

    @Test
    void shouldRejectAMessageThatStaysUndecided() {
        HalfMessageHistory history = new HalfMessageHistory(
                List.of(COMMITTED, ROLLED_BACK), List.of(), List.of(A, B), List.of(new Undecided(PARTITION, "id")));

        assertThat(HalfMessageCheck.run(history).counts()).isEqualTo(Map.of(FindingKind.HALF_UNDECIDED, 1L));
    }

    @Test
    void shouldProveNothingWithoutARollback() {
        HalfMessageHistory history = new HalfMessageHistory(List.of(COMMITTED), List.of(), List.of(A, B), List.of());

        assertThat(HalfMessageCheck.run(history).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    }

    private static CheckResult check(List<Seen> reads, Seen... finalRead) {
        return HalfMessageCheck.run(
                new HalfMessageHistory(List.of(COMMITTED, ROLLED_BACK), reads, List.of(finalRead), List.of()));
    }

    private static Seen seen(long offset, String value) {
        return new Seen(PARTITION, offset, value, 200);
    }
}
