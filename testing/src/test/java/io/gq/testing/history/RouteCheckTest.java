package io.gq.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.testing.history.HistoryReport.Verdict;
import io.gq.testing.history.RouteHistory.Copy;
import io.gq.testing.history.RouteHistory.Original;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RouteCheckTest {

    private static final List<Original> ORIGINALS = List.of(
            new Original(new TopicPartition("in", 0), 0, "a", Set.of("left")),
            new Original(new TopicPartition("in", 0), 1, "b", Set.of("left", "right")),
            new Original(new TopicPartition("in", 0), 2, "unmatched", Set.of()),
            new Original(new TopicPartition("in", 1), 0, "c", Set.of("left")));
    private static final Copy A = copy("left", 0, "a", "in/0/0");
    private static final Copy B = copy("left", 1, "b", "in/0/1");
    private static final Copy C = copy("left", 2, "c", "in/1/0");
    private static final Copy B_RIGHT = copy("right", 0, "b", "in/0/1");

    @Test
    void shouldAcceptOneCopyPerTargetInAnyInterleavingOfSourcePartitions() {
        assertThat(check(C, B_RIGHT, B, A).verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldRejectACopyThatOneTargetLacks() {
        assertThat(check(A, B, C).counts()).isEqualTo(Map.of(FindingKind.ROUTE_LOST, 1L));
    }

    @Test
    void shouldRejectASecondCopy() {
        assertThat(check(A, B, C, B_RIGHT, copy("left", 3, "a", "in/0/0")).counts())
                .isEqualTo(Map.of(FindingKind.ROUTE_DUPLICATED, 1L));
    }

    @Test
    void shouldRejectCopiesOutOfOrder() {
        assertThat(check(B, C, B_RIGHT, copy("left", 3, "a", "in/0/0")).counts())
                .isEqualTo(Map.of(FindingKind.ROUTE_ORDER, 1L));
    }

    @Test
    void shouldRejectACopyWithTheWrongTargetValueOrOrigin() {
        for (Copy wrong : List.of(
                copy("right", 1, "c", "in/1/0"), copy("left", 3, "x", "in/0/0"), copy("left", 3, "a", "in/0/9"))) {
            assertThat(check(A, B, C, B_RIGHT, wrong).counts()).isEqualTo(Map.of(FindingKind.ROUTE_WRONG_COPY, 1L));
        }
    }

    @Test
    void shouldProveNothingWithoutRecords() {
        assertThat(RouteCheck.run(new RouteHistory(List.of(), List.of())).verdict())
                .isEqualTo(Verdict.INCONCLUSIVE);
    }

    @Test
    void shouldFailTheReportToWhichAFindingIsAdded() {
        HistoryReport passed = new HistoryReport(Verdict.PASSED, 1, 0, 0, 0, Map.of(), List.of(), Map.of(), List.of());

        HistoryReport both = check(A, B, C).and(check(A, B, B_RIGHT)).addTo(passed);

        assertThat(both.verdict()).isEqualTo(Verdict.FAILED);
        assertThat(both.count(FindingKind.ROUTE_LOST)).isEqualTo(2);
    }

    private static CheckResult check(Copy... copies) {
        return RouteCheck.run(new RouteHistory(ORIGINALS, List.of(copies)));
    }

    private static Copy copy(String target, long offset, String value, String origin) {
        return new Copy(new TopicPartition(target, 0), offset, value, origin);
    }
}
