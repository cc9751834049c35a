package io.gq.testing.history;

import io.gq.testing.history.HalfMessageHistory.Message;
import io.gq.testing.history.HalfMessageHistory.Seen;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Checks that a half message is delivered exactly once and in one piece if its local transaction committed, and otherwise never. */
public final class HalfMessageCheck {

    private final CheckResult.Builder result = new CheckResult.Builder();
    private final Map<String, Message> messages = new HashMap<>();
    private final Map<String, Seen> delivered = new HashMap<>();

    private HalfMessageCheck() {}

    public static CheckResult run(HalfMessageHistory history) {
        HalfMessageCheck check = new HalfMessageCheck();
        history.messages().forEach(message -> message.values().forEach(value -> check.messages.put(value, message)));
        history.finalRead().forEach(check::finalRead);
        history.reads().forEach(check::concurrentRead);
        List<Message> committed =
                history.messages().stream().filter(Message::committed).toList();
        committed.forEach(check::completeness);
        history.undecided()
                .forEach(left -> check.result.add(
                        FindingKind.HALF_UNDECIDED, left.partition(), -1, left.id() + " is still undecided."));
        check.result.expectSome("committed half messages", committed.size());
        check.result.expectSome("rolled-back half messages", history.messages().size() - committed.size());
        return check.result.build();
    }

    private void finalRead(Seen seen) {
        if (permitted(seen)) {
            Seen first = delivered.putIfAbsent(seen.value(), seen);
            if (first != null) {
                add(FindingKind.HALF_DUPLICATED, seen, "repeats " + first);
            }
        }
    }

    private void concurrentRead(Seen seen) {
        Seen atEnd = delivered.get(seen.value());
        if (permitted(seen) && (atEnd == null || !isAt(seen, atEnd, 0))) {
            add(FindingKind.DIVERGENCE, seen, "is not at this offset in the final read");
        }
    }

    private boolean permitted(Seen seen) {
        Message message = messages.get(seen.value());
        if (message == null) {
            add(FindingKind.PHANTOM, seen, "was never prepared");
        } else if (!message.committed()) {
            add(FindingKind.HALF_UNCOMMITTED, seen, "was rolled back");
        } else if (seen.atNs() < message.decidedNs()) {
            add(FindingKind.HALF_UNCOMMITTED, seen, "was read before its local transaction committed");
        } else {
            return true;
        }
        return false;
    }

    private void completeness(Message message) {
        List<Seen> records = message.values().stream()
                .map(delivered::get)
                .filter(Objects::nonNull)
                .toList();
        if (records.isEmpty()) {
            result.add(FindingKind.HALF_LOST, message.partition(), -1, message + " was not delivered.");
        } else if (records.size() < message.values().size()
                || !IntStream.range(0, records.size()).allMatch(i -> isAt(records.get(i), records.get(0), i))) {
            add(FindingKind.HALF_TORN, records.get(0), "is not followed by the rest of " + message.values());
        }
    }

    private static boolean isAt(Seen seen, Seen base, int distance) {
        return seen.partition().equals(base.partition()) && seen.offset() == base.offset() + distance;
    }

    private void add(FindingKind kind, Seen seen, String what) {
        result.add(kind, seen.partition(), seen.offset(), seen + " " + what + ".");
    }
}
