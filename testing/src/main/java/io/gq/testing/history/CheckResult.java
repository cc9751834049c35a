package io.gq.testing.history;

import io.gq.core.TopicPartition;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of a check that runs apart from {@link HistoryChecker}.
 *
 * @param counts the number of findings of each kind; kinds without any are absent
 * @param findings the first few of them
 * @param doubts why the history proves nothing although it has no violation
 */
public record CheckResult(Map<FindingKind, Long> counts, List<Finding> findings, List<String> doubts) {

    public static final CheckResult CLEAN = new CheckResult(Map.of(), List.of(), List.of());

    public CheckResult {
        counts = Map.copyOf(counts);
        findings = List.copyOf(findings);
        doubts = List.copyOf(doubts);
    }

    public static CheckResult of(HistoryReport report) {
        return new CheckResult(report.counts(), report.findings(), report.doubts());
    }

    public Verdict verdict() {
        if (!counts.isEmpty()) {
            return Verdict.FAILED;
        }
        return doubts.isEmpty() ? Verdict.PASSED : Verdict.INCONCLUSIVE;
    }

    public CheckResult and(CheckResult other) {
        Map<FindingKind, Long> sum = new EnumMap<>(FindingKind.class);
        sum.putAll(counts);
        other.counts.forEach((kind, count) -> sum.merge(kind, count, Long::sum));
        return new CheckResult(
                sum,
                Stream.concat(findings.stream(), other.findings.stream()).toList(),
                Stream.concat(doubts.stream(), other.doubts.stream()).toList());
    }

    /** Returns the report with these findings and doubts added, and with the verdict that follows from both. */
    public HistoryReport addTo(HistoryReport report) {
        CheckResult both = of(report).and(this);
        return new HistoryReport(
                both.verdict(),
                report.acknowledged(),
                report.failed(),
                report.unknown(),
                report.unknownButThere(),
                both.counts,
                both.findings,
                report.gaps(),
                both.doubts);
    }

    /** Collects the result of one check. Not thread-safe. */
    public static final class Builder {

        private static final int FINDINGS_KEPT = 10;

        private final Findings findings = new Findings(FINDINGS_KEPT);
        private final List<String> doubts = new ArrayList<>();

        /** @param offset -1 if the finding is not about one record */
        public void add(FindingKind kind, TopicPartition partition, long offset, String message) {
            findings.add(kind, partition, offset, message);
        }

        /** Adds a doubt if the history has none of the events that the check is about. */
        public void expectSome(String events, long count) {
            if (count == 0) {
                doubts.add(events + ": 0 (expected: >= 1)");
            }
        }

        public CheckResult build() {
            return new CheckResult(findings.counts(), findings.findings(), doubts);
        }
    }
}
