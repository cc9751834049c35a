package io.gq.chaos.check;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that each restored partition is a prefix of its original, with everything that was acknowledged before the backup
 * started. A transaction that was open at the restore point counts as aborted, so it may leave gaps, but only as a whole.
 */
public final class BackupCheck {

    /** A committed record. Its value is unique in its topic. */
    public record Row(TopicPartition partition, long offset, String value) {}

    /**
     * Records that take effect together.
     *
     * @param acknowledgedNs just after the producer received the acknowledgement, or {@link #NEVER}
     */
    public record Write(String topic, List<String> values, boolean transaction, long acknowledgedNs) {}

    public static final long NEVER = Long.MAX_VALUE;

    /**
     * @param original the final read of the cluster that was backed up
     * @param startNs just before the backup started
     */
    public record History(List<Write> writes, List<Row> original, List<Row> restored, long startNs) {}

    private record Name(String topic, String value) {
        Name(Row row) {
            this(row.partition().topic(), row.value());
        }
    }

    private final CheckResult.Builder result = new CheckResult.Builder();
    private final Map<Name, Row> restored = new HashMap<>();
    private final Map<TopicPartition, Long> lastOffsets = new HashMap<>();
    private final Set<Name> transactional = new HashSet<>();

    private BackupCheck() {}

    public static CheckResult run(History history) {
        BackupCheck check = new BackupCheck();
        Set<Row> original = new HashSet<>(history.original());
        history.restored().forEach(row -> check.restoredRow(row, original));
        history.writes().forEach(check::atomicity);
        history.original().forEach(check::gap);
        List<Write> required = history.writes().stream()
                .filter(write -> write.acknowledgedNs() < history.startNs())
                .toList();
        required.forEach(check::completeness);
        check.result.expectSome("writes acknowledged before the backup", required.size());
        return check.result.build();
    }

    private void restoredRow(Row row, Set<Row> original) {
        restored.put(new Name(row), row);
        lastOffsets.merge(row.partition(), row.offset(), Math::max);
        if (!original.contains(row)) {
            inconsistent(row, "is not in the original at this offset");
        }
    }

    private void atomicity(Write write) {
        List<Name> names = names(write);
        if (write.transaction()) {
            transactional.addAll(names);
        }
        List<Row> present =
                names.stream().filter(restored::containsKey).map(restored::get).toList();
        if (!present.isEmpty() && present.size() < names.size()) {
            inconsistent(present.get(0), "was restored without the rest of " + write.values());
        }
    }

    private void gap(Row row) {
        Name name = new Name(row);
        if (row.offset() < lastOffsets.getOrDefault(row.partition(), -1L)
                && !restored.containsKey(name)
                && !transactional.contains(name)) {
            inconsistent(row, "is missing although later records were restored");
        }
    }

    private void completeness(Write write) {
        if (!restored.keySet().containsAll(names(write))) {
            result.add(
                    FindingKind.BACKUP_INCOMPLETE,
                    new TopicPartition(write.topic(), 0),
                    -1,
                    write + " was not restored to any partition of its topic.");
        }
    }

    private void inconsistent(Row row, String what) {
        result.add(FindingKind.BACKUP_INCONSISTENT, row.partition(), row.offset(), row.value() + " " + what + ".");
    }

    private static List<Name> names(Write write) {
        return write.values().stream()
                .map(value -> new Name(write.topic(), value))
                .toList();
    }
}
