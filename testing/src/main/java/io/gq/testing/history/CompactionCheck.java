package io.gq.testing.history;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CompactionHistory.Row;
import io.gq.testing.history.CompactionHistory.Scan;
import io.gq.testing.history.CompactionHistory.Write;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** In every scan of a compacted partition, each key has the state of its latest acknowledged write, or of a later write. */
final class CompactionCheck {

    private final Map<TopicPartition, Map<String, KeyWrites>> partitions = new HashMap<>();
    private final Findings findings;
    private boolean tombstoneRemoved;

    private static final class KeyWrites {
        final NavigableMap<Long, Write> acknowledged = new TreeMap<>();
        final Map<@Nullable String, Write> unknown = new HashMap<>();
    }

    private CompactionCheck(List<Write> writes, Findings findings) {
        this.findings = findings;
        for (Write write : writes) {
            KeyWrites key = keys(write.partition()).computeIfAbsent(write.key(), unused -> new KeyWrites());
            if (write.result() == Append.Result.OK) {
                key.acknowledged.put(write.offset(), write);
            } else if (write.result() == Append.Result.UNKNOWN) {
                key.unknown.put(write.value(), write);
            }
        }
    }

    static void run(CompactionHistory history, Findings findings, List<String> doubts) {
        CompactionCheck check = new CompactionCheck(history.writes(), findings);
        history.scans().forEach(check::check);
        if (!check.tombstoneRemoved) {
            doubts.add("no scan of the compacted topic came after the removal of a tombstone");
        }
    }

    private Map<String, KeyWrites> keys(TopicPartition partition) {
        return partitions.computeIfAbsent(partition, unused -> new LinkedHashMap<>());
    }

    private void check(Scan scan) {
        Map<String, KeyWrites> keys = keys(scan.partition());
        Map<String, Row> last = new HashMap<>();
        for (Row row : scan.rows()) {
            last.put(row.key(), row);
            if (!wasWritten(row, keys.get(row.key()))) {
                add(FindingKind.PHANTOM, scan, row.offset(), row + " was not written at this offset");
            }
        }
        keys.forEach((key, writes) -> {
            Map.Entry<Long, Write> latest = writes.acknowledged.lowerEntry(scan.endOffset());
            if (latest != null) {
                check(scan, latest.getValue(), last.get(key), writes.unknown.containsKey(null));
            }
        });
    }

    private static boolean wasWritten(Row row, @Nullable KeyWrites writes) {
        if (writes == null) {
            return false;
        }
        Write acknowledged = writes.acknowledged.get(row.offset());
        return acknowledged == null
                ? writes.unknown.containsKey(row.value())
                : Objects.equals(acknowledged.value(), row.value());
    }

    /** @param maybeDeleted whether a tombstone of unknown outcome may have removed the key, and then itself */
    private void check(Scan scan, Write latest, @Nullable Row found, boolean maybeDeleted) {
        if (found != null && found.offset() >= latest.offset()) {
            return;
        }
        if (latest.value() == null) {
            tombstoneRemoved = true;
            if (found != null && found.value() != null) {
                add(FindingKind.KEY_REVIVED, scan, found.offset(), found + " is there without its later " + latest);
            }
        } else if (found != null || !maybeDeleted) {
            add(FindingKind.LATEST_VALUE_LOST, scan, latest.offset(), latest + " is missing; found " + found);
        }
    }

    private void add(FindingKind kind, Scan scan, long offset, String what) {
        findings.add(kind, scan.partition(), offset, scan.source() + " up to " + scan.endOffset() + ": " + what);
    }
}
