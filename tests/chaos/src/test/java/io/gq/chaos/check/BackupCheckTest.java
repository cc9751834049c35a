package io.gq.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.check.BackupCheck.History;
import io.gq.chaos.check.BackupCheck.Row;
import io.gq.chaos.check.BackupCheck.Write;
import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupCheckTest {

    private static final Row EARLY = row(0, 0, "early");
    private static final Row FIRST_HALF = row(0, 1, "first-half");
    private static final Row LATE = row(0, 2, "late");
    private static final Row LAST = row(0, 3, "last");
    private static final Row SECOND_HALF = row(1, 0, "second-half");
    private static final List<Write> WRITES = List.of(
            new Write("t", List.of("early"), false, 10),
            new Write("t", List.of("first-half", "second-half"), true, 30),
            new Write("t", List.of("late"), false, 40),
            new Write("t", List.of("last"), false, BackupCheck.NEVER));
    private static final Map<FindingKind, Long> INCONSISTENT = Map.of(FindingKind.BACKUP_INCONSISTENT, 1L);

    @Test
    void shouldAcceptAnyPrefixWithTheAcknowledgedWrites() {
        assertThat(check(20, EARLY).verdict()).isEqualTo(Verdict.PASSED);
        assertThat(check(20, EARLY, FIRST_HALF, SECOND_HALF, LATE, LAST).verdict())
                .isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldAcceptTheGapOfATransactionOnlyIfItCouldStillBeOpen() {
        assertThat(check(20, EARLY, LATE).verdict()).isEqualTo(Verdict.PASSED);
        assertThat(check(35, EARLY, LATE).counts()).isEqualTo(Map.of(FindingKind.BACKUP_INCOMPLETE, 1L));
    }

    @Test
    void shouldRejectAPrefixThatEndsBeforeAnAcknowledgedRecord() {
        assertThat(check(45, EARLY, FIRST_HALF, SECOND_HALF).counts())
                .isEqualTo(Map.of(FindingKind.BACKUP_INCOMPLETE, 1L));
    }

    @Test
    void shouldRejectAGap() {
        assertThat(check(20, EARLY, LAST).counts()).isEqualTo(INCONSISTENT);
    }

    @Test
    void shouldRejectAPartOfATransaction() {
        assertThat(check(20, EARLY, SECOND_HALF).counts()).isEqualTo(INCONSISTENT);
    }

    @Test
    void shouldRejectARecordThatMovedOrThatTheOriginalLacks() {
        assertThat(check(20, EARLY, row(0, 1, "late")).counts()).isEqualTo(INCONSISTENT);
        assertThat(check(20, EARLY, row(0, 1, "aborted")).counts()).isEqualTo(INCONSISTENT);
    }

    @Test
    void shouldProveNothingIfTheBackupPrecededEveryWrite() {
        assertThat(check(5).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    }

    private static CheckResult check(long startNs, Row... restored) {
        List<Row> original = List.of(EARLY, FIRST_HALF, LATE, LAST, SECOND_HALF);
        return BackupCheck.run(new History(WRITES, original, List.of(restored), startNs));
    }

    private static Row row(int partition, long offset, String value) {
        return new Row(new TopicPartition("t", partition), offset, value);
    }
}
