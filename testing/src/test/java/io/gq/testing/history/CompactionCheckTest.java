package io.gq.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CompactionHistory.Row;
import io.gq.testing.history.CompactionHistory.Scan;
import io.gq.testing.history.CompactionHistory.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CompactionCheckTest {

    private static final TopicPartition PARTITION = new TopicPartition("table", 0);
    private static final Row OLD = new Row(0, "kept", "old");
    private static final Row DELETED = new Row(1, "deleted", "gone");
    private static final Row NEW = new Row(2, "kept", "new");
    private static final Row TOMBSTONE = new Row(3, "deleted", null);

    private final List<Write> writes = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();

    CompactionCheckTest() {
        for (Row row : List.of(OLD, DELETED, NEW, TOMBSTONE)) {
            writes.add(new Write(PARTITION, row.key(), row.value(), Append.Result.OK, row.offset()));
        }
    }

    @Test
    void shouldAcceptEveryStageOfCompactionAndDoubtARunWithoutTheLast() {
        assertThat(check(2, OLD, DELETED)).isEmpty();
        assertThat(check(4, OLD, DELETED, NEW, TOMBSTONE)).isEmpty();
        assertThat(check(4, NEW, TOMBSTONE)).isEmpty();
        assertThat(doubts).hasSize(1);
        assertThat(check(4, NEW)).isEmpty();
        assertThat(doubts).isEmpty();
    }

    @Test
    void shouldFindARevivedKey() {
        assertThat(check(4, DELETED, NEW)).containsExactly(FindingKind.KEY_REVIVED);
    }

    @Test
    void shouldFindALostLatestValue() {
        assertThat(check(4, OLD)).containsExactly(FindingKind.LATEST_VALUE_LOST);
        assertThat(check(4)).containsExactly(FindingKind.LATEST_VALUE_LOST);
    }

    @Test
    void shouldExcuseOnlyWhatAWriteOfUnknownOutcomeExplains() {
        unacknowledged(null, Append.Result.UNKNOWN);
        unacknowledged("maybe", Append.Result.UNKNOWN);
        unacknowledged("rejected", Append.Result.FAILED);

        assertThat(check(6)).isEmpty();
        assertThat(check(6, new Row(5, "kept", "maybe"))).isEmpty();
        assertThat(check(6, OLD)).containsExactly(FindingKind.LATEST_VALUE_LOST);
        assertThat(check(6, new Row(5, "kept", "rejected"))).containsExactly(FindingKind.PHANTOM);
    }

    private void unacknowledged(@Nullable String value, Append.Result result) {
        writes.add(new Write(PARTITION, "kept", value, result, -1));
    }

    private List<FindingKind> check(long endOffset, Row... rows) {
        Findings findings = new Findings(10);
        doubts.clear();
        Scan scan = new Scan("replica", PARTITION, endOffset, List.of(rows));
        CompactionCheck.run(new CompactionHistory(writes, List.of(scan)), findings, doubts);
        return findings.findings().stream().map(Finding::kind).toList();
    }
}
