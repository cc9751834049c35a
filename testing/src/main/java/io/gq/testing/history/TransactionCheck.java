package io.gq.testing.history;

import io.gq.core.TopicPartition;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Seen;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that transactions are atomic and isolated, and that each committed record was copied exactly once. A partition
 * whose last stable offset is stuck hides its later records, so nothing counts as missing there.
 */
final class TransactionCheck {

    private record Position(String reader, TopicPartition partition) {}

    private final TransactionHistory history;
    private final Findings findings;
    private final Set<TopicPartition> stuck;
    private final Map<String, Transaction> writers = new HashMap<>();
    private final Map<String, Seen> visible = new HashMap<>();
    private final Map<TopicPartition, NavigableMap<Long, Seen>> logs = new HashMap<>();

    private TransactionCheck(TransactionHistory history, Findings findings) {
        this.history = history;
        this.findings = findings;
        this.stuck = history.ends().keySet().stream()
                .filter(partition -> !history.ends().get(partition).stable())
                .collect(Collectors.toSet());
        history.transactions().forEach(one -> one.writes().forEach(write -> writers.put(write.value(), one)));
    }

    static void run(TransactionHistory history, Findings findings, List<String> doubts) {
        TransactionCheck check = new TransactionCheck(history, findings);
        check.stableOffsets();
        history.finalRead().forEach(check::finalRead);
        history.transactions().forEach(check::atomicity);
        check.concurrentReads();
        check.copies();
        for (Outcome outcome : List.of(Outcome.COMMITTED, Outcome.ABORTED)) {
            if (history.count(outcome) == 0) {
                doubts.add("transactions with outcome " + outcome + ": 0 (expected: >= 1)");
            }
        }
    }

    private void stableOffsets() {
        for (TopicPartition partition : stuck) {
            TransactionHistory.End end = history.ends().get(partition);
            findings.add(
                    FindingKind.STABLE_OFFSET_STUCK,
                    partition,
                    end.lastStableOffset(),
                    "The last stable offset stays below the high watermark " + end.highWatermark() + ".");
        }
    }

    private void finalRead(Seen seen) {
        isolation(seen);
        log(seen.partition()).put(seen.offset(), seen);
        Seen first = visible.putIfAbsent(seen.value(), seen);
        if (first != null) {
            add(FindingKind.TRANSACTION_DOUBLED, seen, "is also at offset " + first.offset());
        }
    }

    /** Returns whether the reader was allowed to see the record, by what its producer knows. */
    private boolean isolation(Seen seen) {
        Transaction writer = writers.get(seen.value());
        if (writer == null) {
            add(FindingKind.PHANTOM, seen, "was never written");
        } else if (writer.outcome() == Outcome.ABORTED) {
            add(FindingKind.ABORTED_READ, seen, "belongs to an aborted transaction");
        } else if (seen.atNs() < writer.endingNs()) {
            add(FindingKind.ABORTED_READ, seen, "was read while its transaction was open");
        } else {
            return true;
        }
        return false;
    }

    private void atomicity(Transaction transaction) {
        List<Write> missing = transaction.writes().stream()
                .filter(write -> !visible.containsKey(write.value()) && !stuck.contains(write.partition()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        TopicPartition partition = missing.get(0).partition();
        if (transaction.writes().stream().anyMatch(write -> visible.containsKey(write.value()))) {
            findings.add(FindingKind.TRANSACTION_TORN, partition, -1, transaction + " lacks " + missing + ".");
        } else if (transaction.outcome() == Outcome.COMMITTED) {
            findings.add(FindingKind.TRANSACTION_LOST, partition, -1, transaction + " is not in the final read.");
        }
    }

    /** Each reader must have seen a prefix of each partition's final read. */
    private void concurrentReads() {
        Map<Position, Long> previous = new HashMap<>();
        for (Seen seen : history.reads()) {
            Position position = new Position(seen.reader(), seen.partition());
            long before = previous.getOrDefault(position, -1L);
            if (seen.offset() <= before) {
                add(FindingKind.READ_ORDER, seen, "was read after offset " + before);
                continue;
            }
            previous.put(position, seen.offset());
            NavigableMap<Long, Seen> log = log(seen.partition());
            for (Seen skipped : log.subMap(before, false, seen.offset(), false).values()) {
                add(FindingKind.TRANSACTION_LOST, skipped, "was skipped by " + seen.reader());
            }
            Seen atEnd = log.get(seen.offset());
            if (isolation(seen) && !stuck.contains(seen.partition())) {
                if (atEnd == null) {
                    add(FindingKind.ABORTED_READ, seen, "is not in the final read");
                } else if (!atEnd.value().equals(seen.value())) {
                    add(FindingKind.DIVERGENCE, seen, "is " + atEnd.value() + " in the final read");
                }
            }
        }
    }

    /** The copies and the input offsets are committed together, so exactly the records below those offsets have a copy. */
    private void copies() {
        Map<String, Seen> copied = new HashMap<>();
        for (Seen copy : history.copies()) {
            Seen first = copied.putIfAbsent(copy.value(), copy);
            Seen input = visible.get(copy.value());
            if (first != null) {
                add(FindingKind.TRANSACTION_DOUBLED, copy, "was also copied to offset " + first.offset());
            } else if (input == null) {
                add(FindingKind.ABORTED_READ, copy, "was copied, but is not a committed record");
            } else if (!consumed(input)) {
                add(FindingKind.TRANSACTION_TORN, input, "was copied, but its offset was not committed");
            }
        }
        for (Seen input : history.finalRead()) {
            if (stuck.isEmpty() && consumed(input) && !copied.containsKey(input.value())) {
                add(FindingKind.TRANSACTION_LOST, input, "has a committed offset, but no copy");
            }
        }
    }

    private boolean consumed(Seen input) {
        return input.offset() < history.copiedBelow().getOrDefault(input.partition(), 0L);
    }

    private NavigableMap<Long, Seen> log(TopicPartition partition) {
        return logs.computeIfAbsent(partition, any -> new TreeMap<>());
    }

    private void add(FindingKind kind, Seen seen, String what) {
        findings.add(kind, seen.partition(), seen.offset(), seen + " " + what + ".");
    }
}
