package io.gq.chaos;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport;
import io.gq.testing.history.HistoryReport.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a run found.
 *
 * @param asked the kinds of fault that were to be injected
 * @param underFault how long at least one fault held
 * @param history the judgement; null where the run ended before there was one
 * @param outages the longest of each partition, the longest first
 * @param troubles what did not go as it should: brokers that did not come back by themselves, reads that failed
 */
record ChaosReport(
        long seed,
        String network,
        List<FaultKind> asked,
        List<Injection> injections,
        Duration underFault,
        @Nullable HistoryReport history,
        List<Outage> outages,
        List<String> troubles) {

    /** Starts the trouble of a cluster that stayed degraded, even after its brokers were restarted. */
    static final String NOT_RECOVERED = "not whole after a restart either: ";

    private static final ObjectMapper JSON = new ObjectMapper();

    ChaosReport {
        asked = List.copyOf(asked);
        injections = List.copyOf(injections);
        outages = List.copyOf(outages);
        troubles = List.copyOf(troubles);
    }

    /** Nothing wrong in the history is not enough: every replica has to have come back and been read. */
    Verdict verdict() {
        if (history == null) {
            return Verdict.INCONCLUSIVE;
        }
        if (history.verdict() != Verdict.PASSED) {
            return history.verdict();
        }
        return troubles.isEmpty() && !injected().isEmpty() ? Verdict.PASSED : Verdict.INCONCLUSIVE;
    }

    /** Whether the run is inconclusive only because this machine can inject none of its faults. */
    boolean unavailable() {
        return history != null
                && history.verdict() == Verdict.PASSED
                && troubles.isEmpty()
                && !injections.isEmpty()
                && injections.stream().allMatch(injection -> injection.result() == Injection.Result.UNAVAILABLE);
    }

    /** Whether the run should be repeated. A cluster that never recovers may be a rare bug, which a second run would hide. */
    boolean deservesRetry() {
        return verdict() == Verdict.INCONCLUSIVE
                && !unavailable()
                && troubles.stream().noneMatch(trouble -> trouble.startsWith(NOT_RECOVERED));
    }

    /** Kinds that were injected at least once. */
    List<FaultKind> injected() {
        return asked.stream().filter(kind -> count(kind) > 0).toList();
    }

    /** Kinds that were never injected, and why. */
    Map<String, String> notRun() {
        Map<String, String> reasons = new LinkedHashMap<>();
        for (FaultKind kind : asked) {
            if (count(kind) == 0) {
                reasons.put(
                        kind.label(),
                        injections.stream()
                                .filter(i -> i.kind() == kind)
                                .map(Injection::detail)
                                .findFirst()
                                .orElse("its turn did not come"));
            }
        }
        return reasons;
    }

    long count(FaultKind kind) {
        return injections.stream().filter(i -> i.kind() == kind && i.injected()).count();
    }

    long ok() {
        return history == null ? 0 : history.acknowledged();
    }

    long failed() {
        return history == null ? 0 : history.failed();
    }

    long unknown() {
        return history == null ? 0 : history.unknown();
    }

    long lost() {
        return history == null ? 0 : history.lost();
    }

    long duplicated() {
        return counts(FindingKind.DUPLICATE);
    }

    long reordered() {
        return counts(
                FindingKind.PRODUCER_ORDER, FindingKind.READ_ORDER, FindingKind.READ_SKIP, FindingKind.REAL_TIME_ORDER);
    }

    long divergent() {
        return counts(FindingKind.DIVERGENCE, FindingKind.PHANTOM, FindingKind.UNCOMMITTED_READ);
    }

    long stale() {
        return counts(FindingKind.STALE_READ);
    }

    /** Records that the consumer group passed over, and commits that went back. */
    long groupFaults() {
        return counts(FindingKind.GROUP_SKIP, FindingKind.GROUP_COMMIT_BACK);
    }

    /** Records of the queue that were lost, held by two workers, miscounted or never done with. */
    long queueFaults() {
        return counts(
                FindingKind.QUEUE_LOST,
                FindingKind.QUEUE_DEAD_TWICE,
                FindingKind.QUEUE_ATTEMPTS,
                FindingKind.QUEUE_GIVEN_AFTER_SETTLED,
                FindingKind.QUEUE_SETTLED_TWICE,
                FindingKind.QUEUE_HELD_TWICE,
                FindingKind.QUEUE_NOT_DRAINED);
    }

    /** Jobs that were lost, were two of one id, or ended otherwise than somebody was told. What holds for all queues is among {@link #queueFaults}. */
    long jobFaults() {
        return counts(FindingKind.JOB_LOST, FindingKind.JOB_TWICE, FindingKind.JOB_MISTOLD);
    }

    /** Delayed records that were lost, came twice or too early. */
    long delayFaults() {
        return counts(FindingKind.DELAYED_LOST, FindingKind.DELAYED_TWICE, FindingKind.DELAYED_EARLY);
    }

    /** Aborted reads, torn transactions, lost or doubled writes, and stuck last stable offsets. */
    long transactionFaults() {
        return counts(
                FindingKind.ABORTED_READ,
                FindingKind.TRANSACTION_TORN,
                FindingKind.TRANSACTION_LOST,
                FindingKind.TRANSACTION_DOUBLED,
                FindingKind.STABLE_OFFSET_STUCK);
    }

    /** Deleted keys that returned, and latest values that were lost. */
    long compactionFaults() {
        return counts(FindingKind.KEY_REVIVED, FindingKind.LATEST_VALUE_LOST);
    }

    /** The findings of the options' checks, by their field in the JSON line. */
    private Map<String, Long> optionFaults() {
        Map<String, Long> faults = new LinkedHashMap<>();
        faults.put(
                "route_faults",
                counts(
                        FindingKind.ROUTE_LOST,
                        FindingKind.ROUTE_DUPLICATED,
                        FindingKind.ROUTE_ORDER,
                        FindingKind.ROUTE_WRONG_COPY));
        faults.put(
                "half_message_faults",
                counts(
                        FindingKind.HALF_LOST,
                        FindingKind.HALF_DUPLICATED,
                        FindingKind.HALF_UNCOMMITTED,
                        FindingKind.HALF_TORN,
                        FindingKind.HALF_UNDECIDED));
        faults.put("access_faults", counts(FindingKind.ACCESS_AFTER_WITHDRAWAL, FindingKind.ACCESS_LOST));
        faults.put("metadata_faults", counts(FindingKind.METADATA_REGRESSED));
        faults.put("backup_faults", counts(FindingKind.BACKUP_INCOMPLETE, FindingKind.BACKUP_INCONSISTENT));
        faults.put("quorum_faults", counts(FindingKind.COMMIT_WITHOUT_QUORUM, FindingKind.STALLED_WITH_QUORUM));
        faults.put("resource_faults", counts(FindingKind.RESOURCE_GROWTH));
        return faults;
    }

    long longestGapMs() {
        return history == null ? 0 : history.longestGap().toMillis();
    }

    private long counts(FindingKind... kinds) {
        long sum = 0;
        for (FindingKind kind : kinds) {
            sum += history == null ? 0 : history.count(kind);
        }
        return sum;
    }

    /** One line of JSON. */
    String line() {
        return write(summary());
    }

    /** Everything, of one cell of a matrix. */
    String json(String cell) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("cell", cell);
        all.putAll(summary());
        all.put("unavailable", unavailable());
        all.put("network", network);
        all.put("under_fault_ms", underFault.toMillis());
        List<Map<String, Object>> steps = new ArrayList<>();
        for (Injection injection : injections) {
            Map<String, Object> step = new LinkedHashMap<>();
            step.put("fault", injection.kind().label());
            step.put("injected", injection.injected());
            step.put("at_ms", injection.at().toMillis());
            step.put("held_ms", injection.held().toMillis());
            step.put("detail", injection.detail());
            steps.add(step);
        }
        all.put("injections", steps);
        all.put("outages", outages.stream().map(ChaosReport::json).toList());
        all.put("troubles", troubles);
        all.put("doubts", history == null ? List.of("no final read") : history.doubts());
        all.put(
                "findings",
                history == null
                        ? List.of()
                        : history.findings().stream().map(Object::toString).toList());
        return write(all);
    }

    private static Map<String, Object> json(Outage outage) {
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("partition", outage.partition().toString());
        one.put("at_ms", outage.at().toMillis());
        one.put("ms", outage.length().toMillis());
        return one;
    }

    private Map<String, Object> summary() {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("seed", seed);
        line.put("faults", injected().stream().map(FaultKind::label).toList());
        line.put("ok", ok());
        line.put("failed", failed());
        line.put("unknown", unknown());
        line.put("lost", lost());
        line.put("duplicated", duplicated());
        line.put("reordered", reordered());
        line.put("divergent", divergent());
        line.put("longest_gap_ms", longestGapMs());
        line.put("stale", stale());
        line.put("group_faults", groupFaults());
        line.put("queue_faults", queueFaults());
        line.put("delay_faults", delayFaults());
        line.put("transaction_faults", transactionFaults());
        line.put("compaction_faults", compactionFaults());
        line.put("job_faults", jobFaults());
        line.putAll(optionFaults());
        line.put("injected", injections.stream().filter(Injection::injected).count());
        line.put("not_run", notRun());
        line.put("verdict", verdict().name());
        return line;
    }

    private static String write(Map<String, Object> value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
